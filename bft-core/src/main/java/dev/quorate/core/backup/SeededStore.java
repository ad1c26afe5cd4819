package dev.quorate.core.backup;

import dev.quorate.core.ConfigException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapLoader;
import dev.quorate.core.runtime.Seeds;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * A replica's store while a state is put into it. It is built in a subdirectory of its own directory, which may be a mount point, and
 * never replaces a store. Closing it deletes what was not published. Not thread-safe.
 */
final class SeededStore implements Closeable {
    private static final String TEMPORARY = "store.partial";
    /** The root of a new file system has it. */
    private static final String LOST_AND_FOUND = "lost+found";
    /** A store without this file counts as lost, so it comes last. */
    private static final String MARK = "mark";

    private final Path target;
    private final Path temporary;
    private final boolean existed;
    private final ReplicaStore store;

    /** Null until it is needed: a service without a map leaves no engine's files. */
    private StateEngine engine;

    SeededStore(Path directory, StoreOwner owner, Machine machine) throws IOException {
        requireNone(directory);
        target = directory;
        temporary = directory.resolve(TEMPORARY);
        existed = PrivateFiles.exists(directory);
        if (Files.exists(temporary)) {
            StoppedStore.open(machine.disk(temporary)).close(); // Throws if another command is filling it.
            Scratch.deleteTree(temporary);
        }
        store = machine.store(temporary).open(owner).store();
    }

    /** Whether a directory is missing, or holds nothing of a store. */
    static boolean isEmpty(Path directory) throws IOException {
        return !PrivateFiles.exists(directory)
                || PrivateFiles.list(directory).stream()
                        .map(SeededStore::name)
                        .allMatch(Set.of(TEMPORARY, LOST_AND_FOUND)::contains);
    }

    /** Throws unless the directory {@linkplain #isEmpty is empty}. */
    static void requireNone(Path directory) throws IOException {
        if (!isEmpty(directory)) {
            throw new ConfigException(directory
                    + " is not empty, and a store is never overwritten: move its files away, or use another directory");
        }
    }

    /** Gives what root has written into a store to the owner of the cluster's folder. Behind a link, the directory's own owner gets it. */
    static void giveToOwner(Path directory) throws IOException {
        PrivateFiles.giveToFolderOwner(directory);
        if (Files.isSymbolicLink(directory)) {
            for (Path file : PrivateFiles.list(directory)) {
                PrivateFiles.giveToFolderOwner(file);
            }
        }
    }

    StateEngine engine() throws IOException {
        engine = engine == null ? store.openEngine() : engine;
        return engine;
    }

    /** Copies the state's map into the engine, if it has one. */
    void loadMap(SequenceNumber at, StateImage image, MapLoader.Source nodes, Consumer<String> progress)
            throws IOException {
        if (image.map().isPresent()) {
            CopiedNodes counted = new CopiedNodes(image.map().get(), "writing " + target.getFileName(), progress);
            MapLoader.load(engine(), at, image.map().get(), id -> counted.add(nodes.read(id)));
        }
    }

    void keep(SequenceNumber at, StateImage image) throws IOException {
        Seeds.keep(store, at, image);
    }

    /** Moves the store's files into their place. */
    void publish(List<LogEntry.Logged> records) throws IOException {
        Seeds.mark(store, records);
        closeFiles();
        requireNone(target);
        giveToOwner(target);
        for (Path file : PrivateFiles.list(temporary)) {
            if (!name(file).equals(MARK)) {
                Files.move(file, target.resolve(name(file)));
            }
        }
        PrivateFiles.syncDirectory(target);
        Files.move(temporary.resolve(MARK), target.resolve(MARK));
        Files.delete(temporary);
        PrivateFiles.syncDirectory(target);
    }

    private static String name(Path file) {
        return file.getFileName().toString();
    }

    private void closeFiles() throws IOException {
        StateEngine opened = engine;
        try (store;
                opened) {
            engine = null;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeFiles();
        } finally {
            Scratch.deleteTree(temporary);
            if (!existed && PrivateFiles.list(target).isEmpty()) {
                Files.delete(target);
            }
        }
    }
}

package dev.quorate.core.backup;

import dev.quorate.core.ConfigException;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.MapLoader;
import dev.quorate.core.runtime.Seeds;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.StoreOwner;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * A replica's store while a state is put into it. It has a temporary name until it is complete, and never replaces a store. Closing
 * it deletes what was not published. Not thread-safe.
 */
final class SeededStore implements Closeable {
    private final Path target;
    private final Path temporary;
    private final ReplicaStore store;

    /** Null until it is needed: a service without a map leaves no engine's files. */
    private StateEngine engine;

    SeededStore(Path directory, StoreOwner owner) throws IOException {
        requireNone(directory);
        target = Files.exists(directory) ? directory.toRealPath() : directory.toAbsolutePath();
        temporary = target.resolveSibling(target.getFileName() + ".partial");
        if (Files.exists(temporary)) {
            StoppedStore.open(new DirectoryDisk(temporary)).close(); // Throws if another command is filling it.
            deleteTemporary();
        }
        store = FileStore.in(temporary).open(owner).store();
    }

    /** Throws unless the directory is empty or missing. */
    static void requireNone(Path directory) throws IOException {
        if (!PrivateFiles.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new ConfigException(directory
                        + " is not empty, and a store is never overwritten: move it away, or" + " use another folder");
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

    /** Gives the store its name. */
    void publish(List<LogEntry.Logged> records) throws IOException {
        Seeds.mark(store, records);
        closeFiles();
        PrivateFiles.giveToFolderOwner(temporary);
        requireNone(target);
        Files.deleteIfExists(target);
        Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.syncDirectory(target.getParent());
    }

    private void closeFiles() throws IOException {
        StateEngine opened = engine;
        try (store;
                opened) {
            engine = null;
        }
    }

    private void deleteTemporary() throws IOException {
        if (Files.exists(temporary)) {
            try (Stream<Path> files = Files.walk(temporary)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try {
            closeFiles();
        } finally {
            deleteTemporary();
        }
    }
}

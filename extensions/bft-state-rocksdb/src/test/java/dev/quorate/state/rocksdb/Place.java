package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.store.testkit.StoreUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** A store in a real directory. A killed process leaves the files as they are at that instant: a copy of them. */
final class Place implements StoreUnderTest {
    private final Path folder;
    private int runs;

    Place(Path folder) {
        this.folder = folder;
    }

    private Path directory() {
        return folder.resolve("store-" + runs);
    }

    @Override
    public StoreProvider provider() {
        return FileStore.in(directory());
    }

    @Override
    public void kill() throws IOException {
        Path before = directory();
        runs++;
        copy(before, directory());
    }

    /** Copies the files as they were at one instant. RocksDB writes and deletes in the background, so that may take several attempts. */
    static void copy(Path from, Path to) throws IOException {
        while (!copyUnlessChanged(from, to)) {
            Scratch.deleteTree(to);
        }
    }

    private static boolean copyUnlessChanged(Path from, Path to) throws IOException {
        Map<Path, Long> before = sizes(from);
        try {
            for (Path file : before.keySet()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        } catch (NoSuchFileException e) {
            if (sizes(from).equals(before)) {
                throw e;
            }
            return false;
        }
        return sizes(from).equals(before);
    }

    /** Each directory comes before its files. Unlike {@code Files.walk}, this does not fail if a file is deleted meanwhile. */
    private static Map<Path, Long> sizes(Path path) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>(Map.of(path, path.toFile().length()));
        if (Files.isDirectory(path)) {
            for (Path child : PrivateFiles.list(path)) {
                sizes.putAll(sizes(child));
            }
        }
        return sizes;
    }

    @Override
    public Condition afterwards() {
        return Condition.INTACT;
    }
}

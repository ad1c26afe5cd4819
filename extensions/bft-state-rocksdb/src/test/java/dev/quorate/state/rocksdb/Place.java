package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.Condition;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.store.testkit.StoreUnderTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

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

    static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    @Override
    public Condition afterwards() {
        return Condition.INTACT;
    }
}

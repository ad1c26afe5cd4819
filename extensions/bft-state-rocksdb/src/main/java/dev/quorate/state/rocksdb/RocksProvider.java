package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngineProvider;
import dev.quorate.core.storage.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/** Loads RocksDB's native library, and opens engines. Thread-safe. */
public final class RocksProvider implements StateEngineProvider {
    @Override
    public void load() throws IOException {
        NativeLibrary.load(Optional.empty());
    }

    @Override
    public void load(Path spare) throws IOException {
        NativeLibrary.load(Optional.of(spare));
    }

    @Override
    public StateEngine open(Path directory) throws StoreException {
        return RocksEngine.open(usable(directory));
    }

    @Override
    public StateEngine openToRead(Path directory) throws StoreException {
        return ReadOnlyEngine.open(usable(directory));
    }

    /** JNI encodes such characters in its own way, so RocksDB would look for another path. */
    private static Path usable(Path directory) throws StoreException {
        if (directory.toString().codePoints().anyMatch(Character::isSupplementaryCodePoint)) {
            throw new StoreException(
                    StoreException.Reason.FAILED,
                    "RocksDB cannot open " + directory
                            + ", because the path contains an emoji or another supplementary character. Rename the directory, or use a symbolic link");
        }
        return directory;
    }
}

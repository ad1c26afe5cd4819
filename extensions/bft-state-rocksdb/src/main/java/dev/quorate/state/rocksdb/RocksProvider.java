package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngineProvider;
import dev.quorate.core.storage.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;

/** Loads RocksDB's native library, and opens engines. Thread-safe. */
public final class RocksProvider implements StateEngineProvider {
    private static boolean loaded;

    @Override
    public void load() throws IOException {
        loadOnce();
    }

    /** By itself, RocksDB deletes the unpacked library only at a clean exit, so each killed process would leave a copy. */
    private static synchronized void loadOnce() throws IOException {
        if (loaded) {
            return;
        }
        try {
            Path unpacked = Files.createTempDirectory("quorate-rocksdb");
            unpacked.toFile().deleteOnExit();
            try {
                NativeLibraryLoader.getInstance().loadLibrary(unpacked.toString());
            } finally {
                deleteIfPossible(unpacked);
            }
            RocksDB.loadLibrary();
            loaded = true;
        } catch (IOException | RuntimeException | LinkageError e) {
            throw new IOException(
                    "RocksDB's native library does not load: " + e + ". It is unpacked into the directory that"
                            + " -Djava.io.tmpdir names, which must have 20 MB free and allow execution",
                    e);
        }
    }

    private static void deleteIfPossible(Path unpacked) {
        try {
            Directories.delete(unpacked);
        } catch (IOException e) {
            // Windows cannot delete a library that is in use.
        }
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
                            + ", because the path has an emoji or a like character. Rename the folder, or name it by a symbolic link");
        }
        return directory;
    }
}

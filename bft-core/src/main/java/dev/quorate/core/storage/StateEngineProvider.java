package dev.quorate.core.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The {@link java.util.ServiceLoader} interface through which {@link FileStore} finds {@code bft-state-rocksdb}. To use an engine
 * of your own, implement {@link ReplicaStore#openEngine} instead.
 */
public interface StateEngineProvider {
    /**
     * Loads the native library, unless it is already loaded.
     *
     * @throws IOException if the library does not run on this machine; the message says why
     */
    void load() throws IOException;

    /**
     * Loads the native library as {@link #load()} does.
     *
     * @param spare a fallback directory for unpacking the library briefly, if the temporary directory is unusable
     */
    default void load(Path spare) throws IOException {
        load();
    }

    /**
     * Opens the engine, after {@link #load}. The caller holds the store's lock.
     *
     * @param directory for this engine alone; need not exist
     */
    StateEngine open(Path directory) throws StoreException;

    /** Opens an existing engine read-only, after {@link #load}. It must change no file. By default, this is not supported. */
    default StateEngine openToRead(Path directory) throws StoreException {
        throw new StoreException(
                StoreException.Reason.FAILED,
                "the map in " + directory + " cannot be opened read-only: use the bft-state-rocksdb of this release");
    }
}

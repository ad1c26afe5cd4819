package dev.quorate.core.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * A flat directory, plus the facts that a store needs about its machine. Names are plain file names, without separators. Several
 * threads may use different files concurrently.
 *
 * <p>Only synced data is guaranteed to survive a power failure: contents by {@link DiskFile#sync}, names (new, changed and
 * deleted ones) by {@link #syncNames}. Everything written survives a process crash.
 */
public interface Disk {
    /** The suffix of an unfinished file that the store must not delete while it is open. */
    String NEXT = ".next";

    /** Returns the names of all files, sorted; none if there is no such directory. */
    List<String> list() throws IOException;

    /** Opens a file for reading and writing; throws {@link java.nio.file.NoSuchFileException} if there is none. */
    DiskFile open(String name) throws IOException;

    /** Opens a file read-only, which needs no write permission. */
    default DiskFile openToRead(String name) throws IOException {
        return open(name);
    }

    /** Creates and opens an empty file, replacing any with that name. Also creates the directory if it is missing and not locked. */
    DiskFile create(String name) throws IOException;

    /** Renames a file atomically, replacing any file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file, if there is one. */
    void delete(String name) throws IOException;

    /** Returns once the file names would survive a power failure. */
    void syncNames() throws IOException;

    /**
     * Locks this directory until the result is closed or the process ends. Creates the directory if there is none.
     *
     * @throws DiskInUseException if it is already locked
     */
    Closeable lock(String name) throws IOException;

    /**
     * Locks writers out of this directory until the result is closed. Writes nothing.
     *
     * @throws DiskInUseException if it is in use
     */
    default Closeable lockToRead(String name) throws IOException {
        return lock(name);
    }

    /**
     * Returns only if a restart would find this file, which may be open. Writes to an open file do not notice that it was deleted,
     * or that the {@linkplain #lock locked} directory is gone. A disk then either saves the file durably under its name again, or
     * throws a {@link java.nio.file.NoSuchFileException}. By default, nothing is checked.
     */
    default void requirePresent(String name) throws IOException {}

    /** Returns an id that changes with every boot of the machine, and only then, or empty if unknown. */
    String bootId();

    /**
     * Returns an id that changes each time the disk is mounted, and only then, or empty if unknown. A file system that fails and
     * is mounted again has lost its unsynced writes, as after a power failure.
     */
    default String mountId() {
        return "";
    }

    /** Fills an array with random bytes. Not for secrets. */
    void fillRandom(byte[] bytes);
}

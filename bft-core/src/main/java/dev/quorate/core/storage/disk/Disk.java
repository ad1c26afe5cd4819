package dev.quorate.core.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;

/**
 * One directory without subdirectories, and what a store has to know about the machine it is on. Names are file names,
 * without separators. Files may be used by several threads at once, each file by one.
 *
 * <p>Only synced data is guaranteed to survive a loss of power: contents by {@link DiskFile#sync}, names (new, changed
 * and deleted ones) by {@link #syncNames}. If only the process ends, everything written so far stays.
 */
public interface Disk {
    /** The names of all files, sorted; none if there is no such directory. */
    List<String> list() throws IOException;

    /** Opens a file for reading and writing; throws {@link java.nio.file.NoSuchFileException} if there is none. */
    DiskFile open(String name) throws IOException;

    /** Opens a file read-only, which needs no write permission. */
    default DiskFile openToRead(String name) throws IOException {
        return open(name);
    }

    /** Makes an empty file, replacing any of that name, and opens it. Makes the directory, too, if there is none and it is not locked. */
    DiskFile create(String name) throws IOException;

    /** Renames a file atomically, replacing any file with the new name. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file, if there is one. */
    void delete(String name) throws IOException;

    /** Returns once the file names would survive a loss of power. */
    void syncNames() throws IOException;

    /**
     * Locks this directory until the result is closed or the process ends. Makes the directory if there is none.
     *
     * @throws DiskInUseException if it is already locked
     */
    Closeable lock(String name) throws IOException;

    /**
     * Locks writers out of this directory until the result is closed. Writes nothing.
     *
     * @throws DiskInUseException if somebody uses it
     */
    default Closeable lockToRead(String name) throws IOException {
        return lock(name);
    }

    /**
     * Throws a {@link java.nio.file.NoSuchFileException} if a file was deleted, or the directory that was {@linkplain #lock locked} is
     * gone. Writes to an open file do not notice that. By default, this cannot tell.
     */
    default void requirePresent(String name) throws IOException {}

    /** An id that changes with every boot of the machine, and only then; empty if unknown. */
    String bootId();

    /**
     * An id that changes each time the disk is mounted, and only then; empty if unknown. A file system that fails and
     * is mounted again has lost what was written and not synced, as after a loss of power.
     */
    default String mountId() {
        return "";
    }

    /** Fills an array with random bytes. Not for secrets. */
    void fillRandom(byte[] bytes);
}

package dev.quorate.core.storage;

import dev.quorate.core.storage.disk.Disk;
import dev.quorate.core.storage.disk.DiskInUseException;
import java.io.Closeable;
import java.io.IOException;

/** Locks a store, because two replicas sharing one would contradict each other. */
final class StoreLock {
    private StoreLock() {}

    static Closeable take(Disk disk) throws IOException {
        return take(disk, disk::lock);
    }

    /** The right to read a store that nobody uses; needs no right to write. */
    static Closeable takeToRead(Disk disk) throws IOException {
        return take(disk, disk::lockToRead);
    }

    private interface Taking {
        Closeable take(String name) throws IOException;
    }

    private static Closeable take(Disk disk, Taking taking) throws IOException {
        try {
            return taking.take(Layout.LOCK);
        } catch (DiskInUseException e) {
            throw new StoreException(
                    StoreException.Reason.IN_USE,
                    e.getMessage() + " has the store in " + disk
                            + " open. Each replica needs a directory of its own; if"
                            + " the replica that uses it is still running, stop it first",
                    e);
        }
    }
}

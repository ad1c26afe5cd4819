package dev.quorate.core.storage;

import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The {@link FileStore} of a replica that is not running, opened read-only. It changes no file, and no replica can open the store
 * until this is closed. Not thread-safe.
 */
public final class StoppedStore implements Closeable {
    private final Disk disk;
    private final Closeable lock;
    private final Optional<StoreOwner> owner;
    private final Recovered contents;

    /** Null until the map is first read. */
    private StateEngine engine;

    private StoppedStore(Disk disk, Closeable lock) throws IOException {
        this.disk = disk;
        this.lock = lock;
        StoreReader.Reading reading = StoreReader.read(disk);
        Recovered usable = StoreReader.recovered(disk, reading, reading.snapshots(), (_, _) -> {});
        owner = reading.identity().map(IdentityFile::owner);
        List<LogEntry.Logged> records = new ArrayList<>();
        if (usable.condition() != Condition.INTACT) {
            records.addAll(LogSalvage.ofLostLog(disk).records());
        }
        SortedMap<String, Bytes> cells = usable.cells();
        if (reading.isLost()) {
            LogSalvage left = LogSalvage.ofSegments(disk);
            records.addAll(left.records());
            cells = left.cells();
        } else {
            records.addAll(usable.records());
        }
        contents = new Recovered(usable.condition(), records, cells, usable.snapshots(), usable.findings());
    }

    /**
     * Reads the log and the list of snapshots.
     *
     * @throws StoreException if a replica has the store open, if a later release wrote it, or if it cannot be read
     */
    public static StoppedStore open(Disk disk) throws StoreException {
        try {
            Closeable lock = StoreLock.takeToRead(disk);
            try {
                return new StoppedStore(disk, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (IOException e) {
            throw unreadable(disk, e);
        }
    }

    /** Returns the store's owner, or empty if there is no store or its identity is unreadable. */
    public Optional<StoreOwner> owner() {
        return owner;
    }

    /**
     * Returns the store's contents. Unlike a replica, the caller also gets the readable records and cells of a
     * {@link Condition#LOST} store, and the records that a rejoining replica had before it started over.
     */
    public Recovered contents() {
        return contents;
    }

    /** Returns the map's engine, which must not be written to. It is empty if the store has no map, and is closed with the store. */
    public StateEngine engine() throws StoreException {
        try {
            engine = engine == null ? Engines.openToRead(disk) : engine;
            return engine;
        } catch (IOException e) {
            throw unreadable(disk, e);
        }
    }

    private static StoreException unreadable(Disk disk, IOException cause) {
        return cause instanceof StoreException explained
                ? explained
                : new StoreException(
                        Reason.FAILED, "cannot read the store in " + disk + ": " + PrivateFiles.explain(cause), cause);
    }

    @Override
    public void close() throws IOException {
        StateEngine opened = engine;
        try (lock;
                opened) {
            engine = null;
        }
    }

    @Override
    public String toString() {
        return disk.toString();
    }
}

package dev.quorate.core.storage;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.core.storage.disk.Disk;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.LoggerFactory;

/**
 * A store backed by the files in one directory, which the javadoc of this package describes. Never interrupt a thread that
 * is using it, because that closes its files and fails the store.
 */
public final class FileStore implements ReplicaStore {
    private final Disk disk;
    private final StoreOwner owner;
    private final FileStoreSettings settings;
    private final Engines engines;
    private final Closeable lock;
    private final SnapshotFiles snapshots;
    private final Object logLock = new Object();
    private final Lock snapshotsLock = new ReentrantLock();
    /** The last position passed to {@link #discardBelow}. Older snapshots are deleted once no snapshot is being written. */
    private final AtomicLong discardedBelow = new AtomicLong();

    /** Preallocated, because the failure may be a lack of memory. */
    private final StoreException interrupted;

    private volatile LogFiles log;

    /** Of the open {@link #log}. */
    private volatile IdentityFile identity;

    private volatile StoreException failure;
    private volatile boolean closed;

    private FileStore(
            Disk disk,
            StoreOwner owner,
            FileStoreSettings settings,
            Engines engines,
            Closeable lock,
            SnapshotFiles snapshots) {
        this.disk = disk;
        this.owner = owner;
        this.settings = settings;
        this.engines = engines;
        this.lock = lock;
        this.snapshots = snapshots;
        this.interrupted = failed(disk, null);
    }

    /**
     * Returns a provider for a store whose records survive a power failure. The directory need not exist. It belongs to one
     * replica of one cluster, and nothing else may write to it.
     */
    public static StoreProvider in(Path directory) {
        return in(directory, Durability.SYNC);
    }

    /** Like {@link #in(Path)}, with the given durability, which may change each time the store is opened. */
    public static StoreProvider in(Path directory, Durability durability) {
        return in(directory, FileStoreSettings.of(durability));
    }

    /** Like {@link #in(Path)}, with custom settings. */
    public static StoreProvider in(Path directory, FileStoreSettings settings) {
        Disk disk = new DirectoryDisk(directory);
        return owner -> open(disk, owner, settings, Engines.ROCKSDB_IF_AVAILABLE);
    }

    /**
     * Returns whether {@link #in(Path)} keeps a new map on disk: this program has {@code bft-state-rocksdb}, and has not turned it
     * off. For internal use only.
     */
    public static boolean keepsMapsOnDisk() {
        try {
            return Engines.findRocksDb().isPresent();
        } catch (ServiceConfigurationError | LinkageError e) {
            return false; // Opening a store reports this.
        }
    }

    /**
     * Like {@link #in(Path, Durability)}, but a new map of a {@link dev.quorate.core.MapService} is held on the heap, with a
     * change log on disk, even if RocksDB is available. A store that already has a map keeps its engine.
     */
    public static StoreProvider withHeapEngine(Path directory, Durability durability) {
        return on(new DirectoryDisk(directory), FileStoreSettings.of(durability));
    }

    /**
     * Returns a provider for a store on a custom {@link Disk}. A new map is held on the heap, with a change log on that disk. A
     * custom disk cannot see RocksDB's directory, so never open an existing RocksDB store this way. A thread that serves
     * connections may write and sync the log.
     */
    public static StoreProvider on(Disk disk, FileStoreSettings settings) {
        return owner -> open(disk, owner, settings, Engines.HEAP);
    }

    private static OpenedStore open(Disk disk, StoreOwner owner, FileStoreSettings settings, Engines engines)
            throws StoreException {
        try {
            Closeable lock = StoreLock.take(disk);
            try {
                return open(disk, owner, settings, engines, lock);
            } catch (IOException | RuntimeException e) {
                lock.close();
                throw e;
            }
        } catch (StoreException e) {
            throw e;
        } catch (IOException e) {
            throw new StoreException(
                    Reason.FAILED,
                    "cannot open the store in " + disk + ": " + PrivateFiles.explain(e) + lackOfRoom(disk),
                    e);
        }
    }

    private static OpenedStore open(
            Disk disk, StoreOwner owner, FileStoreSettings settings, Engines engines, Closeable lock)
            throws IOException {
        StoreReader.Reading reading = StoreReader.read(disk);
        if (reading.identity().isPresent() && !reading.identity().get().owner().equals(owner)) {
            throw new StoreException(
                    Reason.FOREIGN,
                    "the store in " + disk + " belongs to "
                            + reading.identity().get().owner() + ", not to " + owner
                            + ": give each replica a directory of its own");
        }
        if (reading.isUnborn()) {
            LogFiles.create(disk, owner, settings);
            reading = StoreReader.read(disk);
        }
        if (settings.durability() == Durability.MEMORY) {
            return MemoryStore.beside(disk, reading, lock);
        }
        SnapshotFiles snapshots = new SnapshotFiles(disk, reading.snapshots());
        FileStore store = new FileStore(disk, owner, settings, engines, lock, snapshots);
        if (!reading.isLost()) { // Else everything stays as it is, for whoever wants to know what happened.
            store.openLog(reading);
            snapshots.discardBelow(new SequenceNumber(reading.log().state.floor()));
            snapshots.tidyUp();
            // Not part of tidyUp, which also runs while other threads may be writing such files.
            for (String name : disk.list()) {
                if (name.endsWith(Disk.NEXT)) {
                    disk.delete(name);
                }
            }
        }
        return new OpenedStore(store, StoreReader.recovered(disk, reading, snapshots.kept(), snapshots::onRead));
    }

    private void openLog(StoreReader.Reading reading) throws IOException {
        identity = reading.identity().orElseThrow();
        log = LogFiles.open(disk, reading, settings);
    }

    @Override
    public Durability durability() {
        return settings.durability();
    }

    @Override
    public void append(List<LogEntry> group) throws StoreException {
        synchronized (logLock) {
            writeLog(group);
            syncLog();
        }
    }

    @Override
    public Optional<DeferredLog> deferredLog() {
        return Optional.of(new DeferredLog() {
            @Override
            public void write(List<LogEntry> group) throws StoreException {
                writeLog(group);
            }

            @Override
            public void sync() throws StoreException {
                syncLog();
            }

            @Override
            public boolean hasCapacity(int records, long bytes) {
                return log != null && log.writer().hasCapacity(records, bytes);
            }
        });
    }

    private void writeLog(List<LogEntry> group) throws StoreException {
        synchronized (logLock) {
            checkUsable();
            checkCells(group);
            long floor = log.writer().state().floor();
            List<RawEntry> entries = new ArrayList<>(group.size());
            for (LogEntry entry : group) {
                if (!(entry instanceof LogEntry.Logged logged)
                        || logged.sequenceNumber().value() >= floor) {
                    entries.add(RawEntry.of(entry));
                }
            }
            attempt(() -> log.writer().write(entries));
        }
    }

    private void syncLog() throws StoreException {
        synchronized (logLock) {
            checkUsable();
            attempt(() -> {
                log.writer().settle();
                disk.requirePresent(log.writer().fileName());
            });
        }
    }

    private void checkCells(List<LogEntry> group) {
        Set<String> names = new TreeSet<>();
        Iterator<LogEntry> entries = group.iterator();
        while (entries.hasNext()) {
            if (entries.next() instanceof LogEntry.Cell cell) {
                names.add(cell.name());
            }
        }
        names.addAll(names.isEmpty() ? Set.of() : log.cells().keySet());
        if (names.size() > MAX_CELLS) {
            throw new IllegalArgumentException("more than " + MAX_CELLS + " cells: " + names);
        }
    }

    @Override
    public void keep(Snapshot snapshot) throws StoreException {
        snapshotsLock.lock();
        try {
            checkUsable();
            attempt(() -> snapshots.keep(snapshot));
        } finally {
            snapshotsLock.unlock();
        }
        synchronized (logLock) { // Only now: a snapshot that takes long holds up nobody.
            checkUsable();
            attempt(() -> {
                MarkFile mark = log.mark();
                mark.write(mark.mark().withSnapshot(snapshot.sequenceNumber().value()));
                mark.sync();
            });
        }
        discardSnapshots();
    }

    @Override
    public void discardBelow(SequenceNumber stable) throws StoreException {
        synchronized (logLock) {
            checkUsable();
            if (stable.value() > log.writer().state().floor()) {
                attempt(() -> log.writer().discardBelow(stable.value()));
            }
        }
        discardedBelow.accumulateAndGet(stable.value(), Math::max);
        discardSnapshots();
    }

    /** Deletes old snapshots. If one is being written, which may be slow, the writer does this afterwards instead. */
    private void discardSnapshots() throws StoreException {
        boolean again = true;
        while (again && snapshotsLock.tryLock()) {
            long floor = discardedBelow.get();
            try {
                checkUsable();
                attempt(() -> snapshots.discardBelow(new SequenceNumber(floor)));
            } finally {
                snapshotsLock.unlock();
            }
            again = discardedBelow.get() != floor;
        }
    }

    @Override
    public void startOver() throws StoreException {
        long newestSnapshot;
        snapshotsLock.lock();
        try {
            checkOpen();
            newestSnapshot = snapshots.newest();
        } finally {
            snapshotsLock.unlock();
        }
        synchronized (logLock) {
            checkOpen();
            attempt(() -> {
                if (log != null) {
                    log.close();
                }
                LogFiles.startOver(disk, owner, settings, newestSnapshot);
                openLog(StoreReader.read(disk));
            });
        }
        snapshotsLock.lock();
        try {
            discardedBelow.set(0);
            snapshots.startOver();
            attempt(snapshots::tidyUp);
        } finally {
            snapshotsLock.unlock();
        }
    }

    @Override
    public void endRejoin() throws StoreException {
        synchronized (logLock) {
            checkUsable();
            attempt(() -> {
                log.writer().sync();
                log.mark().settle(log.mark().mark().with(Mark.Status.SOUND));
            });
        }
    }

    /**
     * Opens the engine that the store already uses. A new map goes into RocksDB if {@code bft-state-rocksdb} is on the class path
     * and its native library loads. Otherwise it is held on the heap, with a change log on disk.
     */
    @Override
    public StateEngine openEngine() throws StoreException {
        checkOpen();
        try {
            return engines.open(disk, settings);
        } catch (StoreException e) {
            throw e;
        } catch (IOException e) {
            throw failed(disk, e);
        }
    }

    @Override
    public Optional<DiskUse> inspect() throws StoreException {
        synchronized (logLock) {
            boolean holdsSnapshotsLock = snapshotsLock.tryLock(); // One that is being written checks its own files.
            try {
                checkUsable();
                attempt(() -> requireFiles(holdsSnapshotsLock));
            } finally {
                if (holdsSnapshotsLock) {
                    snapshotsLock.unlock();
                }
            }
        }
        return useOf(disk);
    }

    /** Writes again what a restart needs and the directory lacks. Only then does it fail for a lock that is gone. */
    private void requireFiles(boolean holdsSnapshotsLock) throws IOException {
        for (String segment : log.writer().fileNames()) {
            disk.requirePresent(segment);
        }
        disk.requirePresent(Layout.MARK);
        Set<String> present = new TreeSet<>(disk.list());
        List<String> written = new ArrayList<>(holdsSnapshotsLock ? snapshots.rewriteMissing(present) : List.of());
        if (!present.contains(Layout.IDENTITY)) {
            identity.write(disk);
            written.add(Layout.IDENTITY);
        }
        if (!written.isEmpty()) {
            disk.syncNames();
            LoggerFactory.getLogger(FileStore.class)
                    .warn(
                            "{} files of the store in {}, such as {}, were deleted while it ran, and have been written again. Stop whatever deletes them",
                            written.size(),
                            disk,
                            written.getFirst());
        }
        disk.requirePresent(Layout.IDENTITY);
    }

    @Override
    public void close() throws StoreException {
        synchronized (logLock) {
            snapshotsLock.lock();
            try {
                if (closed) {
                    return;
                }
                closed = true;
                try (lock;
                        LogFiles open = log) {
                    if (open != null && failure == null) {
                        requireFiles(true);
                        open.finish();
                    }
                } catch (IOException e) {
                    throw failed(disk, e);
                }
            } finally {
                snapshotsLock.unlock();
            }
        }
    }

    interface Attempt {
        void run() throws IOException;
    }

    /** Runs an action. A failure leaves the files in an unknown state, so the store then refuses further work. */
    private void attempt(Attempt attempt) throws StoreException {
        StoreException broken = interrupted;
        try {
            attempt.run();
            broken = null;
        } catch (IOException e) {
            broken = failed(disk, e);
            throw broken;
        } finally {
            if (broken != null && failure == null) { // The log and the snapshots come here under different locks.
                failure = broken;
            }
        }
    }

    private void checkOpen() throws StoreException {
        if (closed) {
            throw new StoreException(Reason.CLOSED, "the store in " + disk + " is closed");
        }
        if (failure != null) {
            throw new StoreException(Reason.FAILED, failure.getMessage(), failure);
        }
    }

    private void checkUsable() throws StoreException {
        checkOpen();
        if (log == null) {
            throw new StoreException(
                    Reason.LOST,
                    "stored votes were lost from the store in " + disk
                            + ": the replica has to start over and rejoin before it may send anything");
        }
    }

    private static String lackOfRoom(Disk disk) {
        return useOf(disk)
                .filter(DiskUse::isLow)
                .map(use -> ". If the disk is full, free up space: " + use)
                .orElse("");
    }

    private static Optional<DiskUse> useOf(Disk disk) {
        return disk instanceof DirectoryDisk local ? DiskUse.of(local.directory()) : Optional.empty();
    }

    static StoreException failed(Disk disk, IOException cause) {
        String why = cause == null ? "interrupted" : PrivateFiles.explain(cause);
        String advice;
        if (cause instanceof NoSuchFileException) {
            advice =
                    "Its files were deleted or unmounted while it ran. Find out why. Then start the replica again: without them, it rejoins";
        } else if (cause != null && disk instanceof DirectoryDisk local) {
            advice = DiskUse.advice(local.directory());
        } else {
            advice = "Stop the replica, check that the disk works and has free space, and start the replica again";
        }
        return new StoreException(
                Reason.FAILED,
                "the store in " + disk + " failed (" + why
                        + "). Unacknowledged writes may be lost, and nothing more is stored. " + advice,
                cause);
    }
}

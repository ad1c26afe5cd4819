package dev.quorate.state.rocksdb;

import dev.quorate.core.map.NodeId;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.crypto.Bytes;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.LongSupplier;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;

/**
 * Bounds the garbage in a database's tables and WAL. RocksDB cannot, because a deletion is tiny however large its record is, and
 * so causes no compaction. This class reads the size of a deleted node from its key. Thread-safe.
 *
 * <p>A compaction that fills the disk would stop the replica. So none begins without space for its output.
 */
final class Compactor implements Closeable {
    /** With the slack, this stays within the documented bound of twice the live records plus 128 MiB. */
    private static final double MOST_PER_LIVE_BYTE = 1.75;

    /** Less garbage is not worth a compaction. */
    private static final long SLACK_BYTES = 112L << 20;

    /** While writes go on and the disk has space, this much more garbage may gather, so that the live records are copied less often. */
    private static final long GRACE_BYTES = 384L << 20;

    /** Writes have paused if there was none for this long. */
    private static final long PAUSE_MILLIS = 2000;

    /** What one compaction writes at most, beside the tables of level 0. */
    private static final long STEP_BYTES = 1L << 30;

    /** What a record takes in a table beside its value. */
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final RocksDB db;
    private final SstFileManager deleter;
    private final Path directory;
    private final LongSupplier freeBytes;
    private final long pauseMillis;
    private final NumberFile saved;
    private final CompactRangeOptions options;

    // Guarded by this.
    /** An estimate, which each full compaction corrects. */
    private long liveBytes;

    private long writes;
    private boolean isAutomatic;
    private boolean isClosed;

    /** Null unless a full compaction is in progress. */
    private Thread running;

    /** Why the last one has failed; null if none has. */
    private Exception failure;

    /** @param db opened with its automatic compactions off */
    Compactor(RocksDB db, SstFileManager deleter, Path directory) throws IOException {
        this(db, deleter, directory, directory.toFile()::getUsableSpace, PAUSE_MILLIS);
    }

    Compactor(RocksDB db, SstFileManager deleter, Path directory, LongSupplier freeBytes, long pauseMillis)
            throws IOException {
        this.db = db;
        this.deleter = deleter;
        this.directory = directory;
        this.freeBytes = freeBytes;
        this.pauseMillis = pauseMillis;
        this.saved = new NumberFile(directory.resolve("LIVE"));
        this.options = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setAllowWriteStall(true)
                .setCanceled(false);
    }

    /** Without a saved estimate, half of the tables count as live. */
    synchronized void start() throws IOException, RocksDBException {
        long known = saved.read();
        liveBytes = known > 0 ? known : tableBytes() / 2;
        onWritten(List.of());
    }

    synchronized void onWritten(List<Change> changes) throws IOException, RocksDBException {
        if (failure instanceof RocksDBException e) {
            throw e;
        } else if (failure != null) {
            throw new IOException(failure);
        }
        for (Change change : changes) {
            liveBytes += change.value().isPresent() ? bytesOf(change.key()) : -bytesOf(change.key());
        }
        writes++;
        liveBytes = Math.max(1, liveBytes);
        saved.write(liveBytes);
        compactIfDue();
    }

    /** The size of a node's record; 0 for the list of roots. */
    private static long bytesOf(Bytes key) {
        return key.length() == 1 + NodeId.BYTES
                ? NodeId.split(key.last(NodeId.BYTES)).get(0).length() + (long) RECORD_OVERHEAD_BYTES
                : 0;
    }

    private void compactIfDue() throws RocksDBException {
        long tables = tableBytes();
        long free = freeBytes.getAsLong();
        // A step needs the space that the steps before it have freed, unless a copy of all tables fits. The rate 0 is
        // unlimited.
        deleter.setDeleteRateBytesPerSecond(free >= tables + STEP_BYTES ? Tuning.DELETED_BYTES_PER_SECOND : 0);
        boolean hasRoom = hasRoom(free - (isAutomatic ? 0 : SLACK_BYTES), tables);
        if (hasRoom != isAutomatic && Files.exists(directory)) { // The engine saves a deleted one.
            db.setOptions(MutableColumnFamilyOptions.builder()
                    .setDisableAutoCompactions(!hasRoom)
                    .build());
            isAutomatic = hasRoom;
        }
        if (running == null && excessBytes(tables) > 0 && hasRoom(free, liveBytes)) {
            running = Thread.ofPlatform().name("quorate-compaction").daemon().unstarted(this::compactAll);
            running.start();
        }
    }

    /** How far the files exceed their bound. The WAL is no larger than the write buffers. */
    private double excessBytes(long tables) throws RocksDBException {
        long stored = tables + db.getLongProperty("rocksdb.cur-size-all-mem-tables");
        return stored - MOST_PER_LIVE_BYTE * liveBytes - SLACK_BYTES;
    }

    /** Returns the live bytes at the end of the wait. */
    private synchronized long awaitPauseOrEndOfGrace() throws RocksDBException, InterruptedException {
        long seen = -1;
        while (!isClosed
                && seen != writes
                && excessBytes(tableBytes()) < GRACE_BYTES
                && hasRoom(freeBytes.getAsLong() - STEP_BYTES, liveBytes)) {
            seen = writes;
            wait(pauseMillis);
        }
        return liveBytes;
    }

    /** Whether the largest step fits of a compaction that keeps so many bytes. */
    private boolean hasRoom(long free, long kept) {
        return free >= kept || (free >= STEP_BYTES && free >= STEP_BYTES + levelZeroBytes());
    }

    /**
     * Compacts all tables, and corrects the estimate of the live bytes. Afterwards, the tables below level 0 hold exactly the records
     * that were live when the compaction began, so their size replaces the estimate of that moment.
     */
    private void compactAll() {
        try {
            long estimate = awaitPauseOrEndOfGrace();
            boolean fits = hasRoom(freeBytes.getAsLong(), estimate); // The disk may have filled up during the wait.
            if (fits) {
                db.compactRange(db.getDefaultColumnFamily(), null, null, options);
            }
            synchronized (this) {
                if (!isClosed) {
                    running = null;
                    liveBytes += fits ? tableBytes() - levelZeroBytes() - estimate : 0;
                    onWritten(List.of());
                }
            }
        } catch (IOException | RocksDBException | InterruptedException e) {
            synchronized (this) {
                failure = e;
            }
        }
    }

    private long tableBytes() throws RocksDBException {
        return db.getLongProperty("rocksdb.live-sst-files-size");
    }

    private long levelZeroBytes() {
        return db.getColumnFamilyMetaData().levels().get(0).size();
    }

    /** Ends a full compaction. The database may be closed afterwards. */
    @Override
    public void close() throws IOException {
        Thread last;
        synchronized (this) {
            isClosed = true;
            last = running;
            options.setCanceled(true);
            notifyAll();
        }
        boolean wasInterrupted = false;
        while (last != null && last.isAlive()) {
            try {
                last.join();
            } catch (InterruptedException e) {
                wasInterrupted = true; // Closing the database under that thread would crash the JVM.
            }
        }
        if (wasInterrupted) {
            Thread.currentThread().interrupt();
        }
        options.close();
        saved.close();
    }
}

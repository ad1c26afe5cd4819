package dev.quorate.state.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Objects;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.Filter;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileManager;
import org.rocksdb.WALRecoveryMode;

/**
 * RocksDB's settings, chosen to save CPU time, and not to delay the log's syncs on the same disk. The load is unusual: new keys arrive nearly in order, values are incompressible and
 * never change, and about as many random old records are deleted as new ones are written.
 */
final class Tuning implements AutoCloseable {
    private static final long MIB = 1 << 20;

    /** A node that is replaced while it is in the buffer never reaches a table, and so is never compacted. */
    private static final long WRITE_BUFFER_BYTES = 128 * MIB;

    /** This many new tables start a compaction. */
    static final int LEVEL_0_FILES = 8;

    /** Writing or deleting a whole file at once holds up other syncs for tens of milliseconds, so both go in steps. */
    private static final long WRITE_STEP_BYTES = MIB / 2;

    private static final long DELETE_STEP_BYTES = 2 * MIB;
    static final long DELETED_BYTES_PER_SECOND = 256 * MIB;

    /** Beyond this multiple of the database, files that wait for their deletion go at once. */
    private static final double MOST_TRASH = 3;

    /** Fixed, so that a later RocksDB writes nothing that an earlier release cannot read. */
    private static final int TABLE_FORMAT = 7;

    private static final int MIN_OPEN_FILES = 1000;
    private static final int MAX_OPEN_FILES = 1 << 20;

    private final Filter filter = new BloomFilter(10);
    private final int openFiles;

    Tuning() {
        this(
                ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                        ? unix.getMaxFileDescriptorCount()
                        : 0);
    }

    /**
     * A read costs six times as much if its table has to be opened again, so tables get a quarter of the process's file descriptors.
     * Larger tables would need as much memory, and more free space for a compaction.
     */
    Tuning(long fileDescriptors) {
        openFiles = Math.clamp(fileDescriptors / 4, MIN_OPEN_FILES, MAX_OPEN_FILES);
    }

    /** New options, which the caller closes before this. */
    Options options() {
        return options(true).setBytesPerSync(WRITE_STEP_BYTES).setStrictBytesPerSync(true);
    }

    /** What deletes the files of one database. The caller closes it. */
    static SstFileManager deleter() throws RocksDBException {
        return new SstFileManager(Env.getDefault(), null, DELETED_BYTES_PER_SECOND, MOST_TRASH, DELETE_STEP_BYTES);
    }

    /** New options for reading a damaged database, whose WALs need not be complete. */
    Options lenientOptions() {
        return options(false).setParanoidChecks(false).setWalRecoveryMode(WALRecoveryMode.SkipAnyCorruptedRecords);
    }

    private Options options(boolean verifyWals) {
        // The first option notices a synced WAL that is missing or cut short. But with one column family,
        // RocksDB begins a WAL without syncing the one before. With the second option, each WAL records where
        // its predecessor ended, so that a loss of power leaves no hole (MaybeVerifyPredecessorWALInfo in
        // db/log_reader.cc). The Java binding has no setters for them.
        Properties named = new Properties();
        named.setProperty("track_and_verify_wals_in_manifest", String.valueOf(verifyWals));
        named.setProperty("track_and_verify_wals", String.valueOf(verifyWals));
        try (DBOptions database = Objects.requireNonNull(DBOptions.getDBOptionsFromProps(named));
                ColumnFamilyOptions family = new ColumnFamilyOptions()) {
            Options options = new Options(database, family);
            tuneMemory(options);
            tuneCompaction(options);
            boundFiles(options);
            return options;
        }
    }

    /**
     * There is no block cache: the replica caches nodes on the heap, and a cache for indexes doubled the cost of a read. Each open
     * table holds its index and filter, about 0.3 MiB, so the number of open files bounds that memory.
     */
    private void tuneMemory(Options options) {
        options.setTableFormatConfig(new BlockBasedTableConfig()
                        .setFormatVersion(TABLE_FORMAT)
                        .setNoBlockCache(true)
                        .setFilterPolicy(filter))
                .setMaxOpenFiles(openFiles)
                .setMaxFileOpeningThreads(1)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMaxWriteBufferNumber(2)
                .setAllowConcurrentMemtableWrite(false)
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(0.005);
    }

    /** Levels that only double let garbage grow to about the size of the live data, and so rewrite that data least often. */
    private static void tuneCompaction(Options options) {
        options.setCompressionType(CompressionType.NO_COMPRESSION)
                .setDisableAutoCompactions(true) // The Compactor turns them on.
                .setMaxCompactionBytes(512 * MIB)
                .setMaxBytesForLevelMultiplier(2)
                .setMaxBytesForLevelBase(LEVEL_0_FILES * WRITE_BUFFER_BYTES)
                .setNumLevels(12)
                .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
                // A state transfer may write a GiB faster than it is compacted.
                .setLevel0SlowdownWritesTrigger(2 * LEVEL_0_FILES)
                .setLevel0StopWritesTrigger(2 * LEVEL_0_FILES + 2);
    }

    private static void boundFiles(Options options) {
        options.setAllowFAllocate(false)
                .setMaxManifestFileSize(8 * MIB)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(3)
                .setStatsDumpPeriodSec(0);
    }

    @Override
    public void close() {
        filter.close();
    }
}

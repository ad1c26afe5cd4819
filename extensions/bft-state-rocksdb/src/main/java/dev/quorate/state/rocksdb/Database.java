package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SstFileManager;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** One open database. Using it during or after {@link #close} crashes the JVM. */
final class Database implements Closeable {
    static final String SYNCED = "SYNCED";

    private static final int COPY_BATCH_BYTES = 4 << 20;
    /** A batch's header, and at most what it adds to each change. */
    private static final int FRAMING_BYTES = 12;

    private final Options options;
    /** Has the sequence number of a synced write. RocksDB takes a WAL that has lost its end for one that a crash has cut short; this tells them apart. */
    private final NumberFile mark;

    private SstFileManager deleter;
    private RocksDB db;
    private LiveFiles files;
    private Compactor compactor;

    private Database(Options options, NumberFile mark) {
        this.options = options;
        this.mark = mark;
    }

    /** Opens or creates a database. It has every synced write, or this throws an exception for which {@link #isDamage} holds. */
    static Database open(Path directory, Tuning tuning) throws IOException, RocksDBException {
        PrivateFiles.createDirectory(directory);
        NumberFile mark = new NumberFile(directory.resolve(SYNCED));
        Database database = new Database(tuning.options(), mark);
        try {
            database.deleter = Tuning.deleter();
            database.options.setSstFileManager(database.deleter);
            database.recover(directory, tuning);
            database.files = new LiveFiles(database.db, directory);
            database.compactor = new Compactor(database.db, database.deleter, directory);
            database.compactor.start();
            return database;
        } catch (IOException | RocksDBException | RuntimeException e) {
            database.close();
            throw e;
        }
    }

    private void recover(Path directory, Tuning tuning) throws IOException, RocksDBException {
        Path current = directory.resolve("CURRENT");
        boolean isNew = Directories.list(directory, Directories.TABLE).isEmpty()
                && Directories.list(directory, Directories.WAL).isEmpty();
        if (!isNew && !PrivateFiles.exists(current)) {
            throw corruption(current + " is missing"); // Creating a database here would delete the records.
        } else if (isNew && PrivateFiles.exists(current) && hasNoWrites(directory, tuning)) {
            Files.delete(current); // RocksDB takes a creation that ended before its first WAL for corrupt.
        }
        options.setCreateIfMissing(isNew);
        options.setWalRecoveryMode(WALRecoveryMode.TolerateCorruptedTailRecords);
        try {
            db = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            if (!isDamage(e)) {
                throw e;
            }
            // A loss of power may garble writes that were not synced. Look before cutting them off: the rest of a WAL
            // that is corrupt at an earlier place is worth salvaging.
            options.setCreateIfMissing(false).setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery);
            try (RocksDB trial = RocksDB.openReadOnly(options, directory.toString())) {
                requireSyncedWrites(trial);
            }
            db = RocksDB.open(options, directory.toString());
        }
        requireSyncedWrites(db);
    }

    private static boolean hasNoWrites(Path directory, Tuning tuning) throws RocksDBException {
        try (Options lenient = tuning.lenientOptions();
                RocksDB trial = RocksDB.openReadOnly(lenient, directory.toString())) {
            return trial.getLatestSequenceNumber() == 0;
        }
    }

    private void requireSyncedWrites(RocksDB recovered) throws IOException, RocksDBException {
        long synced = mark.read();
        long last = recovered.getLatestSequenceNumber();
        if (last < synced) {
            throw corruption("change " + synced + " was synced, but the WAL is readable only up to change " + last);
        }
    }

    private static RocksDBException corruption(String what) {
        return new RocksDBException(what, new Status(Status.Code.Corruption, Status.SubCode.None, what));
    }

    /**
     * Whether files are corrupt or missing, as opposed to a disk that is full or fails. Only codes decide, because the C library
     * translates the texts. RocksDB gives ENOENT the subcode PathNotFound (IOError in env/io_posix.cc). That is the only subcode
     * there for which the Java binding has no name (toJavaStatusSubCode in java/rocksjni/portal.h).
     */
    static boolean isDamage(RocksDBException e) {
        Status status = e.getStatus();
        if (status == null) {
            return false;
        }

        return switch (status.getCode()) {
            case Corruption, NotFound -> true;
            case IOError -> status.getSubCode() == Status.SubCode.Undefined;
            default -> false;
        };
    }

    Optional<Bytes> get(Bytes key) throws RocksDBException {
        return Optional.ofNullable(db.get(key.unsafeArray())).map(Bytes::wrap);
    }

    void write(List<Change> changes, boolean sync) throws IOException, RocksDBException {
        // Read first: if the error was corruption, the write below fails and says so.
        boolean failedInBackground = db.getLongProperty("rocksdb.background-errors") > 0;
        try (WriteBatch batch = new WriteBatch(batchBytes(changes));
                WriteOptions how = new WriteOptions().setSync(sync)) {
            for (Change change : changes) {
                if (change.value().isPresent()) {
                    batch.put(change.key().unsafeArray(), change.value().get().unsafeArray());
                } else {
                    batch.delete(change.key().unsafeArray());
                }
            }
            db.write(how, batch);
        }
        if (failedInBackground) {
            // RocksDB would go on without compactions, and later block each write until there is room.
            throw new IOException("a compaction could not write its files");
        }
        if (sync) {
            mark.write(db.getLatestSequenceNumber());
        }
        compactor.onWritten(changes);
    }

    LiveFiles files() {
        return files;
    }

    /** Writes the memtable to a table, and begins a new WAL, so that the old one is no longer needed. */
    void replaceWal() throws IOException, RocksDBException {
        // RocksDB ignores the flush of an empty memtable, so this writes what is there already.
        write(List.of(new Change(Bytes.EMPTY, get(Bytes.EMPTY))), false);
        try (FlushOptions how = new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true)) {
            db.flush(how);
        }
    }

    /** Writes all records durably to another database. Tables that were deleted can be read for as long as they are open. */
    void copyTo(Database copy) throws IOException, RocksDBException {
        try (RocksIterator records = db.newIterator()) {
            records.seekToFirst();
            do {
                List<Change> batch = new ArrayList<>();
                for (long bytes = 0; records.isValid() && bytes < COPY_BATCH_BYTES; records.next()) {
                    Bytes value = Bytes.wrap(records.value());
                    batch.add(Change.put(Bytes.wrap(records.key()), value));
                    bytes += FRAMING_BYTES + value.length();
                }
                records.status();
                copy.write(batch, !records.isValid());
            } while (records.isValid());
        }
    }

    private static int batchBytes(List<Change> changes) {
        long bytes = FRAMING_BYTES;
        for (Change change : changes) {
            bytes += FRAMING_BYTES
                    + change.key().length()
                    + change.value().orElse(Bytes.EMPTY).length();
        }
        return (int) Math.min(bytes, Integer.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
        SstFileManager itsDeleter = deleter;
        RocksDB open = db;
        try (mark;
                options;
                itsDeleter;
                open) {
            if (compactor != null) {
                compactor.close();
            }
        }
    }
}

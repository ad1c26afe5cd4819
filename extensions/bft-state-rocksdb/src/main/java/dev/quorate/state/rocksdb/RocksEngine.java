package dev.quorate.state.rocksdb;

import dev.quorate.core.storage.DiskUse;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.HeldFile;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An engine on RocksDB. Its directory {@code map-rocksdb} holds:
 *
 * <ul>
 *   <li>{@code current}: a RocksDB database with one column family, without compression.
 *   <li>{@code current/SYNCED}: RocksDB's sequence number of a synced write and its complement, 8 bytes each.
 *   <li>{@code current/LOG*}: RocksDB's warnings, in at most three files of 1 MiB.
 *   <li>{@code old}: a database that was set aside; deleted after the repair.
 *   <li>{@code copy}: a database that is being written, because {@code current} has lost a file while it was open.
 *   <li>{@code complete}: such a copy, about to replace {@code current}.
 *   <li>{@code trash}: a database that is being deleted.
 * </ul>
 *
 * <p>A repair reads each table file and WAL in {@code old} individually, so it needs no MANIFEST. Corruption loses the records in
 * a table block, the writes touching a 32 KiB WAL block, or a whole table if it hits the index or footer.
 */
final class RocksEngine implements StateEngine {
    private static final Logger LOG = LoggerFactory.getLogger(RocksEngine.class);

    private final Path directory;
    private final Path current;
    private final Path old;
    private final Path copy;
    private final Path complete;
    private final Path trash;
    private final Tuning tuning = new Tuning();
    /** Shared to use a database, and exclusive to close one. */
    private final ReadWriteLock lock = new ReentrantReadWriteLock();

    /** The lock of the store around this engine, or else its directory. Without that, the files may be another process's. */
    private HeldFile store;
    /** Null once the engine is closed, or if a new database could not be opened. */
    private Database database;
    /** Null if nothing is set aside. */
    private Salvage salvage;

    private boolean closed;
    /** Set when a change has failed. It may be half done, so no other change may follow. */
    private volatile StoreException failure;

    private RocksEngine(Path directory) {
        this.directory = directory;
        this.current = directory.resolve("current");
        this.old = directory.resolve("old");
        this.copy = directory.resolve("copy");
        this.complete = directory.resolve("complete");
        this.trash = directory.resolve("trash");
    }

    static StateEngine open(Path directory) throws StoreException {
        RocksEngine engine = new RocksEngine(directory);
        try {
            engine.change(engine.lock.writeLock(), engine::recover);
            return engine;
        } catch (StoreException | RuntimeException e) {
            engine.close();
            throw e;
        }
    }

    private void recover() throws IOException, RocksDBException {
        PrivateFiles.createDirectory(directory);
        Path storeLock = directory.toAbsolutePath().resolveSibling("lock");
        store = new HeldFile(PrivateFiles.exists(storeLock) ? storeLock : storeLock.getParent());
        Scratch.deleteTree(trash);
        Scratch.deleteTree(copy);
        adoptCompleteCopy();
        try {
            database = Database.open(current, tuning);
        } catch (RocksDBException e) {
            if (!Database.isDamage(e)) {
                throw e;
            }
            LOG.warn(
                    "{} is corrupt ({}), and was set aside. The map will be rebuilt. Check this machine's disk",
                    current,
                    e.getMessage());
            moveAside();
        }
        PrivateFiles.syncDirectory(directory); // The last process may have ended just after a rename.
        openSalvage();
    }

    @Override
    public Optional<Bytes> get(Bytes key) throws StoreException {
        lock.readLock().lock();
        try {
            if (database == null) {
                throw closed ? closedAlready() : failedAlready();
            }
            return database.get(key);
        } catch (RocksDBException e) {
            throw explain(e);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        change(lock.readLock(), () -> database.write(changes, sync));
        if (sync) {
            inspect();
        }
    }

    /** Stopping would discard the only copy of what deleted files held, so this saves it. */
    @Override
    public void inspect() throws StoreException {
        change(this::saveLostFiles); // Reads go on, except while the database is swapped.
    }

    private void saveLostFiles() throws IOException, RocksDBException {
        Optional<Path> missing = database.files().missing();
        Optional<Path> lost = missing.isPresent() ? missing : database.files().lostWal();
        if (lost.isPresent()) {
            store.requireInPlace("Find out why. Then start the replica again: without its store, it rejoins");
            if (missing.isPresent()) {
                replaceDatabase();
            } else {
                database.replaceWal();
            }
            LOG.warn(HeldFile.saved(lost.get()));
        }
    }

    private void replaceDatabase() throws IOException, RocksDBException {
        LOG.warn("{} has lost a file. The replica writes the whole map again, and executes little meanwhile", current);
        Scratch.deleteTree(copy); // An earlier attempt may have failed.
        try (Database target = Database.open(copy, tuning)) {
            database.copyTo(target);
        }
        rename(copy, complete);
        lock.writeLock().lock();
        try {
            closeDatabase();
            adoptCompleteCopy();
            database = Database.open(current, tuning);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void adoptCompleteCopy() throws IOException {
        if (PrivateFiles.exists(complete)) {
            delete(current);
            rename(complete, current);
        }
    }

    @Override
    public void setAside() throws StoreException {
        change(lock.writeLock(), () -> {
            closeDatabase();
            moveAside();
            openSalvage();
        });
    }

    private void moveAside() throws IOException, RocksDBException {
        if (PrivateFiles.exists(old)) {
            delete(current);
        } else {
            for (Path wal : Directories.list(current, Directories.WAL)) {
                PrivateFiles.sync(wal);
            }
            rename(current, old);
        }
        database = Database.open(current, tuning);
    }

    private void openSalvage() throws IOException {
        if (salvage == null && PrivateFiles.exists(old)) {
            salvage = Salvage.open(old, tuning);
        }
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        lock.readLock().lock();
        try {
            return salvage == null ? Optional.empty() : salvage.get(key);
        } finally {
            lock.readLock().unlock();
        }
    }

    @Override
    public void dropSalvage() throws StoreException {
        change(lock.writeLock(), this::closeSalvage);
        change(lock.readLock(), () -> delete(old)); // This may take long, and reads go on meanwhile.
    }

    private void closeDatabase() throws IOException {
        Database open = database;
        database = null;
        if (open != null) {
            open.close();
        }
    }

    private void closeSalvage() {
        if (salvage != null) {
            salvage.close();
            salvage = null;
        }
    }

    /** Renames first, so that a crash leaves no part of the database under its name. */
    private void delete(Path database) throws IOException {
        if (PrivateFiles.exists(database)) {
            rename(database, trash);
            Scratch.deleteTree(trash);
        }
    }

    private void rename(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        PrivateFiles.syncDirectory(directory);
    }

    @Override
    public void close() throws StoreException {
        Closeable last = this::closeDatabase;
        lock.writeLock().lock();
        try (tuning;
                last) {
            closeSalvage();
            if (database != null) {
                saveLostFiles();
            }
        } catch (RocksDBException e) {
            throw explain(e);
        } catch (IOException e) {
            throw failed(PrivateFiles.explain(e), e);
        } finally {
            closed = true;
            lock.writeLock().unlock();
        }
    }

    private interface Action {
        void run() throws IOException, RocksDBException;
    }

    private void change(Lock held, Action action) throws StoreException {
        held.lock();
        try {
            change(action);
        } finally {
            held.unlock();
        }
    }

    private void change(Action action) throws StoreException {
        if (closed || failure != null) {
            throw closed ? closedAlready() : failedAlready();
        }
        try {
            action.run();
        } catch (RocksDBException e) {
            if (database != null && Database.isDamage(e)) {
                throw explain(e); // The caller may go on with setAside.
            }
            failure = failed(e.getMessage(), e);
            throw failure;
        } catch (IOException e) {
            failure = failed(PrivateFiles.explain(e), e);
            throw failure;
        }
    }

    private StoreException explain(RocksDBException e) {
        return Database.isDamage(e)
                ? new StoreException(Reason.DAMAGED, "the map in " + directory + " is corrupt: " + e.getMessage(), e)
                : failed(e.getMessage(), e);
    }

    private StoreException failed(String why, Exception cause) {
        return new StoreException(
                Reason.FAILED,
                "cannot use the map in " + directory + " (" + why + "). "
                        + DiskUse.advice(directory.toAbsolutePath().getParent()),
                cause);
    }

    private StoreException failedAlready() {
        return failure == null
                ? failed("it could not be opened again", null)
                : new StoreException(Reason.FAILED, failure.getMessage(), failure);
    }

    private StoreException closedAlready() {
        return new StoreException(Reason.CLOSED, "the map in " + directory + " is closed");
    }
}

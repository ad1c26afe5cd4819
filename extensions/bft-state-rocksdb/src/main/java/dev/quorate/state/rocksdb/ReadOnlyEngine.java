package dev.quorate.state.rocksdb;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** The current database of a {@link RocksEngine} that is not running. It changes no file. Thread-safe. */
final class ReadOnlyEngine implements StateEngine {
    private final Path directory;
    private final Tuning tuning = new Tuning();

    /** Lenient, because the caller checks every record against its digest. */
    private final Options options = tuning.lenientOptions();

    /** Null once the engine is closed. */
    private RocksDB db;

    private ReadOnlyEngine(Path directory) {
        this.directory = directory;
    }

    static StateEngine open(Path directory) throws StoreException {
        ReadOnlyEngine engine = new ReadOnlyEngine(directory);
        engine.openDatabase();
        return engine;
    }

    private synchronized void openDatabase() throws StoreException {
        try {
            db = RocksDB.openReadOnly(options, directory.resolve("current").toString());
        } catch (RocksDBException e) {
            close();
            throw explain(e);
        }
    }

    @Override
    public synchronized Optional<Bytes> get(Bytes key) throws StoreException {
        if (db == null) {
            throw new StoreException(Reason.CLOSED, "the map in " + directory + " is closed");
        }
        try {
            return Optional.ofNullable(db.get(key.unsafeArray())).map(Bytes::wrap);
        } catch (RocksDBException e) {
            throw explain(e);
        }
    }

    private StoreException explain(RocksDBException e) {
        return new StoreException(
                Database.isDamage(e) ? Reason.DAMAGED : Reason.FAILED,
                "cannot read the map in " + directory + ": " + e.getMessage(),
                e);
    }

    @Override
    public Optional<Bytes> salvage(Bytes key) {
        return Optional.empty();
    }

    @Override
    public void write(List<Change> changes, boolean sync) throws StoreException {
        throw readOnly();
    }

    @Override
    public void setAside() throws StoreException {
        throw readOnly();
    }

    @Override
    public void dropSalvage() throws StoreException {
        throw readOnly();
    }

    private StoreException readOnly() {
        return new StoreException(Reason.FAILED, "the map in " + directory + " was opened read-only");
    }

    @Override
    public synchronized void close() {
        if (db != null) {
            db.close();
            db = null;
        }
        options.close();
        tuning.close();
    }
}

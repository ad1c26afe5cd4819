package dev.quorate.state.rocksdb;

import dev.quorate.core.MapChanges.Change;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreException.Reason;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The databases of a {@link RocksEngine} that is not running. Damage makes a record look absent, and {@link #salvage} then searches all
 * files for it. It changes no file. Thread-safe.
 */
final class ReadOnlyEngine implements StateEngine {
    private static final Logger LOG = LoggerFactory.getLogger(ReadOnlyEngine.class);

    private final Path directory;
    private final Tuning tuning = new Tuning();
    /** Lenient, because the caller checks every record against its digest. */
    private final Options options = tuning.lenientOptions();

    private final List<Salvage> salvages = new ArrayList<>();

    /** Much faster than a salvage; null if the current database cannot be opened. */
    private RocksDB db;
    /** A temporary directory for the salvages; null until they are needed. */
    private Scratch scratch;

    private boolean closed;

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
            if (!Database.isDamage(e)) {
                close();
                throw new StoreException(
                        Reason.FAILED, "cannot read the map in " + directory + ": " + e.getMessage(), e);
            }
        }
    }

    @Override
    public synchronized Optional<Bytes> get(Bytes key) throws StoreException {
        if (closed) {
            throw new StoreException(Reason.CLOSED, "the map in " + directory + " is closed");
        }
        try {
            return Optional.ofNullable(db == null ? null : db.get(key.unsafeArray()))
                    .map(Bytes::wrap);
        } catch (RocksDBException e) {
            return Optional.empty();
        }
    }

    @Override
    public synchronized Optional<Bytes> salvage(Bytes key) {
        if (scratch == null && !closed) {
            openSalvages();
        }
        return salvages.stream().flatMap(salvage -> salvage.get(key).stream()).findFirst();
    }

    private void openSalvages() {
        try {
            scratch = Scratch.temporary("quorate-salvage");
            for (String name : List.of("current", "old")) {
                if (Files.isDirectory(directory.resolve(name))) {
                    salvages.add(
                            Salvage.open(directory.resolve(name), scratch.path().resolve(name), tuning));
                }
            }
        } catch (IOException e) {
            LOG.warn("Nothing more can be salvaged from {}: {}", directory, PrivateFiles.explain(e));
        }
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
        closed = true;
        salvages.forEach(Salvage::close);
        salvages.clear();
        if (db != null) {
            db.close();
            db = null;
        }
        options.close();
        tuning.close();
        try {
            if (scratch != null) {
                scratch.close();
            }
        } catch (IOException e) {
            LOG.warn("{} could not be deleted: {}", scratch.path(), PrivateFiles.explain(e));
        }
    }
}

package dev.quorate.state.rocksdb;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads what is left of a damaged database. It ignores the MANIFEST and reads each file by itself, so a damaged file costs only its
 * own records. In return, it may find a record that was deleted or overwritten. Thread-safe.
 */
final class Salvage implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Salvage.class);
    private static final int MAX_OPEN_TABLES = 256;

    /** A table file and its range of keys. An end of the range is null if its block is unreadable. */
    private record Table(Path file, Bytes first, Bytes last) {
        boolean mayHold(Bytes key) {
            return (first == null || first.compareTo(key) <= 0) && (last == null || key.compareTo(last) <= 0);
        }
    }

    private final Options options;
    private final ReadOptions scanning = new ReadOptions();
    /** Without this limit, a seek for an absent key would step over all the deletions that follow it. */
    private final ReadOptions seeking = new ReadOptions().setMaxSkippableInternalKeys(1);

    private final List<Table> tables = new ArrayList<>();
    /** The least recently used one first. */
    private final SequencedMap<Path, SstFileReader> readers = new LinkedHashMap<>(16, 0.75f, true);
    /** The records of the WALs; null if they are unreadable. */
    private RocksDB recent;

    private Salvage(Options options) {
        this.options = options;
    }

    static Salvage open(Path directory, Tuning tuning) throws IOException {
        return open(directory, directory.resolve("replay"), tuning);
    }

    /** Opens a damaged database, and writes only into {@code scratch}. */
    static Salvage open(Path directory, Path scratch, Tuning tuning) throws IOException {
        List<Path> files = Directories.list(directory, Directories.TABLE);
        Salvage salvage = new Salvage(tuning.lenientOptions());
        files.forEach(salvage::addTable);
        salvage.replayWals(directory, scratch);
        return salvage;
    }

    private void addTable(Path file) {
        try (SstFileReaderIterator records = reader(file).newIterator(scanning)) {
            records.seekToFirst();
            Bytes first = records.isValid() ? Bytes.wrap(records.key()) : null;
            if (first == null && isSound(records)) {
                return; // It holds only deletions.
            }
            records.seekToLast();
            tables.add(new Table(file, first, records.isValid() ? Bytes.wrap(records.key()) : null));
        } catch (RocksDBException e) {
            LOG.warn("Nothing can be salvaged from {}: {}", file, e.getMessage());
        }
    }

    private static boolean isSound(SstFileReaderIterator records) {
        try {
            records.status();
            return true;
        } catch (RocksDBException e) {
            return false;
        }
    }

    /** RocksDB replays WALs only into a database, so this makes an empty one and points it at them. */
    private void replayWals(Path directory, Path empty) {
        try {
            Scratch.deleteTree(empty);
            RocksDB.open(options.setCreateIfMissing(true), empty.toString()).close();
            options.setCreateIfMissing(false).setWalDir(directory.toString());
            recent = RocksDB.openReadOnly(options, empty.toString());
        } catch (IOException | RocksDBException e) {
            LOG.warn("Nothing can be salvaged from the WALs in {}: {}", directory, e.getMessage());
        }
    }

    synchronized Optional<Bytes> get(Bytes wanted) {
        byte[] key = wanted.unsafeArray();
        byte[] value = fromWals(key);
        for (int i = 0; value == null && i < tables.size(); i++) {
            if (tables.get(i).mayHold(wanted)) {
                value = fromTable(tables.get(i).file(), key);
            }
        }
        return Optional.ofNullable(value).map(Bytes::wrap);
    }

    private byte[] fromWals(byte[] key) {
        try {
            return recent == null ? null : recent.get(key);
        } catch (RocksDBException e) {
            return null;
        }
    }

    private byte[] fromTable(Path file, byte[] key) {
        try (SstFileReaderIterator records = reader(file).newIterator(seeking)) {
            records.seek(key);
            return records.isValid() && Arrays.equals(records.key(), key) ? records.value() : null;
        } catch (RocksDBException e) {
            return null;
        }
    }

    private SstFileReader reader(Path file) throws RocksDBException {
        SstFileReader reader = readers.get(file);
        if (reader == null) {
            if (readers.size() == MAX_OPEN_TABLES) {
                readers.pollFirstEntry().getValue().close();
            }
            reader = new SstFileReader(options);
            try {
                reader.open(file.toString());
            } catch (RocksDBException e) {
                reader.close();
                throw e;
            }
            readers.put(file, reader);
        }
        return reader;
    }

    @Override
    public synchronized void close() {
        readers.values().forEach(SstFileReader::close);
        if (recent != null) {
            recent.close();
        }
        scanning.close();
        seeking.close();
        options.close();
    }
}

package dev.quorate.state.rocksdb;

import dev.quorate.crypto.files.HeldFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Finds out whether a file that a restart needs has been taken from an open database. RocksDB itself goes on without noticing. */
final class LiveFiles {
    /** A record's header ends with its type, which is never 0. */
    private static final int WAL_HEADER_BYTES = 7;

    private final RocksDB db;
    private final Path directory;
    /** The newest WAL that has been seen. */
    private HeldFile wal;

    /** @param db just opened */
    LiveFiles(RocksDB db, Path directory) throws IOException {
        this.db = db;
        this.directory = directory;
        wal = new HeldFile(Directories.list(directory, Directories.WAL).get(0));
    }

    /** A file other than the WAL that is missing, or was emptied. */
    Optional<Path> missing() throws RocksDBException {
        Path mark = directory.resolve(Database.SYNCED);
        if (Files.notExists(mark)) {
            return Optional.of(mark);
        }
        List<Path> missing = needed();
        missing.removeIf(file -> file.toFile().length() > 0);
        if (!missing.isEmpty()) {
            missing.retainAll(needed()); // A compaction may have replaced a table meanwhile.
        }
        return missing.stream().findFirst();
    }

    private List<Path> needed() throws RocksDBException {
        List<Path> files = new ArrayList<>();
        for (String name : db.getLiveFiles(false).files) {
            if (!name.startsWith("/OPTIONS")) {
                files.add(directory.resolve(name.substring(1)));
            }
        }
        return files;
    }

    /** The WAL, if it was deleted, replaced or emptied, as log rotation does. */
    Optional<Path> lostWal() throws IOException, RocksDBException {
        for (int look = 0; look < 2; look++) { // A compaction may begin another WAL during the first.
            try {
                followWal();
                if (wal.isInPlace() && (isMemtableEmpty() || beginsWithRecord(wal.path()))) {
                    return Optional.empty();
                }
            } catch (NoSuchFileException e) {
                // It is gone by now.
            }
        }
        return Optional.of(wal.path());
    }

    private void followWal() throws IOException {
        List<Path> wals = Directories.list(directory, Directories.WAL);
        if (!wals.isEmpty() && Directories.BY_NUMBER.compare(wals.get(0), wal.path()) > 0) {
            wal = new HeldFile(wals.get(0));
        }
    }

    private boolean isMemtableEmpty() throws RocksDBException {
        return db.getLongProperty("rocksdb.num-entries-active-mem-table") == 0;
    }

    private static boolean beginsWithRecord(Path wal) throws IOException {
        try (InputStream in = Files.newInputStream(wal)) {
            byte[] header = in.readNBytes(WAL_HEADER_BYTES);
            return header.length == WAL_HEADER_BYTES && header[WAL_HEADER_BYTES - 1] != 0;
        }
    }
}

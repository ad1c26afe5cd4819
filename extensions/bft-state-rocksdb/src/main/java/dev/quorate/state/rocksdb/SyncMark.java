package dev.quorate.state.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * A file with the sequence number of a synced write, and its complement. RocksDB takes a WAL that has lost its end for one that a
 * crash has cut short; this tells them apart. The file is not synced, so after a loss of power it may name an earlier write or none.
 */
final class SyncMark implements Closeable {
    private static final int BYTES = 2 * Long.BYTES;

    private final RandomAccessFile file;

    SyncMark(Path database) throws IOException {
        file = new RandomAccessFile(database.resolve("SYNCED").toFile(), "rw");
    }

    /** The sequence number, or 0 if none is readable. */
    long read() throws IOException {
        if (file.length() < BYTES) {
            return 0;
        }
        file.seek(0);
        long sequenceNumber = file.readLong();
        return file.readLong() == ~sequenceNumber ? sequenceNumber : 0;
    }

    void write(long sequenceNumber) throws IOException {
        file.seek(0);
        file.write(ByteBuffer.allocate(BYTES)
                .putLong(sequenceNumber)
                .putLong(~sequenceNumber)
                .array());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

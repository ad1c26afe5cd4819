package dev.quorate.state.rocksdb;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A file with a number and its complement. It is not synced, so after a loss of power it may have an earlier number or none. */
final class NumberFile implements Closeable {
    private static final int BYTES = 2 * Long.BYTES;

    private final RandomAccessFile file;

    NumberFile(Path path) throws IOException {
        file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** The number, or 0 if none is readable. */
    long read() throws IOException {
        if (file.length() < BYTES) {
            return 0;
        }
        file.seek(0);
        long number = file.readLong();
        return file.readLong() == ~number ? number : 0;
    }

    void write(long number) throws IOException {
        file.seek(0);
        file.write(ByteBuffer.allocate(BYTES).putLong(number).putLong(~number).array());
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}

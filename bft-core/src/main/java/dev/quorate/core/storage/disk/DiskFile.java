package dev.quorate.core.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file. */
public interface DiskFile extends Closeable {
    /** Returns the file's size in bytes. */
    long size() throws IOException;

    /** Reads until {@code into} is full or the file ends; returns the number of bytes read, 0 at or after the end. */
    int read(long position, ByteBuffer into) throws IOException;

    /** Writes the remaining bytes of {@code from}, extending the file if necessary. The caller may reuse the buffer afterwards. */
    void write(long position, ByteBuffer from) throws IOException;

    /** Truncates the file to the given size. Does nothing unless the file is longer. */
    void truncate(long size) throws IOException;

    /**
     * Returns once everything written would survive a power failure. If it throws, it is unknown which data is durable. A retry
     * proves nothing: it may report success for a write that failed.
     */
    void sync() throws IOException;
}

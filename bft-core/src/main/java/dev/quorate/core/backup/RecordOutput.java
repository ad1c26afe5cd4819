package dev.quorate.core.backup;

import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** Writes the header and the records of a backup file, whatever they hold. */
final class RecordOutput {
    static final Bytes MAGIC = Bytes.wrap("quorate-backup\0".getBytes(StandardCharsets.US_ASCII));
    static final int VERSION = 1;

    /** A record's kind and length. */
    static final int LABEL_BYTES = 1 + Integer.BYTES;

    static final int BUFFER_BYTES = 64 << 10;

    private final OutputStream out;
    private final RunningDigest written = new RunningDigest();

    RecordOutput(OutputStream out) throws IOException {
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
        put(MAGIC.unsafeArray());
        put(ByteBuffer.allocate(Short.BYTES).putChar((char) VERSION).array());
    }

    void write(RecordKind kind, Bytes content) throws IOException {
        putChecked(ByteBuffer.allocate(LABEL_BYTES)
                .put(kind.code())
                .putInt(content.length())
                .array());
        putChecked(content.unsafeArray());
    }

    /** The digest of all bytes so far. */
    Digest digest() {
        return written.digest();
    }

    long position() {
        return written.length();
    }

    void flush() throws IOException {
        out.flush();
    }

    static byte[] checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
    }

    private void putChecked(byte[] bytes) throws IOException {
        put(bytes);
        put(checksum(bytes));
    }

    private void put(byte[] bytes) throws IOException {
        out.write(bytes);
        written.add(bytes);
    }
}

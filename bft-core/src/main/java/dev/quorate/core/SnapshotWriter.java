package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** The stream to which a service writes its state. The primitive writes are big-endian, as in {@link java.io.DataOutput}. */
public class SnapshotWriter extends DataOutputStream {
    private final int serviceVersion;

    /** Creates a writer for service version 0. */
    public SnapshotWriter(OutputStream out) {
        this(out, 0);
    }

    public SnapshotWriter(OutputStream out, int serviceVersion) {
        super(out);
        this.serviceVersion = serviceVersion;
    }

    /** Returns the {@linkplain ReplicatedService#newestServiceVersion service version} in whose format the state must be written. */
    public final int serviceVersion() {
        return serviceVersion;
    }

    /** Writes the length (4 bytes) and then the bytes, for {@link SnapshotReader#readByteArray()}. */
    public void writeByteArray(byte[] bytes) throws IOException {
        writeInt(bytes.length);
        write(bytes);
    }

    /**
     * Writes a string of any length in UTF-8, for {@link SnapshotReader#readString()}. {@link #writeUTF} fails beyond 65,535
     * bytes, and a service that cannot write its state stops its replica, so one long name would stop them all.
     */
    public void writeString(String text) throws IOException {
        writeByteArray(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes the content of a part, without its length. Costs next to nothing if the last snapshot had the same part. */
    public void writePart(SnapshotPart part) throws IOException {
        for (Bytes piece : part.pieces()) {
            write(piece.unsafeArray());
        }
    }
}

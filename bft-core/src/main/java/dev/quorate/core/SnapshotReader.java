package dev.quorate.core;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The stream from which a service reads a state written to a {@link SnapshotWriter}. */
public final class SnapshotReader extends DataInputStream {
    private final int serviceVersion;

    /** Creates a reader for service version 0. */
    public SnapshotReader(InputStream in) {
        this(in, 0);
    }

    public SnapshotReader(InputStream in, int serviceVersion) {
        super(in);
        this.serviceVersion = serviceVersion;
    }

    /** Returns the {@linkplain ReplicatedService#newestServiceVersion service version} in which the state was written. */
    public int serviceVersion() {
        return serviceVersion;
    }

    /** Reads what {@link SnapshotWriter#writeByteArray} wrote. The state has already been verified. */
    public byte[] readByteArray() throws IOException {
        int length = readInt();
        if (length < 0) {
            throw new IOException("negative length " + length + " in a snapshot");
        }
        byte[] bytes = readNBytes(length);
        if (bytes.length < length) {
            throw new IOException("snapshot ends " + (length - bytes.length) + " bytes too early");
        }
        return bytes;
    }

    /** Reads what {@link SnapshotWriter#writeString} wrote. */
    public String readString() throws IOException {
        return new String(readByteArray(), StandardCharsets.UTF_8);
    }
}

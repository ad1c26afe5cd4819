package dev.quorate.simulator.node.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.wrapper.ServiceWrapper;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A service whose state has many small parts besides what another one keeps in it, so that fetching it takes long. Each
 * operation changes some of them.
 */
public final class LargeState extends ServiceWrapper {
    private static final int PART_BYTES = 512;
    /** The share of the parts that an operation changes, as a divisor. */
    private static final int SHARE = 10;

    private final SnapshotPart[] parts;
    private final long[] versions;
    /** What all parts follow from. */
    private long operations;

    public LargeState(ReplicatedService service, int parts) {
        super(service);
        this.parts = new SnapshotPart[parts];
        this.versions = new long[parts];
    }

    @Override
    public boolean mayWatch(ClientId client, KeyRange range) {
        return true;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        operations++;
        return wrapped().execute(operation);
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        out.writeLong(operations);
        for (int i = 0; i < parts.length; i++) {
            long version = version(i);
            if (parts[i] == null || versions[i] != version) {
                parts[i] = SnapshotPart.of(content(i, version));
                versions[i] = version;
            }
            out.writePart(parts[i]);
        }
        wrapped().snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        operations = in.readLong();
        for (int i = 0; i < parts.length; i++) {
            if (!Arrays.equals(in.readNBytes(PART_BYTES), content(i, version(i)))) {
                throw new IOException("part " + i + " is not what it was after " + operations + " operations");
            }
        }
        wrapped().restore(in);
    }

    private long version(int part) {
        return (operations * Math.max(1, parts.length / SHARE) + part) / parts.length;
    }

    private static byte[] content(int part, long version) {
        return ByteBuffer.allocate(PART_BYTES).putLong(part).putLong(version).array();
    }
}

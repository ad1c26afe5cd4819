package dev.quorate.simulator.node;

import dev.quorate.core.Operation;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import java.io.IOException;
import java.util.Arrays;

/** Wraps a service, and appends zeros to its results, so that they meet the limits for results. */
public final class PaddedResults implements ReplicatedService {
    /** Results have one of this many lengths, which depends on the operation alone. */
    private static final int LENGTHS = 6;

    private final ReplicatedService service;
    private final int maxPaddingBytes;

    public PaddedResults(ReplicatedService service, int maxPaddingBytes) {
        this.service = service;
        this.maxPaddingBytes = maxPaddingBytes;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return padded(service.execute(operation), operation);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        ReadResult read = service.read(operation);
        byte[] value = padded(read.value(), operation);
        return read.lastChanged().map(at -> ReadResult.of(value, at)).orElseGet(() -> ReadResult.of(value));
    }

    private byte[] padded(byte[] result, Operation operation) {
        int step = Math.floorMod(Arrays.hashCode(operation.bytes().unsafeArray()), LENGTHS);
        return Arrays.copyOf(result, result.length + maxPaddingBytes * step / (LENGTHS - 1));
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        service.snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        service.restore(in);
    }

    @Override
    public String toString() {
        return service.toString();
    }
}

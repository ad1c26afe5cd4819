package dev.quorate.transport;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.Counter;
import java.io.IOException;

/** Another version of {@link Counter}, which keeps a fee of 1 from each addition. */
public final class WithFee implements ReplicatedService {
    private final Counter counter = new Counter();

    @Override
    public byte[] execute(Operation operation) {
        counter.execute(operation);
        return counter.execute(Operation.of(
                operation.client(), operation.sequenceNumber(), Bytes.wrap(Counter.add(-1)), operation.rules()));
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        counter.snapshot(out);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        counter.restore(in);
    }
}

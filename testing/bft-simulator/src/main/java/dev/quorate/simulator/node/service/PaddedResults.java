package dev.quorate.simulator.node.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.wrapper.ForwardingService;
import java.util.Arrays;

/** Wraps a service, and appends zeros to its results, so that they meet the limits for results. It turns some into refusals. */
public final class PaddedResults extends ForwardingService {
    /** Results have one of this many lengths, which depends on the operation alone. */
    private static final int LENGTHS = 6;

    /** Longer padding is costly, so only one operation in {@value #RARELY} gets it. */
    private static final int COSTLY_BYTES = 1 << 20;

    private static final int RARELY = 19;

    /** One operation in so many is refused, after it has taken effect. */
    private static final int REFUSALS = 7;

    private final int maxPaddingBytes;

    public PaddedResults(ReplicatedService service, int maxPaddingBytes) {
        super(service);
        this.maxPaddingBytes = maxPaddingBytes;
    }

    @Override
    public boolean mayWatch(ClientId client, KeyRange range) {
        return true;
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        return padded(wrapped().execute(operation), operation);
    }

    @Override
    public ReadResult read(Operation operation) throws Exception {
        ReadResult read = wrapped().read(operation);
        byte[] value = padded(read.value(), operation);
        return read.lastChanged().map(at -> ReadResult.of(value, at)).orElseGet(() -> ReadResult.of(value));
    }

    private byte[] padded(byte[] result, Operation operation) throws OperationRefusedException {
        int hash = Arrays.hashCode(operation.bytes().unsafeArray());
        int padding = maxPaddingBytes > COSTLY_BYTES
                ? (hash % RARELY == 0 ? maxPaddingBytes : 0)
                : maxPaddingBytes * Math.floorMod(hash, LENGTHS) / (LENGTHS - 1);
        byte[] padded = Arrays.copyOf(result, result.length + padding);
        if (hash % REFUSALS == 0) {
            throw new OperationRefusedException(padded);
        }
        return padded;
    }
}

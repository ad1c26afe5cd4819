package dev.quorate.simulator.node.service;

import dev.quorate.core.Operation;
import dev.quorate.core.PredictingService;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * An erratic service that also predicts. Its state depends on every prediction that it executes, so replicas diverge if
 * they disagree on one. Like any service on MinBFT, it survives predictions that it has refused.
 */
public final class ErraticPredictor extends ErraticService implements PredictingService {
    private final int maxBytes;
    private Outlook outlook = Outlook.RIGHT;
    private long predictions;

    /** How a machine sees the outside world. */
    public enum Outlook {
        RIGHT,
        /** It predicts what the others refuse, and refuses what they predict. */
        DIFFERENT,
        /** Predicting and judging throw. */
        UNAVAILABLE,
        /** Its predictions exceed {@code maxPredictionBytes}. */
        TOO_LONG
    }

    /** @param maxBytes the cluster's {@code maxPredictionBytes} */
    public ErraticPredictor(ReplicatedService service, boolean freezes, int maxBytes) {
        super(service, freezes);
        this.maxBytes = maxBytes;
    }

    public void setOutlook(Outlook outlook) {
        this.outlook = outlook;
    }

    @Override
    public byte[] predict(List<Operation> operations) throws IOException {
        return outlook == Outlook.TOO_LONG ? new byte[maxBytes + 1] : expected(operations);
    }

    @Override
    public boolean accepts(List<Operation> operations, byte[] prediction) throws IOException {
        return Arrays.equals(prediction, expected(operations));
    }

    private byte[] expected(List<Operation> operations) throws IOException {
        if (outlook == Outlook.UNAVAILABLE) {
            throw new IOException("the source of predictions is unavailable");
        }
        long value = outlook == Outlook.DIFFERENT ? -1 : operations.size();
        return Arrays.copyOf(ByteBuffer.allocate(Long.BYTES).putLong(value).array(), Math.min(Long.BYTES, maxBytes));
    }

    @Override
    public byte[] execute(Operation operation) throws Exception {
        predictions = 31 * predictions + Arrays.hashCode(operation.prediction().unsafeArray());
        return super.execute(operation);
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        super.snapshot(out);
        out.writeLong(predictions);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        super.restore(in);
        predictions = in.readLong();
    }
}

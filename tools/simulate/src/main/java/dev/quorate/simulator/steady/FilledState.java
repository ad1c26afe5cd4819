package dev.quorate.simulator.steady;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotPart;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.kernel.Randomness;
import java.io.IOException;

/** A service whose state grows to {@link #BYTES} with its first calls, and then stays as it is. */
final class FilledState implements ReplicatedService {
    static final int BYTES = 8 << 20;

    private SnapshotPart content = SnapshotPart.of(new byte[0]);
    private boolean isFilled;

    @Override
    public byte[] execute(Operation operation) {
        if (!isFilled) {
            content = SnapshotPart.of(noise(0, BYTES));
            isFilled = true;
        }
        return new byte[0];
    }

    @Override
    public void snapshot(SnapshotWriter out) throws IOException {
        out.writePart(content);
    }

    @Override
    public void restore(SnapshotReader in) throws IOException {
        byte[] bytes = in.readNBytes(BYTES);
        content = SnapshotPart.of(bytes);
        isFilled = bytes.length > 0;
    }

    /** Equal pieces would be fetched only once. */
    private static Bytes noise(long seed, int length) {
        byte[] bytes = new byte[length];
        new Randomness(seed).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** The same amount in a map. */
    static final class OnMap extends MapService {
        private static final int VALUE_BYTES = 4 << 10;
        private static final int WRITES_PER_CALL = 64;

        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            for (int i = 0; i < WRITES_PER_CALL && state.bytes() < BYTES; i++) {
                state.put(noise(state.bytes(), Long.BYTES), noise(state.bytes(), VALUE_BYTES));
            }
            return new byte[0];
        }
    }
}

package dev.quorate.simulator.steady;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.core.ReadResult;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SnapshotReader;
import dev.quorate.core.SnapshotWriter;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.crypto.Bytes;
import java.util.random.RandomGenerator;

/** A service that costs nothing, and answers with so many zeros. */
record BlankResults(int bytes) implements ReplicatedService {
    @Override
    public byte[] execute(Operation operation) {
        return new byte[bytes];
    }

    @Override
    public ReadResult read(Operation operation) {
        return ReadResult.of(execute(operation));
    }

    @Override
    public void snapshot(SnapshotWriter out) {
        // It has no state.
    }

    @Override
    public void restore(SnapshotReader in) {
        // It has no state.
    }

    /** A service that writes an entry in each operation. */
    static final class OnMap extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(operation.bytes(), operation.bytes());
            return new byte[0];
        }
    }

    /** Each call of the given size sets timers that are due at once. */
    static final class WithTimers extends MapService {
        private final MapTimers timers;
        private final int callBytes;
        private final int timersPerCall;

        WithTimers(int callBytes, int timersPerCall) {
            this(callBytes, timersPerCall, (_, _) -> {});
        }

        WithTimers(int callBytes, int timersPerCall, MapTimers.Handler handler) {
            this.timers = new MapTimers(this, Bytes.fromHex("fe"), handler);
            this.timersPerCall = timersPerCall;
            this.callBytes = callBytes;
        }

        @Override
        protected byte[] execute(Operation call, StateMap state) throws OperationRefusedException {
            RandomGenerator random = call.random();
            for (int set = 0; call.bytes().length() == callBytes && set < timersPerCall; set++) {
                byte[] key = new byte[Long.BYTES];
                random.nextBytes(key);
                key[0] = (byte) set; // So they fire in this order.
                timers.set(call, state, Bytes.wrap(key), call.time());
            }
            return new byte[0];
        }
    }
}

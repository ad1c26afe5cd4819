package dev.quorate.simulator.node;

import dev.quorate.core.Operation;
import dev.quorate.core.ReplicaId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** How long the replicas' services take for a call, and their external signers for a signature, in nanoseconds. */
public final class WorkTimes {
    private final Map<ReplicaId, Long> signatures = new TreeMap<>();
    private final Map<ReplicaId, Long> signersBackAt = new TreeMap<>();
    private ToLongFunction<Operation> calls;

    WorkTimes(ToLongFunction<Operation> calls) {
        this.calls = calls;
    }

    /** Applies to timers and fast reads, too. */
    public void setCalls(ToLongFunction<Operation> nanos) {
        calls = nanos;
    }

    public void setSignatures(ReplicaId machine, long nanos) {
        signatures.put(machine, nanos);
    }

    /** Until then, a signature waits for the signer, as in production. */
    public void failSigner(ReplicaId machine, long untilNanos) {
        signersBackAt.put(machine, untilNanos);
    }

    long ofCall(Operation call) {
        return calls.applyAsLong(call);
    }

    long ofSignature(ReplicaId machine, long nowNanos) {
        return Math.max(0, signersBackAt.getOrDefault(machine, 0L) - nowNanos) + signatures.getOrDefault(machine, 0L);
    }
}

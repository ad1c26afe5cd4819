package dev.quorate.simulator.check;

import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Checks a part of {@code true-health}, even under faults: a replica that keeps executing does not report that it is stalled. */
public final class StallChecker {
    private static final long SHORTEST_GRACE_NANOS = 5_000_000_000L;

    /** @param stallEndedNanos when the last grace period without a new position ended */
    private record Progress(SequenceNumber position, long atNanos, long stallEndedNanos) {}

    private static final Progress NONE = new Progress(SequenceNumber.ZERO, 0, Long.MIN_VALUE);

    private final Map<ReplicaId, Progress> replicas = new TreeMap<>();
    private final long graceNanos;

    /** @param fastestClock how long a second of the fastest clock takes */
    public StallChecker(double fastestClock) {
        this.graceNanos = (long) (fastestClock * SHORTEST_GRACE_NANOS);
    }

    public void observe(Observation observation) {
        if (observation instanceof Observation.Executed batch) {
            Progress last = replicas.getOrDefault(batch.replica(), NONE);
            if (batch.sequenceNumber().isAfter(last.position())) {
                replicas.put(
                        batch.replica(),
                        new Progress(batch.sequenceNumber(), batch.atNanos(), lastStall(last, batch.atNanos())));
            }
        }
    }

    private long lastStall(Progress last, long nowNanos) {
        return nowNanos - last.atNanos() >= graceNanos ? nowNanos : last.stallEndedNanos();
    }

    /** Returns a violation for a false alarm. The report may be out of date by {@code toleranceNanos}. */
    public Optional<Violation> judge(ReplicaId machine, ReplicaStatus report, long nowNanos, long toleranceNanos) {
        return report.health() == ReplicaHealth.STALLED
                        && lastStall(replicas.getOrDefault(machine, NONE), nowNanos) < nowNanos - toleranceNanos
                ? Optional.of(Invariant.TRUE_HEALTH.violated(
                        machine + " has not been without progress for a grace period, but reports " + report + "."))
                : Optional.empty();
    }
}

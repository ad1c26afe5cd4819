package dev.quorate.simulator.check;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.observation.Words;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** A replica's memory stays within the bounds that its configuration states, whatever faulty parties send. */
public final class BoundedMemoryChecker implements Checker {
    private final MemoryBounds first;
    /** Those of replicas that have been in another epoch. */
    private final Map<ReplicaId, MemoryBounds> later = new TreeMap<>();
    /** For each replica, the view in which it was first seen at each of its stable checkpoints. */
    private final Map<ReplicaId, NavigableMap<Long, Long>> views = new TreeMap<>();

    public BoundedMemoryChecker(MemoryBounds bounds) {
        this.first = bounds;
    }

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Restarted restarted) {
            later.remove(restarted.replica()); // Without its store it is in the first epoch. If not, it says so next.
        } else if (observation instanceof Observation.InEpoch began) {
            later.put(began.replica(), MemoryBounds.of(began.config()));
        }
        if (!(observation instanceof Observation.StatusSampled sampled)) {
            return Optional.empty();
        }
        MemoryBounds bounds = later.getOrDefault(sampled.replica(), first);
        ProtocolStatus status = sampled.status();
        long stable = status.stable().value();
        return exceeds(
                        sampled,
                        "log entries (window, and what is stable but not executed)",
                        status.logEntries(),
                        bounds.logEntries(stable, status.executed().value()))
                .or(() -> exceeds(
                        sampled,
                        "pending requests (clients · sessionsPerClient · requestsPerSession)",
                        status.pendingRequests(),
                        bounds.pendingRequests()))
                .or(() -> exceeds(sampled, "bytes of pending requests", status.pendingBytes(), bounds.pendingBytes()))
                .or(() -> exceeds(
                        sampled,
                        "bytes of batches (windowBytes, and the batches of each position)",
                        status.logBytes(),
                        bounds.logBytes(
                                viewsInWindow(
                                        sampled.replica(), stable, status.view().number(), bounds.window()),
                                bounds.logEntries(stable, status.executed().value()))))
                .or(() -> exceeds(
                        sampled,
                        "positions from the stable checkpoint to the highest accepted proposal (window)",
                        status.ordered().value() - stable,
                        bounds.window()))
                .or(() -> exceeds(
                        sampled,
                        "positions from the stable checkpoint to the last one executed (window)",
                        status.executed().value() - stable,
                        bounds.window()));
    }

    /** In how many views something may have been proposed that is held: since the window began where it ends now. */
    private long viewsInWindow(ReplicaId replica, long stable, long view, long window) {
        NavigableMap<Long, Long> seen = views.computeIfAbsent(replica, id -> new TreeMap<>());
        seen.putIfAbsent(stable, view);
        Map.Entry<Long, Long> before = seen.floorEntry(stable - window);
        // A replica that has lost its disk begins again in view 0.
        return 1 + Math.max(0, view - (before == null ? 0 : before.getValue()));
    }

    private static Optional<Violation> exceeds(Observation.StatusSampled sampled, String what, long value, long bound) {
        if (value <= bound) {
            return Optional.empty();
        }
        return Optional.of(Invariant.BOUNDED_MEMORY.violated(
                "At " + Words.at(sampled.atNanos()) + " " + sampled.replica() + " has " + value + " " + what
                        + ", more than the bound of " + bound + ". Its status: " + sampled.status()
                        + ". Whatever adds there has to be refused at the bound, or freed when a checkpoint becomes"
                        + " stable or a request executes."));
    }
}

package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.observation.Checker;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Violation;
import dev.quorate.simulator.observation.Words;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/** Each epoch begins in one way, and nobody executes anything in one that belongs to the next. */
public final class EpochChecker implements Checker {
    /** With which configuration each epoch began, by its code, in the order of the epochs. */
    private final NavigableMap<Long, ClusterConfig> began =
            new TreeMap<>((one, other) -> one.equals(other) ? 0 : Epoch.isBefore(one, other) ? -1 : 1);
    /** The highest position that was executed in each epoch, and by whom. */
    private final Map<Long, Observation.Executed> last = new TreeMap<>();

    private final Map<ReplicaId, Long> epochs = new TreeMap<>();

    @Override
    public Optional<Violation> observe(Observation observation) {
        if (observation instanceof Observation.Restarted restarted) {
            epochs.remove(restarted.replica()); // If it is in a later epoch, it says so next.
        } else if (observation instanceof Observation.InEpoch now) {
            long epoch = now.config().epoch().code();
            epochs.put(now.replica(), epoch);
            ClusterConfig first = began.putIfAbsent(epoch, now.config());
            if (first != null && !first.equals(now.config())) {
                return violation(
                        now.atNanos(),
                        now.replica() + " begins " + now.config().epoch()
                                + " with another configuration or state than somebody before");
            }
            return beyond(Objects.requireNonNullElse(began.lowerKey(epoch), Epoch.FIRST.code()));
        } else if (observation instanceof Observation.Executed executed) {
            long epoch = epochs.getOrDefault(executed.replica(), 0L);
            last.merge(
                    epoch,
                    executed,
                    (one, other) -> one.sequenceNumber().isAfter(other.sequenceNumber()) ? one : other);
            return beyond(epoch);
        }
        return Optional.empty();
    }

    private Optional<Violation> beyond(long epoch) {
        ClusterConfig next = Optional.ofNullable(began.higherEntry(epoch))
                .map(Map.Entry::getValue)
                .orElse(null);
        Observation.Executed highest = last.get(epoch);
        return next == null
                        || highest == null
                        || !highest.sequenceNumber().isAfter(next.epoch().begin())
                ? Optional.empty()
                : violation(
                        highest.atNanos(),
                        highest.replica() + " executes " + highest.sequenceNumber() + " before " + next.epoch()
                                + ", which began at " + next.epoch().begin());
    }

    private static Optional<Violation> violation(long atNanos, String what) {
        return Optional.of(Invariant.EPOCHS.violated("At " + Words.at(atNanos) + " " + what + "."));
    }
}

package dev.quorate.simulator.check;

import dev.quorate.core.CallRules;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.Effect;
import dev.quorate.simulator.observation.Observation;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Where the service of a replay migrates: at the position with which the first epoch of each version began. This follows from the
 * configurations alone, and not from what the replicas told their services.
 */
final class Migrations {
    /** By version. The lowest is the one with which the cluster began. */
    private final NavigableMap<Integer, SequenceNumber> positions = new TreeMap<>();

    /** The level with which the cluster began; 0 until then. Fast reads depend on it, whereas ordered calls carry their own rules. */
    private int level;

    void observe(Observation observation) {
        if (observation instanceof Observation.Began now) {
            level = level == 0 ? now.config().versions().level() : level;
            positions.merge(
                    now.config().versions().service(),
                    now.config().epoch().begin(),
                    (one, other) -> one.isAfter(other) ? other : one);
        }
    }

    /** Runs a service from its initial state. */
    ServiceRunner runner(ReplicatedService service, Limits limits) {
        return new ServiceRunner(service, new CallRules(Math.max(Versions.oldestLevel(), level), limits), first());
    }

    private int first() {
        return positions.isEmpty() ? 0 : positions.firstKey();
    }

    /** What the service has to do at a position. */
    Effect.Execute execute(Effect.Execute work) {
        SequenceNumber at = work.sequenceNumber();
        OptionalInt migration = positions.tailMap(first(), false).entrySet().stream()
                .filter(entry -> entry.getValue().equals(at))
                .mapToInt(Map.Entry::getKey)
                .findFirst();
        return new Effect.Execute(at, work.operations(), migration, work.timers());
    }
}

package dev.quorate.simulator.incident;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Results;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Observation;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The positions whose RESULTS a correct replica has written, and had not synced when it stopped. */
final class UnsyncedResults {
    private final Map<ReplicaId, Set<SequenceNumber>> ofLastRun = new TreeMap<>();
    private final Set<SequenceNumber> ofEarlierRuns = new TreeSet<>();

    void observe(Observation observation) {
        if (observation instanceof Observation.Kept kept && !kept.durable()) {
            for (Verified<? extends Message> record : kept.records()) {
                if (record.message() instanceof Results results && !results.isOfWrites()) {
                    ofLastRun
                            .computeIfAbsent(kept.replica(), any -> new TreeSet<>())
                            .add(results.sequenceNumber());
                }
            }
        } else if (observation instanceof Observation.Synced synced) {
            ofLastRun.remove(synced.replica());
        } else if (observation instanceof Observation.PowerLost lost) {
            ofEarlierRuns.addAll(ofLastRun.getOrDefault(lost.replica(), Set.of()));
        }
    }

    boolean mayBeLost(SequenceNumber at) {
        return ofEarlierRuns.contains(at) || ofLastRun.values().stream().anyMatch(positions -> positions.contains(at));
    }
}

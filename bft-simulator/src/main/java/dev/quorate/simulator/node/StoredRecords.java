package dev.quorate.simulator.node;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Counts the records that one state machine has stored and not discarded. */
final class StoredRecords {
    /** How many records are needed up to each position. */
    private final NavigableMap<SequenceNumber, Integer> counts = new TreeMap<>();

    void add(Effect.Persist record) {
        counts.merge(record.sequenceNumber(), 1, Integer::sum);
    }

    void discard(Effect.Discard discard) {
        counts.headMap(discard.stable(), false).clear();
    }

    int size() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }
}

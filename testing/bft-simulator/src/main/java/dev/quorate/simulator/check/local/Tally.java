package dev.quorate.simulator.check.local;

import dev.quorate.core.ReplicaId;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Counts the distinct replicas that have voted for each value. */
final class Tally<V> {
    private final Map<V, BitSet> voters = new LinkedHashMap<>(4);

    void add(V value, ReplicaId voter) {
        voters.computeIfAbsent(value, any -> new BitSet()).set(voter.value());
    }

    int count(V value) {
        BitSet those = voters.get(value);
        return those == null ? 0 : those.cardinality();
    }

    /** The values that have a vote, in the order of their first votes. */
    Set<V> values() {
        return voters.keySet();
    }
}

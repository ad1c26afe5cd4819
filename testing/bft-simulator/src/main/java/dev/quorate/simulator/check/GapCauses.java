package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.KeyRange;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Places;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Decides whether a watch's gap has one of the causes in docs/reference/watches.md. The limits are that page's, and not taken from the code. */
final class GapCauses {
    private static final long HISTORY_BYTES = 16 << 20;
    private static final long ANSWER_BYTES = 1088 << 10;
    private static final long BYTES_PER_CHANGE = 128;

    /** The last position that each correct replica has executed in its present process. */
    private final Map<ReplicaId, SequenceNumber> executed = new TreeMap<>();

    /** Each correct replica has to remember all changes after this position. */
    private final Map<ReplicaId, SequenceNumber> remembersAfter = new TreeMap<>();

    private final Set<ReplicaId> corrupted = new TreeSet<>();

    /** The keys that each batch of the replay has written, with repetitions. */
    private final NavigableMap<SequenceNumber, List<Bytes>> writes = new TreeMap<>();

    /** The replay does not see values that their own batch overwrites, so each write counts with its key's longest value. */
    private final Map<Bytes, Integer> longestValues = new TreeMap<>();

    private final NavigableSet<SequenceNumber> migrations = new TreeSet<>();

    void observe(Observation observation) {
        if (observation instanceof Observation.Began began) {
            remembersAfter.putIfAbsent(began.replica(), SequenceNumber.ZERO);
            if (!began.memory().first()) {
                // A restart may bring other rules, so watches get no replayed changes.
                Optional.ofNullable(executed.remove(began.replica())).ifPresent(last -> forgets(began.replica(), last));
            }
        } else if (observation instanceof Observation.Executed batch) {
            executed.put(batch.replica(), batch.sequenceNumber());
            if (batch.results().size() < batch.given().size()) {
                corrupted.add(batch.replica());
            }
        } else if (observation instanceof Observation.Applied applied) {
            onEffect(applied.replica(), applied.effect());
        }
    }

    /** An epoch begins with the state that the service has already. That excuses nothing. */
    private void onEffect(ReplicaId replica, Effect effect) {
        if (effect instanceof Effect.InstallState install
                && !install.sequenceNumber().equals(executed.get(replica))) {
            forgets(replica, install.sequenceNumber());
        } else if (effect instanceof Effect.Report report
                && report.notice() instanceof Notice.StateTransferFinished done) {
            forgets(replica, done.stable());
        }
    }

    private void forgets(ReplicaId replica, SequenceNumber upTo) {
        remembersAfter.merge(replica, upTo, (one, other) -> one.isAfter(other) ? one : other);
    }

    /**
     * Whether liars, restarts and state transfers can have left the client with fewer than {@code f+1} witnesses.
     *
     * @param heard the replicas that have told the client that they have reached the gap's position
     */
    boolean lacksWitnesses(ClusterConfig config, Set<ReplicaId> heard, SequenceNumber after) {
        Places places = new Places(config);
        List<ReplicaId> able = config.replicas().stream()
                .map(ClusterConfig.ReplicaInfo::id)
                .filter(id -> remembers(((Peer.OfReplica) places.of(id)).id(), after))
                .toList();
        // The client may give up on f replicas, but not on more.
        return able.size() <= 2 * config.f()
                && able.stream().filter(heard::contains).count() <= config.f();
    }

    private boolean remembers(ReplicaId machine, SequenceNumber after) {
        return remembersAfter.containsKey(machine)
                && !remembersAfter.get(machine).isAfter(after)
                && !corrupted.contains(machine);
    }

    void onReplayed(Effect.Execute batch, List<Bytes> written, Map<Bytes, Bytes> state) {
        writes.put(batch.sequenceNumber(), written);
        written.forEach(key ->
                longestValues.merge(key, state.getOrDefault(key, Bytes.EMPTY).length(), Math::max));
        batch.migration().ifPresent(version -> migrations.add(batch.sequenceNumber()));
    }

    /** Whether the replayed batches between two positions have a migration, or too many changes for the history or for an answer. */
    boolean exceedsHistory(KeyRange range, SequenceNumber after, SequenceNumber upTo) {
        Collection<List<Bytes>> batches =
                writes.subMap(after, false, upTo, true).values();
        return !migrations.subSet(after, false, upTo, true).isEmpty()
                || batches.stream()
                                .mapToLong(keys -> BYTES_PER_CHANGE + bytes(keys.stream()))
                                .sum()
                        > HISTORY_BYTES
                || batches.stream()
                        .anyMatch(keys -> bytes(keys.stream().distinct().filter(range::contains)) > ANSWER_BYTES);
    }

    private long bytes(Stream<Bytes> keys) {
        return keys.mapToLong(key -> BYTES_PER_CHANGE + key.length() + longestValues.get(key))
                .sum();
    }
}

package dev.quorate.simulator.check.local;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** What a view has to propose again. The checks use a {@link Beginning} for that in both protocols. */
final class Beginnings {
    private Beginnings() {}

    /** View 0 begins where the epoch does, and demands nothing. */
    static Beginning ofViewZero(ClusterConfig config) {
        return new Beginning(View.ZERO, config.epoch().begin(), List.of());
    }

    /**
     * The beginning that gives each position above {@code low} its best candidate, or else the null batch.
     *
     * @param candidates the best first
     */
    static Beginning of(View view, SequenceNumber low, List<Ballot> candidates, long newView) {
        NavigableMap<Long, Digest> best = new TreeMap<>();
        candidates.forEach(candidate -> best.putIfAbsent(candidate.at().value(), candidate.digest()));
        List<Digest> digests = new ArrayList<>();
        for (long at = low.value() + 1; !best.isEmpty() && at <= best.lastKey(); at++) {
            digests.add(best.getOrDefault(at, Batches.nullBatch().digest()));
        }
        return new Beginning(view, low, digests, newView);
    }

    /** The batch that has to be proposed again at a position; empty if there is none. */
    static Optional<Digest> demanded(Beginning beginning, SequenceNumber at) {
        long index = at.value() - beginning.low().value() - 1;
        return index >= 0 && index < beginning.digests().size()
                ? Optional.of(beginning.digests().get((int) index))
                : Optional.empty();
    }

    /** Whether the beginning demands another batch at the ballot's position. */
    static boolean contradicts(Beginning beginning, Ballot ballot) {
        return demanded(beginning, ballot.at())
                .filter(digest -> !digest.equals(ballot.digest()))
                .isPresent();
    }
}

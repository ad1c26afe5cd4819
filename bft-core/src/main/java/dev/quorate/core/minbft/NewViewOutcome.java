package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Computes the beginning that follows from a NEW-VIEW: rule 7 of docs/internals/minbft.md. By L8 of the correctness
 * argument, it preserves every committed batch.
 */
final class NewViewOutcome {
    private NewViewOutcome() {}

    /**
     * For each position above the checkpoint, picks the vote with the highest view, and then the lowest PREPARE
     * counter.
     */
    static Beginning of(MinNewView newView, long counter, Streams streams, MinBftParts rules) {
        SequenceNumber low = newView.low();
        NavigableMap<SequenceNumber, Vote> best = new TreeMap<>();
        for (ReplicaId replica : newView.left()) {
            for (Vote vote : streams.of(replica).votesAfter(low)) {
                if (vote.prepare().view().compareTo(newView.view()) < 0) {
                    best.merge(vote.prepare().sequenceNumber(), vote, (one, other) -> better(one, other, rules));
                }
            }
        }
        List<Digest> digests = new ArrayList<>();
        for (SequenceNumber at = low.next(); !best.isEmpty() && !at.isAfter(best.lastKey()); at = at.next()) {
            digests.add(
                    best.containsKey(at)
                            ? best.get(at).prepare().digest()
                            : Batches.nullBatch().digest());
        }
        return new Beginning(newView.view(), low, digests, counter);
    }

    private static Vote better(Vote one, Vote other, MinBftParts rules) {
        return rules.goesBefore(one.prepare(), one.counter(), other.prepare(), other.counter()) ? one : other;
    }
}

package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.smr.replica.ValuesCheck;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The proposals, votes and batches for one sequence number.
 *
 * <p>Bound: for each view since the last stable checkpoint one proposal with its batch, and {@code n} votes. Rule 8 of
 * docs/internals/minbft.md bounds the number of these views.
 */
final class Slot {
    /** The proposal and votes for this position in one view. */
    static final class InView {
        /** The primary's PREPARE; null until it was handled. */
        Verified<MinPrepare> proposal;
        /** For each backup that voted, the counter of the PREPARE that it voted for. The first vote stands. */
        final Map<ReplicaId, Long> votes = new TreeMap<>();
        /** Whether this replica has voted. */
        boolean voted;

        ValuesCheck.Judgement judgement = new ValuesCheck.Judgement();

        /** How many replicas have voted for the proposal, including the primary. */
        int count() {
            long counter = proposal.ui().place();
            int count = 1;
            for (long vote : votes.values()) {
                count += vote == counter ? 1 : 0;
            }
            return count;
        }
    }

    final SequenceNumber sequenceNumber;
    private final Map<View, InView> views = new TreeMap<>();
    private final Map<Digest, Batch> batches = new TreeMap<>();
    private long bytes;
    /** The digest of the committed batch; null until one is committed. */
    Digest decided;

    Slot(SequenceNumber sequenceNumber) {
        this.sequenceNumber = sequenceNumber;
    }

    InView in(View view) {
        return views.computeIfAbsent(view, v -> new InView());
    }

    /** Keeps the batch of a PREPARE that was handled. */
    void offer(Batch batch) {
        if (batches.putIfAbsent(batch.digest(), batch) == null) {
            bytes += batch.encoded().length();
        }
    }

    Optional<Batch> batch(Digest digest) {
        Batch nullBatch = Batches.nullBatch();
        return digest.equals(nullBatch.digest()) ? Optional.of(nullBatch) : Optional.ofNullable(batches.get(digest));
    }

    /** How many bytes the batches take up. */
    long bytes() {
        return bytes;
    }

    /** The batch that is committed here, if it is held. */
    Optional<Batch> committedBatch() {
        return decided == null ? Optional.empty() : batch(decided);
    }

    /** Whether this replica has voted for the proposal of a view. */
    boolean hasVotedIn(View view) {
        return views.containsKey(view) && in(view).voted;
    }

    /** Whether a quorum has voted for the proposal of a view. */
    boolean isCommittedIn(View view, int quorum) {
        return views.containsKey(view) && in(view).proposal != null && in(view).count() >= quorum;
    }

    /**
     * Whether a batch was proposed here in the view. A COMMIT proves its PREPARE, even to a replica that cannot read
     * the primary's stream.
     */
    boolean isProposedIn(View view) {
        return views.containsKey(view)
                && (in(view).proposal != null || !in(view).votes.isEmpty());
    }
}

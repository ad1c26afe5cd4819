package dev.quorate.core.pbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.execution.BatchFetches;
import dev.quorate.core.smr.replica.Retransmission;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The batches that the next primary collects before it begins its view. It uses a VIEW-CHANGE only when it holds every batch
 * that is prepared there, and fetches missing ones from the sender. A correct replica holds what it has prepared, so the
 * VIEW-CHANGEs of the correct ones are enough.
 *
 * <p>So a faulty replica cannot make a correct primary demand a batch that nobody has, and no replica needs to keep the batches
 * that it only voted for. A committed batch stays available: {@code f+1} correct replicas have prepared it.
 *
 * <p>Bound: one batch for each other replica and position of the window, until this replica enters or leaves the view.
 */
final class PreparedBatches {
    private final PbftState state;
    /** One for each sender, so that a batch that a faulty one withholds delays no other. */
    private final Map<ReplicaId, BatchFetches> fetches = new TreeMap<>();

    private final Map<Digest, Batch> fetched = new TreeMap<>();

    PreparedBatches(PbftState state) {
        this.state = state;
    }

    /** Fetches the missing batches of a VIEW-CHANGE. Returns whether none is missing. */
    boolean collect(ViewChange viewChange) {
        boolean isComplete = true;
        for (PreparedCertificate prepared : viewChange.prepared()) {
            SequenceNumber at = prepared.sequenceNumber();
            if (state.window.contains(at) && !isHeld(at, prepared.digest())) {
                from(viewChange.replica()).want(at, prepared.digest(), List.of(viewChange.replica()));
                isComplete = false;
            }
        }
        return isComplete;
    }

    private boolean isHeld(SequenceNumber at, Digest digest) {
        return digest.equals(Batches.nullBatch().digest())
                || state.batch(at, digest).isPresent()
                || fetched.containsKey(digest);
    }

    private BatchFetches from(ReplicaId sender) {
        return fetches.computeIfAbsent(
                sender,
                id -> new BatchFetches(
                        state.self, state.sealer, state.effects, Retransmission.idleTicks(state.parts.limits)));
    }

    /** A batch has come. Returns whether it was wanted here. */
    boolean onBatchBody(BatchBody body) {
        boolean isWanted = false;
        for (BatchFetches each : fetches.values()) {
            isWanted |= each.onBatchBody(body);
        }
        if (isWanted) {
            fetched.put(body.batch().digest(), body.batch());
        }
        return isWanted;
    }

    Optional<Batch> fetched(Digest digest) {
        return Optional.ofNullable(fetched.get(digest));
    }

    /** How many bytes the fetched batches take up. */
    long bytes() {
        return fetched.values().stream()
                .mapToLong(batch -> batch.encoded().length())
                .sum();
    }

    /** A status interval has passed. */
    void onTick() {
        fetches.values().forEach(BatchFetches::onTick);
    }

    /** This replica has entered or left the view for which it was collecting. */
    void clear() {
        fetches.clear();
        fetched.clear();
    }
}

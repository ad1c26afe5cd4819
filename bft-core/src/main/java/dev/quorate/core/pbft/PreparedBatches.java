package dev.quorate.core.pbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.policy.link.BatchId;
import dev.quorate.core.smr.policy.link.Fetches;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Digest;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The batches that the next primary collects before it begins its view. It uses a VIEW-CHANGE only when it holds every batch
 * that is prepared there, and fetches missing ones from the senders that name them. A correct replica holds what it has prepared, so the
 * VIEW-CHANGEs of the correct ones are enough.
 *
 * <p>So a faulty replica cannot make a correct primary demand a batch that nobody has, and no replica needs to keep the batches
 * that it only voted for. A committed batch stays available: {@code f+1} correct replicas have prepared it.
 *
 * <p>Bound: one batch for each other replica and position of the window, until this replica enters or leaves the view.
 */
final class PreparedBatches {
    private final PbftState state;
    private final Fetches<BatchId> fetches;

    /** The senders of the VIEW-CHANGEs that name each missing batch. */
    private final Map<BatchId, Set<ReplicaId>> holders = new TreeMap<>();

    private final Map<Digest, Batch> fetched = new TreeMap<>();

    private long waitedTicks;

    PreparedBatches(PbftState state, Sources sources) {
        this.state = state;
        this.fetches = BatchId.fetches(state.self, sources, state.sealer, state.effects);
    }

    /** Fetches the missing batches of a VIEW-CHANGE. Returns whether none is missing. */
    boolean collect(ViewChange viewChange) {
        boolean isComplete = true;
        boolean hasNews = false;
        for (PreparedCertificate prepared : viewChange.prepared()) {
            SequenceNumber at = prepared.sequenceNumber();
            if (state.window.contains(at) && !isHeld(at, prepared.digest())) {
                BatchId batch = new BatchId(at, prepared.digest());
                if (holders.computeIfAbsent(batch, first -> new TreeSet<>()).add(viewChange.replica())) {
                    fetches.want(batch, Fetches.UNKNOWN_SIZE, holders.get(batch));
                    hasNews = true;
                }
                isComplete = false;
            }
        }
        if (hasNews) {
            fetches.ask();
        }
        return isComplete;
    }

    private boolean isHeld(SequenceNumber at, Digest digest) {
        return digest.equals(Batches.nullBatch().digest())
                || state.batch(at, digest).isPresent()
                || fetched.containsKey(digest);
    }

    /** A batch has come. Returns whether it was wanted here. */
    boolean onBatchBody(BatchBody body) {
        fetches.onAnswer(
                body.replica(), BatchId.of(body), body.batch().encoded().length());
        boolean isWanted = fetches.remove(BatchId.of(body));
        if (isWanted) {
            fetched.put(body.batch().digest(), body.batch());
        }
        fetches.ask();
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

    /** A status interval has passed. Byzantine replicas could delay a batch one after another, so after a third of the timeout {@code f+1} holders are asked. */
    void onTick() {
        fetches.onTick();
        fetches.ask();
        if (!holders.isEmpty() && ++waitedTicks >= state.synchronizer.timeoutTicks() / 3) {
            fetches.wanted().forEach(batch -> fetches.askSeveral(batch, state.quorums.weak()));
        }
    }

    /** This replica has entered or left the view for which it was collecting. */
    void clear() {
        fetches.clear();
        holders.clear();
        waitedTicks = 0;
        fetched.clear();
    }
}

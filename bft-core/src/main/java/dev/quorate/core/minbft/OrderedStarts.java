package dev.quorate.core.minbft;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import java.util.Optional;

/**
 * Garbage collection (Veronese et al. 2013, section 4.4; rules 9 to 11 of docs/minbft.md). Once in a window the primary orders
 * CHECKPOINTs that say where the streams start. Replicas forget what lies before, and replace a primary that leaves them too much.
 */
final class OrderedStarts {
    /** The primary waits for better starts if these leave more windows of a replica's votes than this. */
    private static final int PRIMARY_WINDOWS = 4;
    /** The primary waits for better starts for at most this many status intervals. */
    private static final int MOST_TICKS = 5;
    /** A backup suspects the primary if more windows of votes are left than this. */
    private static final int BACKUP_WINDOWS = 8;

    private final ReplicaParts parts;
    private final MinCheckpoints checkpoints;
    private final StreamStarts replicated;
    private final Streams streams;
    private final OldCopy oldCopy;
    private final SequenceNumber begin;
    private int ticks;

    OrderedStarts(ReplicaParts parts, Streams streams, OldCopy oldCopy) {
        this.parts = parts;
        this.checkpoints = (MinCheckpoints) parts.checkpoints;
        this.replicated = (StreamStarts) parts.execution.protocolState();
        this.streams = streams;
        this.oldCopy = oldCopy;
        this.begin = parts.epochEnd.begin().sequenceNumber();
        checkpoints.set(streams::positionsAfter);
    }

    private boolean isReserved(SequenceNumber at) {
        return at.value() % parts.window.length() == 1;
    }

    // --- the primary

    /** The batch that orders the starts, if {@code at} is the position for it. */
    Optional<Batch> batchAt(SequenceNumber at) {
        return isDue(at)
                ? Optional.of(Batches.of(parts.sealer.seal(new Stable(parts.self, checkpoints.best(this::votesLeft)))))
                : Optional.empty();
    }

    /** Faulty replicas may name useless starts. Then the primary waits a while for the CHECKPOINTs of correct ones. */
    boolean mayPropose(SequenceNumber at) {
        if (!streams.areKnown()) {
            return false; // It may have proposed something else there before a restart.
        }
        boolean waits =
                isDue(at) && votesLeft(checkpoints.best(this::votesLeft)) > PRIMARY_WINDOWS * parts.window.length();
        if (!waits) {
            ticks = 0;
        }
        return !waits || ticks > MOST_TICKS;
    }

    private boolean isDue(SequenceNumber at) {
        return isReserved(at)
                && parts.window.low().isAfter(begin)
                && replicated.at(stableAndStored()).isPresent();
    }

    private long votesLeft(StableCertificate certificate) {
        return streams.votesFrom(replicated.with(certificate));
    }

    void onTick() {
        ticks++;
    }

    void onEntered() {
        ticks = 0;
    }

    // --- backups

    /**
     * Whether the primary orders starts where it should, and useful ones. In the first window of an epoch there are none. A replica
     * that is behind has not moved its starts yet, which is not the primary's fault.
     */
    boolean accepts(SequenceNumber at, Batch batch) {
        if (!isReserved(at) || !at.isAfter(begin.plus(parts.window.length()))) {
            return true;
        }
        int ofPrimary = streams.of(parts.primary()).sender.votes() - 1; // Without this proposal.
        boolean leavesTooMuch =
                Math.max(streams.own().sender.votes(), ofPrimary) > BACKUP_WINDOWS * parts.window.length();
        return batch.ofReplica().flatMap(StreamStarts::certificateIn).isPresent()
                && !(leavesTooMuch && parts.hasScheduledStable());
    }

    // --- all replicas

    /** Forgets what lies before the starts of the last state that is stable and in the store. */
    void forget() {
        SequenceNumber state = stableAndStored();
        boolean isThere =
                state.isAfter(SequenceNumber.ZERO) || parts.window.low().equals(SequenceNumber.ZERO);
        if (isThere && !parts.execution.isInstalling()) {
            replicated.at(state).ifPresent(starts -> {
                streams.startFrom(starts, starts.after().equals(begin));
                oldCopy.requireCertifiedBefore(
                        starts.positions().get(parts.self.value()).counter());
            });
        }
    }

    /** The last state that a restart finds, or the stable one if that is lower; 0 if there is none. */
    private SequenceNumber stableAndStored() {
        SequenceNumber stored = checkpoints.states().stored();
        return stored.isAfter(parts.window.low()) ? parts.window.low() : stored;
    }
}

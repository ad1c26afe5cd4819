package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Garbage collection (Veronese et al. 2013, section 4.4; rules 9 to 11 of docs/internals/minbft.md). Once per window,
 * the primary orders CHECKPOINTs that say where the streams start, and replicas discard all earlier messages. A replica
 * that holds CHECKPOINTs that would advance a start much further asks to have them ordered, and the backups time the
 * wait as they do for a request.
 *
 * <p>Bound: one pending certificate per replica. The primary orders at most one per replica and status interval.
 */
final class OrderedStarts {
    /** A certificate is overdue if it would advance a start by more than this many windows. */
    private static final int OVERDUE_WINDOWS = 4;

    private final ReplicaParts parts;
    private final MinCheckpoints checkpoints;
    private final StreamStarts replicated;
    private final Streams streams;
    private final OldCopy oldCopy;
    private final SequenceNumber begin;

    /** The certificates that replicas want ordered, oldest first. They are dropped only at a tick. */
    private final Map<ReplicaId, StableCertificate> wanted = new LinkedHashMap<>();
    /** The certificate that this replica has broadcast and is timing in this view; null if there is none. */
    private StableCertificate awaited;
    /** The number of ticks in which other batches were ordered while {@link #awaited} was pending. */
    private long ticks;

    private final BackOff repeating;
    private SequenceNumber scheduledBefore = SequenceNumber.ZERO;

    /** The position of this replica's last STARTS proposal in this view. */
    private SequenceNumber proposedAt = SequenceNumber.ZERO;
    /** The stable checkpoint when this replica last proposed its own certificate. */
    private SequenceNumber ownAt = SequenceNumber.ZERO;
    /** The stable checkpoint at which the costly search for a certificate last found none; null to search again. */
    private SequenceNumber nothingAt;

    OrderedStarts(ReplicaParts parts, Streams streams, OldCopy oldCopy) {
        this.parts = parts;
        this.checkpoints = (MinCheckpoints) parts.checkpoints;
        this.replicated = (StreamStarts) parts.execution.protocolState();
        this.streams = streams;
        this.oldCopy = oldCopy;
        this.begin = parts.epochEnd.begin().sequenceNumber();
        this.repeating = new BackOff(BackOff.idleTicks(parts.limits));
        checkpoints.connect(streams::positionsAfter);
    }

    /** Depends only on replicated state, so the primary orders any certificate that a correct backup is waiting for. */
    private boolean isOverdue(StableCertificate certificate) {
        return replicated.gain(certificate) > OVERDUE_WINDOWS * parts.window.length();
    }

    /** This replica's certificate that moves a start furthest; empty if none moves any. */
    private Optional<StableCertificate> best() {
        return Optional.of(checkpoints.best(replicated::gain)).filter(best -> replicated.gain(best) > 0);
    }

    /** A replica asks to have starts ordered. */
    void onStarts(MinStarts starts) {
        if (wanted.putIfAbsent(starts.replica(), starts.certificate()) == null) {
            nothingAt = null;
        }
    }

    void onEntered() {
        awaited = null;
        proposedAt = SequenceNumber.ZERO;
    }

    // --- the primary

    /**
     * The STARTS batch to propose at {@code at}, if any. The previous one must execute first, because it may make
     * another unnecessary.
     */
    Optional<Batch> batchAt(SequenceNumber at) {
        SequenceNumber stable = parts.window.low();
        if (stable.equals(nothingAt) || proposedAt.isAfter(parts.execution.scheduled())) {
            return Optional.empty();
        }
        Optional<StableCertificate> next =
                wanted.values().stream().filter(this::isOverdue).findFirst();
        if (next.isEmpty() && !ownAt.plus(parts.window.length()).isAfter(stable)) {
            next = best();
            ownAt = next.isPresent() ? stable : ownAt;
        }
        if (next.isEmpty()) {
            nothingAt = stable;
            return Optional.empty();
        }
        proposedAt = at;
        return Optional.of(Batches.of(seal(next.get())));
    }

    private Verified<MinStarts> seal(StableCertificate certificate) {
        return parts.sealer.seal(new MinStarts(parts.self, certificate));
    }

    // --- backups

    /** A status interval has passed. A replica that is behind has not moved its starts yet, so it asks for nothing. */
    void onTick() {
        boolean hasMoved = parts.execution.scheduled().isAfter(scheduledBefore);
        scheduledBefore = parts.execution.scheduled();
        nothingAt = null;
        wanted.values().removeIf(certificate -> !isOverdue(certificate));
        if (parts.mode.permits(Mode.Permission.BLAME)) {
            best().filter(this::isOverdue).ifPresent(own -> wanted.putIfAbsent(parts.self, own));
            if (!wanted.isEmpty() && !parts.isPrimary() && parts.synchronizer.isActive()) {
                await(wanted.values().iterator().next(), hasMoved);
            }
        }
    }

    /**
     * Broadcasts a certificate in this replica's own name, because a faulty replica may have hidden it from the
     * primary. Streams grow only while batches are ordered, so only that time counts, and an idle cluster does not
     * retransmit. A backup that wants a view change does keep retransmitting, because its complaint ends only when the
     * starts advance.
     */
    private void await(StableCertificate oldest, boolean hasMoved) {
        boolean isNew = !oldest.equals(awaited);
        awaited = oldest;
        if (isNew) {
            ticks = 0;
        } else if (hasMoved) {
            ticks++;
        }
        if ((isNew || hasMoved || parts.synchronizer.suspectsAlone()) && repeating.isDue(isNew)) {
            parts.effects.add(new Effect.Broadcast(seal(oldest)));
        }
        parts.monitor.onWaited(ticks, "the starts of the streams");
    }

    // --- all replicas

    /**
     * Learns the certificate in a proposed STARTS. Executing it discards messages, so their positions must be stable
     * first.
     */
    void onProposed(Batch batch) {
        batch.ofReplica().flatMap(replicated::certificateIn).ifPresent(checkpoints::learn);
    }

    /** Discards the messages before the starts of the latest state that is both stable and stored. */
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

    /** The position of the last stored state, or the stable checkpoint if that is lower; 0 if there is none. */
    private SequenceNumber stableAndStored() {
        SequenceNumber stored = checkpoints.stored();
        return stored.isAfter(parts.window.low()) ? parts.window.low() : stored;
    }
}

package dev.quorate.core.minbft;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.BackOff;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.smr.replica.Retransmission;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Garbage collection (Veronese et al. 2013, section 4.4; rules 9 to 11 of docs/internals/minbft.md). Once in a window the primary orders
 * CHECKPOINTs that say where the streams start, and replicas forget what lies before. A replica that knows much better CHECKPOINTs
 * asks to have them ordered, and all replicas time that like a request.
 *
 * <p>Bound: one certificate of each replica waits. The primary orders at most one for each replica in a status interval.
 */
final class OrderedStarts {
    /** A certificate is overdue if it moves a start by more than so many windows. */
    private static final int OVERDUE_WINDOWS = 4;

    private final ReplicaParts parts;
    private final MinCheckpoints checkpoints;
    private final StreamStarts replicated;
    private final Streams streams;
    private final OldCopy oldCopy;
    private final SequenceNumber begin;

    /** The certificates that replicas want ordered, oldest first. They are dropped only at a tick. */
    private final Map<ReplicaId, StableCertificate> wanted = new LinkedHashMap<>();
    /** The one that this replica has sent and is timing in this view; null if there is none. */
    private StableCertificate awaited;
    /** For how many ticks the primary has ordered other things meanwhile. */
    private long ticks;

    private final BackOff repeating;
    private SequenceNumber scheduledBefore = SequenceNumber.ZERO;

    /** Where this replica proposed starts last in this view. */
    private SequenceNumber proposedAt = SequenceNumber.ZERO;
    /** The stable checkpoint when it last proposed its own certificate. */
    private SequenceNumber ownAt = SequenceNumber.ZERO;
    /** The stable checkpoint when it last found nothing to propose; null if it has to look again. Looking takes time. */
    private SequenceNumber nothingAt;

    OrderedStarts(ReplicaParts parts, Streams streams, OldCopy oldCopy) {
        this.parts = parts;
        this.checkpoints = (MinCheckpoints) parts.checkpoints;
        this.replicated = (StreamStarts) parts.execution.protocolState();
        this.streams = streams;
        this.oldCopy = oldCopy;
        this.begin = parts.epochEnd.begin().sequenceNumber();
        this.repeating = new BackOff(Retransmission.idleTicks(parts.limits));
        checkpoints.set(streams::positionsAfter);
    }

    /** Replicas with the same state decide alike. So the primary orders whatever a correct backup waits for. */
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

    /** The starts to propose at {@code at}, if any. The last ones have to execute first: they may leave nothing to do. */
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
     * Sends a certificate in this replica's own name, because a faulty replica may have hidden it from the primary. Streams grow
     * only while batches are ordered, so other time does not count, and an idle cluster repeats nothing. But a backup that
     * asks for another view goes on repeating: its complaint ends only when the starts move.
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
        parts.judge.onWaited(ticks, "the starts of the streams");
    }

    // --- all replicas

    /** A replica that executes starts forgets messages. So nothing that they concern may still be open. */
    void onProposed(Batch batch) {
        batch.ofReplica().flatMap(replicated::certificateIn).ifPresent(checkpoints::learn);
    }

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

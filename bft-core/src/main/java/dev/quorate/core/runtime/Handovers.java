package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Renewal;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * How the last epochs ended: for replicas and clients that are still in one of them. Immutable.
 *
 * <p>Keeps, for each of {@value #KEPT} configurations, the newest {@link Renewal} and the change that ended it. A
 * member that has missed more changes needs a current cluster configuration.
 */
public final class Handovers {
    /** No epoch has ended yet, as far as is known. */
    public static final Handovers NONE = new Handovers(new TreeMap<>(), new TreeMap<>());

    static final int KEPT = 16;

    /**
     * An epoch that is over.
     *
     * @param epoch its {@link Epoch#code}
     * @param frame its HANDOVER
     */
    public record Ended(long epoch, Bytes frame) {}

    /** By the number of the configuration. */
    private final NavigableMap<Integer, Ended> renewals;

    private final NavigableMap<Integer, Ended> changes;

    private Handovers(NavigableMap<Integer, Ended> renewals, NavigableMap<Integer, Ended> changes) {
        this.renewals = renewals;
        this.changes = changes;
    }

    /** A copy with one more handover, which this replica knows to be valid. */
    public Handovers with(Verified<Handover> handover) {
        long epoch = handover.envelope().membershipEpoch();
        return with(epoch, handover.frame(), isRenewal(handover.message()));
    }

    /** A copy with one more handover that a store has kept. */
    Handovers with(Bytes frame, boolean isRenewal) {
        return Envelope.unverified(frame)
                .map(envelope -> with(envelope.membershipEpoch(), frame, isRenewal))
                .orElse(this);
    }

    private Handovers with(long epoch, Bytes frame, boolean isRenewal) {
        NavigableMap<Integer, Ended> all = new TreeMap<>(isRenewal ? renewals : changes);
        all.merge(
                (int) epoch,
                new Ended(epoch, frame),
                (one, other) -> Epoch.isBefore(one.epoch, other.epoch) ? other : one);
        while (all.size() > KEPT) {
            all.pollFirstEntry();
        }
        return isRenewal ? new Handovers(all, changes) : new Handovers(renewals, all);
    }

    static boolean isRenewal(Handover handover) {
        return Renewal.decode(handover.configuration()).isPresent();
    }

    /**
     * The reply to a frame from an epoch that is over: that epoch's HANDOVER. A HANDOVER gets no reply, because its
     * sender already knows, and two replicas must not keep answering each other.
     *
     * @param frame of a member; valid or not
     */
    public Optional<Bytes> answerTo(Bytes frame) {
        return endOf(frame).map(Ended::frame);
    }

    /** The epoch of a frame, if it is over and its sender does not know that. As above. */
    public Optional<Ended> endOf(Bytes frame) {
        return renewals.isEmpty() && changes.isEmpty()
                ? Optional.empty()
                : Envelope.unverified(frame)
                        .filter(envelope -> envelope.type() != MessageType.HANDOVER)
                        .flatMap(envelope -> after(envelope.membershipEpoch()));
    }

    /** The next step for a member that is still in {@code epoch}; empty for the epoch in effect. */
    public Optional<Ended> after(long epoch) {
        Ended renewal = renewals.get((int) epoch);
        return renewal != null && !Epoch.isBefore(renewal.epoch, epoch)
                ? Optional.of(renewal)
                : Optional.ofNullable(changes.get((int) epoch));
    }

    /**
     * The frames that lead to {@code current} without a gap, by the number of their configuration. A renewal precedes the change that
     * follows it. A replica that has started with a newer file lacks some, and those before them lead nowhere.
     */
    NavigableMap<Long, List<Bytes>> leadingTo(Epoch current) {
        NavigableMap<Long, List<Bytes>> frames = new TreeMap<>();
        Optional<Ended> step = before(current.code());
        while (step.isPresent()) {
            long ended = step.get().epoch();
            frames.computeIfAbsent(Epoch.numberOf(ended), number -> new ArrayList<>())
                    .add(0, step.get().frame());
            // A renewal stands for all earlier ones of its configuration.
            step = before(step.get().equals(renewals.get((int) ended)) ? Epoch.numberOf(ended) : ended);
        }
        return frames;
    }

    /** Passes on each change for the history. */
    void keepIn(ReplicaFiles files) throws IOException {
        for (Ended ended : changes.values()) {
            EpochEndVote.Ballot ballot = EpochEndVote.allIn(ended.frame());
            KeyChange change = new KeyChange((int) ended.epoch() + 1, ballot.configuration(), ballot.votes());
            files.keepHandover(change.epoch(), change.configuration(), change.toFile());
        }
    }

    /** Whether it has the change that led to the configuration of this epoch. */
    boolean hasChangeTo(Epoch epoch) {
        return before(epoch.number()).isPresent();
    }

    /** The handover with which the epoch of this code began. */
    private Optional<Ended> before(long epoch) {
        int number = (int) epoch;
        return epoch == number
                ? Optional.ofNullable(changes.get(number - 1))
                : Optional.ofNullable(renewals.get(number))
                        .filter(renewal -> Epoch.renewalsOf(renewal.epoch()) + 1 == Epoch.renewalsOf(epoch));
    }

    /** The configuration in effect after an epoch that ended with {@code handover}. */
    public static ClusterConfig next(ClusterConfig ended, Handover handover) {
        return ended.followedBy(
                handover.configuration(),
                handover.certificate().sequenceNumber(),
                handover.certificate().root());
    }
}

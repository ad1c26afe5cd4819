package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Epoch;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.proof.HandoverFrames;
import dev.quorate.core.proof.KeyChange;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.EpochEndVote;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The handovers of recent epochs, kept for replicas and clients that are still in one of them. Immutable.
 *
 * <p>For each of {@value #KEPT} configurations, holds the latest rejoin epoch ({@link Renewal}) and the reconfiguration
 * that replaced the configuration. A member that has missed more reconfigurations needs a current cluster
 * configuration.
 */
public final class Handovers {
    /** The empty instance, for when no epoch is known to have ended. */
    public static final Handovers NONE = new Handovers(new TreeMap<>(), new TreeMap<>());

    public static final int KEPT = 16;

    /**
     * An epoch that is over.
     *
     * @param epoch its {@link Epoch#code}
     * @param frame its HANDOVER
     * @param isCopied whether it comes from the history, and so perhaps from another party
     */
    public record Ended(long epoch, Bytes frame, boolean isCopied) {}

    /** Keyed by configuration number. */
    private final NavigableMap<Integer, Ended> renewals;

    private final NavigableMap<Integer, Ended> changes;

    private Handovers(NavigableMap<Integer, Ended> renewals, NavigableMap<Integer, Ended> changes) {
        this.renewals = renewals;
        this.changes = changes;
    }

    /** Returns a copy with one more handover, which this replica knows to be valid. */
    public Handovers with(Verified<Handover> handover) {
        long epoch = handover.envelope().membershipEpoch();
        return with(new Ended(epoch, handover.frame(), false), isRenewal(handover.message()));
    }

    /** Returns a copy with one more handover, read from a store. */
    Handovers with(Bytes frame, boolean isRenewal) {
        return with(frame, isRenewal, false);
    }

    private Handovers with(Bytes frame, boolean isRenewal, boolean isCopied) {
        return Envelope.unverified(frame)
                .map(envelope -> with(new Ended(envelope.membershipEpoch(), frame, isCopied), isRenewal))
                .orElse(this);
    }

    private Handovers with(Ended ended, boolean isRenewal) {
        NavigableMap<Integer, Ended> all = new TreeMap<>(isRenewal ? renewals : changes);
        all.merge((int) ended.epoch, ended, (one, other) -> Epoch.isBefore(one.epoch, other.epoch) ? other : one);
        while (all.size() > KEPT) {
            all.pollFirstEntry();
        }
        return isRenewal ? new Handovers(all, changes) : new Handovers(renewals, all);
    }

    static boolean isRenewal(Handover handover) {
        return Renewal.decode(handover.configuration()).isPresent();
    }

    /**
     * Returns the ended epoch of a frame, whose HANDOVER is the reply to it. A HANDOVER gets no reply, because
     * its sender already knows that the epoch has ended, and two replicas must not keep answering each other.
     *
     * @param frame a frame from a member, which need not be valid
     */
    public Optional<Ended> endOf(Bytes frame) {
        return renewals.isEmpty() && changes.isEmpty()
                ? Optional.empty()
                : Envelope.unverified(frame)
                        .filter(envelope -> envelope.type() != MessageType.HANDOVER)
                        .flatMap(envelope -> after(envelope.membershipEpoch()));
    }

    /** Returns the next handover for a member that is still in {@code epoch}, or empty for the epoch in effect. */
    public Optional<Ended> after(long epoch) {
        Ended renewal = renewals.get((int) epoch);
        return renewal != null && !Epoch.isBefore(renewal.epoch, epoch)
                ? Optional.of(renewal)
                : Optional.ofNullable(changes.get((int) epoch));
    }

    /**
     * Returns the unbroken chain of frames that leads to {@code current}, keyed by configuration number. Within a
     * configuration, the rejoin epoch precedes the reconfiguration. A replica that was started with a newer file lacks
     * some handovers, and those before the gap are omitted.
     */
    NavigableMap<Long, List<Bytes>> leadingTo(Epoch current) {
        NavigableMap<Long, List<Bytes>> frames = new TreeMap<>();
        Optional<Ended> step = before(current.code());
        while (step.isPresent()) {
            long ended = step.get().epoch();
            frames.computeIfAbsent(Epoch.numberOf(ended), number -> new ArrayList<>())
                    .add(0, step.get().frame());
            // A rejoin epoch supersedes all earlier ones of its configuration.
            step = before(step.get().equals(renewals.get((int) ended)) ? Epoch.numberOf(ended) : ended);
        }
        return frames;
    }

    /** Writes the handover of each reconfiguration to the history. A copied one must not become a trusted configuration. */
    void keepIn(ReplicaFiles files) throws IOException {
        for (Ended ended : changes.values()) {
            if (ended.isCopied) {
                continue;
            }
            EpochEndVote.Ballot ballot = EpochEndVote.allIn(ended.frame());
            KeyChange change = new KeyChange((int) ended.epoch() + 1, ballot.configuration(), ballot.votes());
            files.keepHandover(change.epoch(), change.configuration(), change.toFile());
            List<Bytes> frames = Stream.concat(
                            before(ended.epoch()).filter(renewals::containsValue).stream(), Stream.of(ended))
                    .map(Ended::frame)
                    .toList();
            files.keepFrames(change.epoch(), HandoverFrames.toFile(frames));
        }
    }

    /** Returns a copy with the handovers of the history that a store lacks, because it was lost after them. */
    Handovers completedFrom(ReplicaFiles files, ClusterConfig current) {
        Handovers all = this;
        for (long epoch = Math.max(1, current.epoch().number() - KEPT + 1);
                epoch <= current.epoch().number();
                epoch++) {
            List<Bytes> frames =
                    changes.containsKey((int) epoch - 1) ? List.of() : verifiedFrames(files, epoch, current);
            for (int i = 0; i < frames.size(); i++) {
                all = all.with(frames.get(i), i < frames.size() - 1, true);
            }
        }
        return all;
    }

    private static List<Bytes> verifiedFrames(ReplicaFiles files, long epoch, ClusterConfig current) {
        return files.frames(epoch)
                .flatMap(file -> trusted(files, epoch - 1, current)
                        .flatMap(before -> trusted(files, epoch, current)
                                .map(after -> HandoverFrames.fromFile(file, before, after))))
                .orElse(List.of());
    }

    private static Optional<ClusterConfig> trusted(ReplicaFiles files, long epoch, ClusterConfig current) {
        try {
            return epoch == current.epoch().number()
                    ? Optional.of(current)
                    : files.configuration(epoch)
                            .map(yaml -> ClusterConfig.parse(new String(yaml.unsafeArray(), StandardCharsets.UTF_8)))
                            .filter(kept -> kept.clusterId().equals(current.clusterId()));
        } catch (ConfigException e) {
            return Optional.empty(); // A damaged copy must not keep the replica from starting.
        }
    }

    /** Returns whether this holds the handover of the reconfiguration that led to the given epoch's configuration. */
    boolean hasChangeTo(Epoch epoch) {
        return before(epoch.number()).isPresent();
    }

    /** Returns the handover with which the epoch of this code began. */
    private Optional<Ended> before(long epoch) {
        int number = (int) epoch;
        return epoch == number
                ? Optional.ofNullable(changes.get(number - 1))
                : Optional.ofNullable(renewals.get(number))
                        .filter(renewal -> Epoch.renewalsOf(renewal.epoch()) + 1 == Epoch.renewalsOf(epoch));
    }

    /** Returns the configuration in effect after an epoch that ended with {@code handover}. */
    public static ClusterConfig next(ClusterConfig ended, Handover handover) {
        return ended.followedBy(
                handover.configuration(),
                handover.certificate().sequenceNumber(),
                handover.certificate().root());
    }
}

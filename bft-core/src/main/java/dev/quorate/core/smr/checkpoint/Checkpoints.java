package dev.quorate.core.smr.checkpoint;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.policy.timeout.StallAlarm;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Checkpoints and their certificates (Castro and Liskov 1999, section 4.3). A checkpoint is stable when a certificate
 * quorum vouches for the same root; it then moves the window at once, whether or not this replica is there yet.
 *
 * <p>Bounds: see {@link Votes} for the CHECKPOINTs, and {@link HeldStates} for the states.
 * Not final: tests substitute versions that do not compare roots, to check that the fault is detected.
 */
public class Checkpoints {
    /**
     * The CHECKPOINTs of one replica: all that are of use up to the end of the window, and the highest ones beyond it. Anybody may
     * pass on a signed message, so which ones stay must not depend on the order in which they arrive.
     */
    private static final class Votes {
        private final NavigableMap<SequenceNumber, Verified<Checkpoint>> at = new TreeMap<>();

        /** Returns the earlier vote for this sequence number, which is kept; null if there is none. */
        private Verified<Checkpoint> add(Verified<Checkpoint> vote, Window window) {
            Verified<Checkpoint> first = at.putIfAbsent(vote.message().sequenceNumber(), vote);
            NavigableMap<SequenceNumber, Verified<Checkpoint>> beyond = at.tailMap(window.high(), false);
            if (beyond.size() > window.checkpoints() + 1) {
                beyond.pollFirstEntry();
            }
            return first;
        }
    }

    private final ReplicaId self;
    private final int quorum;
    private final Sealer sealer;
    private final Window window;
    private final Effects effects;
    private final Supplier<Mode> mode;

    private final Map<ReplicaId, Votes> votes = new TreeMap<>();
    private final HeldStates states;

    private final EpochEnd end;
    private StableCertificate certificate;
    /** The checkpoints whose snapshots are being taken. */
    private final Set<SequenceNumber> requested = new TreeSet<>();

    /** Until the service has the right state. */
    private boolean diverged;
    /** The last checkpoint that this replica may have vouched for wrongly, because it had diverged. */
    private SequenceNumber wrongUpTo = SequenceNumber.ZERO;

    private final StallAlarm alarm = new StallAlarm();

    /** Checkpoints that are stable when {@code quorum} replicas vouch for them. */
    public Checkpoints(
            ReplicaId self,
            int quorum,
            Sealer sealer,
            Window window,
            EpochEnd end,
            Effects effects,
            Supplier<Mode> mode) {
        this.end = end;
        this.certificate = end.begin();
        this.self = self;
        this.quorum = quorum;
        this.sealer = sealer;
        this.window = window;
        this.effects = effects;
        this.mode = mode;
        this.states = new HeldStates(window);
    }

    /** The last state of this replica that a restart finds; 0 if there is none. */
    public SequenceNumber stored() {
        return states.stored();
    }

    /** The states that this replica holds. */
    public HeldStates states() {
        return states;
    }

    /** What proves the last stable checkpoint to anybody. */
    public StableCertificate certificate() {
        return certificate;
    }

    /** Whether a position of this epoch lies below the stable checkpoint. */
    boolean hasPassed(SequenceNumber at) {
        return window.low().isAfter(at) && !end.begin().sequenceNumber().isAfter(at);
    }

    /** This replica's votes that are useful to a peer whose last stable checkpoint is {@code stable}. */
    public Collection<Verified<Checkpoint>> ownVotes(SequenceNumber stable) {
        Votes own = votes.get(self);
        return own == null
                ? List.of()
                : Collections.unmodifiableCollection(
                        own.at.tailMap(lowest(stable), true).values());
    }

    /**
     * The lowest sequence number at which a vote is useful to a replica whose last stable checkpoint is {@code stable}.
     */
    protected SequenceNumber lowest(SequenceNumber stable) {
        return stable.next();
    }

    private boolean isOfUse(SequenceNumber at) {
        return at.compareTo(lowest(window.low())) >= 0;
    }

    /** This replica's map is damaged. It is repaired like a state that has diverged. */
    void onDamaged(String reason) {
        if (!diverged) {
            diverged = true;
            effects.report(new Notice.StateDamaged(reason));
        }
    }

    /** Whether this replica's state is damaged, or differs from one that a quorum vouches for. */
    public boolean hasDiverged() {
        return diverged;
    }

    /** A status interval has passed. */
    public void onTick() {
        states.onTick();
        Votes own = votes.get(self);
        if (alarm.onTick(window.low(), own != null && own.at.containsKey(window.high()))) {
            reportStall(own.at.higherEntry(window.low()).getValue().message());
        }
    }

    private void reportStall(Checkpoint own) {
        Set<ReplicaId> agreeing = new TreeSet<>();
        Set<ReplicaId> differing = new TreeSet<>();
        votes.forEach((replica, of) -> {
            Verified<Checkpoint> vote = of.at.get(own.sequenceNumber());
            if (vote != null) {
                (agree(own, vote.message()) ? agreeing : differing).add(replica);
            }
        });
        effects.report(new Notice.CheckpointsStall(own.sequenceNumber(), agreeing, differing));
    }

    /**
     * Whether the state at a checkpoint is to be written. A replica that catches up need not stop for those below the
     * stable one: nobody needs its vote on them.
     */
    public boolean isDue(SequenceNumber at) {
        return at.compareTo(window.low()) >= 0;
    }

    /** Whether a state is being written. */
    protected boolean isWriting() {
        return !requested.isEmpty();
    }

    /** Whether the service has to wait with a snapshot until the one before is written. It executes and predicts nothing meanwhile. */
    public boolean holdsUpService() {
        return requested.size() > 1;
    }

    /** The service has just executed the last batch of an interval: requests a snapshot. */
    public void begin(SequenceNumber at, Bookkeeping bookkeeping) {
        requested.add(at);
        effects.add(new Effect.TakeSnapshot(at, bookkeeping));
    }

    /** The state is written: broadcasts the CHECKPOINT. */
    public void complete(Event.SnapshotTaken event) {
        SequenceNumber at = event.sequenceNumber();
        if (!requested.remove(at)) {
            effects.add(new Effect.Halt("a snapshot of " + at + " that was not asked for"));
            return;
        }
        if (diverged) {
            return; // The snapshot is of the wrong state.
        }
        states.add(at, event.image());
        Digest root = event.image().root(at);
        if (at.equals(window.low())) {
            compare(root);
        }
        if (!contradictsItself(at, root) && mayVouch()) {
            vouch(at, root);
        }
    }

    private boolean mayVouch() {
        return mode.get().permits(Mode.Permission.VOTE);
    }

    /** Broadcasts the CHECKPOINT. */
    private void vouch(SequenceNumber at, Digest root) {
        Verified<Checkpoint> own = sealer.seal(word(at, root));
        effects.add(new Effect.Persist(at, own.frame()));
        effects.add(new Effect.Broadcast(own));
        if (isOfUse(at)) {
            add(own);
        }
    }

    /**
     * Whether this replica has vouched for another root at this position. If it did so before a restart, its service is
     * not deterministic. If it did so before a repair, it does not vote here again. Once the position is stable, that
     * vote is discarded, and a second one with the right root may follow. A replica that had diverged counts as faulty.
     */
    private boolean contradictsItself(SequenceNumber at, Digest root) {
        Votes own = votes.get(self);
        Verified<Checkpoint> before = own == null ? null : own.at.get(at);
        if (before == null || before.message().root().equals(root)) {
            return false;
        }
        if (at.isAfter(wrongUpTo)) {
            diverged = true;
            effects.report(new Notice.Diverged(at, root, before.message().root()));
        }
        return true;
    }

    /** Recovers one or more states after a restart. The replica may have crashed before it vouched for them. */
    void recover(NavigableMap<SequenceNumber, StateImage> earlier) {
        states.recover(earlier);
        states.rootAt(window.low()).ifPresent(this::compare); // It may have crashed before the repair.
        if (!mayVouch()) {
            return;
        }
        Votes own = votes.getOrDefault(self, new Votes());
        states.aboveStable().forEach((at, image) -> {
            if (!own.at.containsKey(at)) {
                vouch(at, image.root(at));
            }
        });
    }

    /** This replica takes over a state that {@code proof} vouches for: whatever it had before is forgotten. */
    void adopt(StableCertificate proof, StateImage image) {
        Votes own = votes.get(self);
        if (diverged && own != null && !own.at.isEmpty()) {
            wrongUpTo = own.at.lastKey();
        }
        states.replaceAll(proof.sequenceNumber(), image);
    }

    /** The service has the state that was taken over. Returns whether this replica had diverged until then. */
    boolean adopted() {
        requested.clear(); // A damaged map has left snapshots unanswered.
        boolean repaired = diverged;
        diverged = false;
        return repaired;
    }

    /** This replica's CHECKPOINT, which names the next configuration if the epoch ends here. */
    private Checkpoint word(SequenceNumber at, Digest root) {
        Checkpoint own = own(self, at, root);
        return end.nextAt(at).map(own::endingWith).orElse(own);
    }

    /** This replica's CHECKPOINT for its own state; protocols may add to it. */
    protected Checkpoint own(ReplicaId replica, SequenceNumber at, Digest root) {
        return new Checkpoint(replica, at, root);
    }

    /** Counts a vote. */
    public void add(Verified<Checkpoint> vote) {
        Checkpoint checkpoint = vote.message();
        SequenceNumber at = checkpoint.sequenceNumber();
        if (at.equals(window.low()) && at.isAfter(SequenceNumber.ZERO)) {
            nameIfWrong(checkpoint);
        }
        if (!window.isCheckpoint(at) || !isOfUse(at)) {
            effects.reject(RejectionReason.OUT_OF_WINDOW, vote);
            return;
        }
        Votes own = votes.computeIfAbsent(checkpoint.replica(), replica -> new Votes());
        Verified<Checkpoint> first = own.add(vote, window);
        if (first != null) {
            refuseSecond(first, vote);
            return;
        }
        List<Verified<Checkpoint>> matching = votes.values().stream()
                .map(of -> of.at.get(at))
                .filter(other -> other != null && agree(other.message(), checkpoint))
                .toList();
        if (matching.size() >= quorum) {
            learn(new StableCertificate(
                    matching.stream().limit(quorum).map(Verified::signed).toList()));
        }
    }

    /** The certificates of the last stable checkpoints, each with all matching votes received so far. */
    protected List<StableCertificate> proofs() {
        List<StableCertificate> all = new ArrayList<>(List.of(certificate));
        Votes own = votes.getOrDefault(self, new Votes());
        for (Verified<Checkpoint> vote :
                own.at.headMap(window.low(), true).descendingMap().values()) {
            List<Signed<Checkpoint>> same = votes.values().stream()
                    .map(of -> of.at.get(vote.message().sequenceNumber()))
                    .filter(other -> other != null && other.message().vouchesForSame(vote.message()))
                    .map(Verified::signed)
                    .toList();
            if (same.size() >= quorum) {
                all.add(new StableCertificate(same));
            }
        }
        return all;
    }

    /** Whether two votes for one sequence number vouch for the same state. */
    protected boolean agree(Checkpoint one, Checkpoint other) {
        return one.vouchesForSame(other);
    }

    /** Accepts a certificate that came in one piece. */
    public void learn(StableCertificate proof) {
        if (proof.sequenceNumber().isAfter(window.low())) {
            stabilise(proof);
        }
    }

    /** A peer has sent a certificate. */
    public void onStable(Verified<Stable> received) {
        StableCertificate proof = received.message().certificate();
        if (proof.sequenceNumber().isAfter(window.low())) {
            stabilise(proof);
        } else {
            effects.reject(RejectionReason.DUPLICATE, received);
        }
    }

    private void refuseSecond(Verified<Checkpoint> first, Verified<Checkpoint> second) {
        if (first.message().root().equals(second.message().root())) {
            effects.reject(RejectionReason.DUPLICATE, second);
        } else {
            effects.reject(RejectionReason.CONFLICTING, second);
            effects.report(new Notice.Equivocation(first.message().replica(), first.signed(), second.signed()));
        }
    }

    private void stabilise(StableCertificate proof) {
        SequenceNumber stable = proof.sequenceNumber();
        window.moveTo(stable);
        certificate = proof;
        effects.report(new Notice.CheckpointStable(stable, proof.root()));
        Verified<Checkpoint> own = votes.getOrDefault(self, new Votes()).at.get(stable);
        if (own != null && stable.isAfter(wrongUpTo)) {
            compare(own.message().root());
        } else if (own != null) {
            states.rootAt(stable).ifPresent(this::compare);
        }
        for (Votes of : votes.values()) {
            Verified<Checkpoint> vote = of.at.get(stable);
            if (vote != null) {
                nameIfWrong(vote.message());
            }
            of.at.headMap(lowest(stable), false).clear();
        }
        states.discard();
    }

    /** Reports a peer that vouches for another state at the stable checkpoint than a quorum does. */
    private void nameIfWrong(Checkpoint vote) {
        if (!vote.replica().equals(self) && !vote.root().equals(certificate.root())) {
            effects.report(new Notice.WrongState(vote.replica(), vote.sequenceNumber()));
        }
    }

    private void compare(Digest own) {
        if (!own.equals(certificate.root())) {
            diverged = true;
            effects.report(new Notice.Diverged(certificate.sequenceNumber(), own, certificate.root()));
        }
    }
}

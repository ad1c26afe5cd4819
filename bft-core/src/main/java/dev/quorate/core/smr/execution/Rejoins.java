package dev.quorate.core.smr.execution;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.policy.timeout.RenewalDelay;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Lets a replica that has lost its memory take part again. It might contradict its earlier messages, so it only listens and
 * counts as faulty. Its REJOIN is ordered like a request and ends the epoch. Earlier messages do not count in the next epoch,
 * so there it is a member like any other.
 *
 * <p>Bound: one REJOIN of each replica waits, and one is ordered in an epoch. Below level 3, epochs that end for the same replica are at least
 * {@value #WINDOWS} windows apart, so that a faulty one cannot keep the cluster busy with this.
 */
public final class Rejoins {
    private static final int WINDOWS = 4;

    private static final class Pending {
        private final Verified<Rejoin> rejoin;
        /** For how many ticks the primary of this view could have ordered it. */
        private long ticks;

        private Pending(Verified<Rejoin> rejoin) {
            this.rejoin = rejoin;
        }
    }

    private final ReplicaId self;
    private final ClusterConfig config;
    private final int weakQuorum;
    private final EpochEnd end;

    private final Effects effects;
    private final long distance;
    private final RenewalDelay delay;

    /** For each replica, by its permanent number, where an epoch last ended for its REJOIN: replicated state. */
    private final NavigableMap<Integer, SequenceNumber> executed = new TreeMap<>();
    /** Replicas whose REJOIN was refused. A correct primary orders no other one of theirs in this epoch. */
    private final Set<ReplicaId> refused = new TreeSet<>();

    private final Map<ReplicaId, Pending> pending = new LinkedHashMap<>();
    /** The random number of this replica's REJOIN; empty if it has not lost its memory. */
    private Bytes ownNonce = Bytes.EMPTY;
    /** The epoch and the identity of its new USIG, which it needs in MinBFT; 0 before there is one. */
    private long ownIncarnation;

    private Bytes ownUsig = Bytes.EMPTY;
    /** Null unless this replica rejoins. */
    private Sealer sealer;

    private boolean askedForUsig;

    /** The REJOIN that was last sent, or null. It is kept because signing may take longer than a status interval. */
    private Verified<Rejoin> sealedOwn;

    private boolean saidThatTooMany;

    /** @param weakQuorum {@code f+1} */
    public Rejoins(ReplicaId self, ClusterConfig config, int weakQuorum, EpochEnd end, Window window, Effects effects) {
        this.self = self;
        this.config = config;
        this.weakQuorum = weakQuorum;
        this.end = end;

        this.delay = new RenewalDelay(config);
        this.effects = effects;
        this.distance = config.versions().has(Versions.Feature.CHECKPOINTS_ON_DEMAND) ? 0 : WINDOWS * window.length();
    }

    // --- the replica that rejoins

    /** This replica has lost its memory. {@code nonce} is a new random number. */
    public void begin(Bytes nonce, Sealer own) {
        sealer = own;
        ownNonce = nonce;
        if (config.usig().isEmpty()) {
            ownIncarnation = 1;
        }
    }

    /** Whether an epoch ends so that this replica can take part again. */
    public boolean isOwn(Bytes nextConfiguration) {
        return Renewal.decode(nextConfiguration)
                .filter(renewal -> ownNonce.equals(renewal.nonces().get(self)))
                .isPresent();
    }

    /** A status interval has passed: a REJOIN may have been lost. */
    public void repeatOwn() {
        if (ownNonce.isEmpty()) {
            return;
        }
        if (ownIncarnation > 0) {
            Rejoin own = new Rejoin(self, ownIncarnation, 0, ownNonce, ownUsig);
            if (sealedOwn == null || !sealedOwn.message().equals(own)) {
                sealedOwn = sealer.seal(own);
            }
            effects.add(new Effect.Broadcast(sealedOwn));
            onRejoin(sealedOwn);
            warnIfTooMany();
        } else if (!askedForUsig) {
            askedForUsig = true;
            effects.add(new Effect.RenewUsig(
                    config.usig().orElseThrow().identity(self).epoch() + 1));
        }
    }

    /** Whether this replica's first REJOIN is still to come, and may take long, because it has to name a new USIG. */
    public boolean isRejoinDelayed() {
        return !ownNonce.isEmpty() && config.usig().isPresent() && sealedOwn == null;
    }

    /** This replica has a new USIG. */
    public void onUsigRenewed(Event.UsigRenewed event) {
        ownIncarnation = event.identity().epoch();
        ownUsig = event.identity().encode();
    }

    /** If more than {@code f} replicas are rejoining, no quorum is left to order their REJOINs. */
    private void warnIfTooMany() {
        if (!saidThatTooMany && pending.size() >= weakQuorum) {
            saidThatTooMany = true;
            effects.report(new Notice.TooManyRejoin(pending.keySet()));
        }
    }

    // --- everybody

    /** Whether it is too soon to retry a failed migration. */
    public boolean defersMigrations(boolean isPrimary) {
        return delay.followsFailedMigration()
                && (isUnderWay() || !(isPrimary ? delay.isOver() : delay.isOverEverywhere()));
    }

    /** A change would take the place of this renewal. */
    private boolean isUnderWay() {
        return end.at().isAfter(SequenceNumber.ZERO) || !refused.containsAll(pending.keySet());
    }

    public RenewalDelay delay() {
        return delay;
    }

    /** Only its own sender can replace a REJOIN: one that is passed on may be the replay of an older one. */
    public void onRejoin(Verified<Rejoin> received) {
        Pending known = pending.get(received.message().replica());
        if (known != null && (received.isForwarded() || known.rejoin.equals(received))) {
            effects.reject(RejectionReason.DUPLICATE, received);
            return;
        }
        Pending now = new Pending(received);
        now.ticks = known == null ? 0 : known.ticks;
        pending.put(received.message().replica(), now);
    }

    /** What this replica may order as the primary. The replica that has rejoined last comes last. */
    public List<Verified<Rejoin>> orderable() {
        if (pending.isEmpty()) {
            return List.of(); // The usual case, on a hot path.
        }
        return pending.values().stream()
                .filter(waiting -> isOpen(waiting, delay::permits))
                .map(waiting -> waiting.rejoin)
                .sorted(Comparator.comparing(rejoin -> executed.getOrDefault(
                        config.replica(rejoin.message().replica()).number(), SequenceNumber.ZERO)))
                .toList();
    }

    /** Whether every correct primary would order it. */
    private boolean isOpen(Pending waiting) {
        return isOpen(waiting, delay::permitsEverywhere);
    }

    private boolean isOpen(Pending waiting, Predicate<ReplicaId> mayRepeat) {
        ReplicaId replica = waiting.rejoin.message().replica();
        boolean isEarly = executed.containsKey(config.replica(replica).number()) && !mayRepeat.test(replica);
        return !isEarly && !end.isSettledFor(replica) && !refused.contains(replica);
    }

    /** A status interval has passed: what the primary could order waits longer. */
    public void agePending() {
        delay.onTick();
        pending.values().stream().filter(this::isOpen).forEach(waiting -> waiting.ticks++);
    }

    /** A view was entered: its primary gets the REJOINs at once. */
    public void startOver() {
        pending.values().forEach(waiting -> waiting.ticks = 0);
    }

    /**
     * The REJOINs to forward now: the primary must not be blamed for one that it never received. Each is due after one
     * tick in a view, two, four and so on.
     *
     * @param longestTicks the longest time between two forwardings of one REJOIN
     */
    public List<Verified<Rejoin>> toPassOn(long longestTicks) {
        return pending.values().stream()
                .filter(this::isOpen)
                .filter(waiting -> BackOff.isDue(waiting.ticks, longestTicks))
                .map(waiting -> waiting.rejoin)
                .toList();
    }

    /** The replicas whose REJOINs every correct primary would order. */
    public List<ReplicaId> waiting() {
        return pending.keySet().stream()
                .filter(replica -> isOpen(pending.get(replica)))
                .toList();
    }

    /** Executes the REJOIN in a batch. */
    void execute(Rejoin rejoin, SequenceNumber at) {
        ReplicaId replica = rejoin.replica();
        pending.remove(replica);
        if (end.isSettledFor(replica)) {
            return;
        }
        int number = config.replica(replica).number();
        SequenceNumber last = executed.get(number);
        SequenceNumber notBefore = last == null || !last.plus(distance).isAfter(at) ? at : last.plus(distance);
        end.execute(rejoin, notBefore);
        if (end.isSettledFor(replica)) {
            executed.put(number, end.at());
            effects.report(new Notice.RejoinExecuted(replica, at));
        } else {
            refused.add(replica);
        }
    }

    // --- replicated state

    NavigableMap<Integer, SequenceNumber> snapshot() {
        return Collections.unmodifiableNavigableMap(executed);
    }

    void restore(NavigableMap<Integer, SequenceNumber> snapshot) {
        executed.clear();
        executed.putAll(snapshot);
    }
}

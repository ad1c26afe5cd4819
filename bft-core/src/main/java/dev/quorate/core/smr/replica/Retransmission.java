package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.BackOff;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.wire.Verified;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides when a replica sends its status, and resends the messages common to all protocols. Queues to slow peers are
 * bounded and drop when full, so the protocol itself repairs loss: a replica that lacks something and makes no progress
 * broadcasts its status, and its peers send what comes next; a replica that lacks nothing does it now and then.
 *
 * <p>While nothing changes the repetitions become rarer, down to the pace of a replica that lacks nothing: what was
 * asked for may be on its way, and asking for it more often only delays it.
 *
 * <p>Budget: in a status interval, each peer gets the votes for checkpoints that are not stable and the proof of the
 * stable one, once each.
 */
public final class Retransmission {
    private static final TimerId TIMER = new TimerId(TimerId.Kind.STATUS, View.ZERO);

    /** What a protocol knows of its own progress. */
    public interface Progress {
        /** The protocol's status message, for everybody. */
        Verified<? extends ReplicaMessage> status();

        /** The protocol's own measure of progress: it changes when a missing message arrives. */
        long position();

        /** Whether anything is under way beyond {@code executed}. */
        boolean reachesBeyond(SequenceNumber executed);
    }

    /** What changes when a replica that lacks something gets some of it. */
    private record Situation(
            View view,
            boolean active,
            boolean gathering,
            SequenceNumber executed,
            SequenceNumber stable,
            SequenceNumber highestSeenElsewhere,
            long position) {}

    private final ReplicaParts parts;
    private final Progress progress;
    private final long idleTicks;

    /** The peers that were sent the votes, and those that were sent the proof, in this interval. */
    private final Set<ReplicaId> gotVotes = new TreeSet<>();

    private final Set<ReplicaId> gotProof = new TreeSet<>();

    private SequenceNumber highestSeenElsewhere = SequenceNumber.ZERO;
    private final BackOff backOff;
    private Situation before;
    private long ticksSinceStatus;
    private boolean announced;

    public Retransmission(ReplicaParts parts, Progress progress) {
        this.parts = parts;
        this.progress = progress;
        this.idleTicks = idleTicks(parts.limits);
        this.backOff = new BackOff(idleTicks);
    }

    /** How many status intervals make an idle one: nothing is repeated more rarely than that. */
    public static long idleTicks(Limits limits) {
        return Math.max(1, limits.get(Limit.IDLE_STATUS_INTERVAL) / limits.get(Limit.STATUS_INTERVAL));
    }

    public void start() {
        parts.effects.add(new Effect.StartTimer(TIMER, parts.limits.period(Limit.STATUS_INTERVAL)));
    }

    /** A new channel: whatever was under way to and from this peer may be lost. */
    public void onConnected(ReplicaId peer) {
        if (parts.rejoins.isRejoinDelayed()) {
            // Any message of an epoch that is over draws its HANDOVER, which may save a renewal of the USIG.
            send(peer, parts.sealer.seal(new FetchCommitted(parts.self, parts.execution.executed())));
        } else {
            send(peer, progress.status());
        }
    }

    /**
     * A status interval has passed.
     *
     * @param moves whether something was executed since the last time
     */
    public void onTick(boolean moves) {
        gotVotes.clear();
        gotProof.clear();
        announced = false;
        ticksSinceStatus++;
        Situation now = situation();
        boolean changed = !now.equals(before);
        before = now;
        boolean stuck = lacksSomething() && !moves && !parts.mode.isBusy();
        if (stuck ? backOff.isDue(changed) : ticksSinceStatus >= idleTicks) {
            broadcast();
            if (stuck) {
                parts.catchUp.ask();
            }
        }
        start();
    }

    /** Broadcasts the status now, but only once in an interval. */
    public void announce() {
        if (!announced) {
            announced = true;
            broadcast();
        }
    }

    private void broadcast() {
        // Peers count whoever sends a STATUS as healthy, unless it also sends a REJOIN.
        if (!parts.rejoins.isRejoinDelayed()) {
            parts.effects.add(new Effect.Broadcast(progress.status()));
        }
        ticksSinceStatus = 0;
    }

    private Situation situation() {
        return new Situation(
                parts.view(),
                parts.synchronizer.isActive(),
                parts.synchronizer.isGathering(),
                parts.execution.executed(),
                parts.window.low(),
                highestSeenElsewhere,
                progress.position());
    }

    private boolean lacksSomething() {
        SequenceNumber executed = parts.execution.executed();
        return !parts.synchronizer.isActive()
                || progress.reachesBeyond(executed)
                || highestSeenElsewhere.isAfter(executed)
                || parts.window.low().isAfter(executed)
                || !parts.pool.isEmpty();
    }

    /** A peer's status says that it has executed up to {@code executed}. */
    public void onPeerExecuted(SequenceNumber executed) {
        // Ignore claims beyond the window. A lie then costs only an occasional STATUS.
        if (!executed.isAfter(parts.window.high()) && executed.isAfter(highestSeenElsewhere)) {
            highestSeenElsewhere = executed;
        }
    }

    /** Helps a peer advance from {@code stable} to this replica's stable checkpoint and to later ones. */
    public void sendCheckpoints(ReplicaId peer, SequenceNumber stable) {
        if (parts.window.low().isAfter(stable)) {
            prove(peer);
        }
        if (!gotVotes.add(peer)) {
            return;
        }
        // Any of these may have been lost, and with f faulty replicas every correct vote is needed.
        for (Verified<Checkpoint> vote : parts.checkpoints.ownVotes(stable)) {
            send(peer, vote);
        }
    }

    /** Shows a peer the stable checkpoint, once in an interval. The state with which the epoch began needs no proof. */
    public void prove(ReplicaId peer) {
        if (parts.window.low().isAfter(parts.epochEnd.begin().sequenceNumber()) && gotProof.add(peer)) {
            send(peer, parts.sealer.seal(new Stable(parts.self, parts.checkpoints.certificate())));
        }
    }

    private void send(ReplicaId peer, Verified<? extends Message> message) {
        parts.effects.add(new Effect.Send(peer, message));
    }
}

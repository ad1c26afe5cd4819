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
import dev.quorate.core.smr.InTransit;
import dev.quorate.core.smr.InTransit.Topic;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Verified;
import java.util.List;

/**
 * Decides when a replica sends its status, and resends the messages common to all protocols. Queues to slow peers are
 * bounded and drop when full, so the protocol itself repairs loss: a replica that lacks something and makes no progress
 * broadcasts its status, and its peers send what comes next; a replica that lacks nothing does it now and then.
 *
 * <p>While nothing changes the repetitions become rarer, down to the pace of a replica that lacks nothing: what was
 * asked for may be on its way, and asking for it more often only delays it.
 *
 * <p>Nothing is asked for or repeated while it may be {@linkplain InTransit in transit}.
 */
public final class Retransmission {
    private static final TimerId TIMER = new TimerId(TimerId.Kind.STATUS, View.ZERO);

    /** What a protocol knows of its own progress. */
    public interface Progress {
        /** The protocol's status message, for everybody. */
        Verified<? extends ReplicaMessage> status();

        /** The protocol's own measure of progress: it changes when a missing message arrives. */
        long position();

        /** Whether anything is in flight beyond {@code executed}. */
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
        return Math.max(1, limits.ticks(Limit.IDLE_STATUS_INTERVAL));
    }

    public void start() {
        parts.effects.add(new Effect.StartTimer(TIMER, parts.limits.period(Limit.STATUS_INTERVAL)));
    }

    /** A new channel: whatever was in flight to and from this peer may be lost. */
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
        announced = false;
        ticksSinceStatus++;

        boolean lacks = lacksSomething() && !parts.mode.isBusy();
        // Asked even while it moves, so that a probe is in flight when it stops.
        boolean isLate = lacks
                && mayComeFromPrimary(
                        Topic.OWN_PROGRESS,
                        List.of(parts.view(), parts.synchronizer.isActive(), parts.execution.executed()));
        boolean stuck = lacks && !moves;
        if (stuck ? !isLate && hasHadAnswers() && backOff.isDue(hasChanged()) : ticksSinceStatus >= idleTicks) {
            broadcast();
            if (stuck) {
                parts.catchUp.ask();
            }
        }
        start();
    }

    /** Whether the peers have had time to answer the last STATUS. Slow machines would otherwise do nothing else. */
    private boolean hasHadAnswers() {
        return ticksSinceStatus >= Math.min(idleTicks, 2 * (parts.inTransit.commonRoundTrip(parts.quorums.f()) - 1));
    }

    private boolean hasChanged() {
        Situation last = before;
        before = situation();
        return !before.equals(last);
    }

    /** The large messages come from the primary. Peers cannot see that link, and would send them a second time. */
    public boolean mayComeFromPrimary(Topic topic, Object situation) {
        Synchronizer views = parts.synchronizer;
        return !views.isPrimary()
                && views.isConnected(views.primary())
                && !parts.inTransit.isOverdue(
                        views.primary(),
                        topic,
                        situation,
                        views.timeoutTicks() + parts.monitor.ticksForProposal(),
                        views.tenureTicks() + parts.monitor.ticksForProposal());
    }

    /** Broadcasts the status now, but only once in an interval. */
    public void announce() {
        if (!announced && hasHadAnswers()) {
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
    public void onPeerExecuted(ReplicaId peer, SequenceNumber executed) {
        parts.laggards.onPeerExecuted(peer, executed);
        parts.catchUpPause.onPeerExecuted(executed);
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
        // Any of these may have been lost, and with f faulty replicas every correct vote is needed.
        List<Verified<Checkpoint>> votes = List.copyOf(parts.checkpoints.ownVotes(stable));
        if (!votes.isEmpty() && parts.inTransit.maySend(peer, Topic.CHECKPOINTS, parts.window.low())) {
            votes.forEach(vote -> send(peer, vote));
        }
    }

    /** Shows a peer the stable checkpoint. The state with which the epoch began needs no proof. */
    public void prove(ReplicaId peer) {
        if (parts.window.low().isAfter(parts.epochEnd.begin().sequenceNumber())
                && parts.inTransit.maySend(peer, Topic.STABLE, parts.window.low())) {
            send(peer, parts.sealer.seal(new Stable(parts.self, parts.checkpoints.certificate())));
        }
    }

    private void send(ReplicaId peer, Verified<? extends Message> message) {
        parts.effects.add(new Effect.Send(peer, message));
    }
}

package dev.quorate.core.smr.policy.periodic;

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
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.CatchUp;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.Rejoins;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.link.InTransit.Topic;
import dev.quorate.core.smr.policy.pacing.Pacing;
import dev.quorate.core.smr.policy.primary.Laggards;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.function.BooleanSupplier;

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

    private final ReplicaId self;
    private final Limits limits;
    private final QuorumSystem quorums;
    private final Sealer sealer;
    private final Effects effects;
    private final InTransit inTransit;
    private final Window window;
    private final EpochEnd epochEnd;
    private final Execution execution;
    private final CatchUp catchUp;
    private final Rejoins rejoins;
    private final Checkpoints checkpoints;
    private final Synchronizer synchronizer;
    private final RequestPool pool;
    private final PrimaryMonitor monitor;
    private final Laggards laggards;
    private final Pacing pacing;
    private final BooleanSupplier isBusy;
    private final Progress progress;
    private final long idleTicks;

    private SequenceNumber highestSeenElsewhere = SequenceNumber.ZERO;
    private final BackOff backOff;
    private Situation before;
    private long ticksSinceStatus;
    private boolean announced;

    public Retransmission(
            ReplicaId self,
            Limits limits,
            QuorumSystem quorums,
            Sealer sealer,
            Effects effects,
            InTransit inTransit,
            Window window,
            EpochEnd epochEnd,
            Execution execution,
            CatchUp catchUp,
            Rejoins rejoins,
            Checkpoints checkpoints,
            Synchronizer synchronizer,
            RequestPool pool,
            PrimaryMonitor monitor,
            Laggards laggards,
            Pacing pacing,
            BooleanSupplier isBusy,
            Progress progress) {
        this.self = self;
        this.limits = limits;
        this.quorums = quorums;
        this.sealer = sealer;
        this.effects = effects;
        this.inTransit = inTransit;
        this.window = window;
        this.epochEnd = epochEnd;
        this.execution = execution;
        this.catchUp = catchUp;
        this.rejoins = rejoins;
        this.checkpoints = checkpoints;
        this.synchronizer = synchronizer;
        this.pool = pool;
        this.monitor = monitor;
        this.laggards = laggards;
        this.pacing = pacing;
        this.isBusy = isBusy;
        this.progress = progress;
        this.idleTicks = BackOff.idleTicks(limits);
        this.backOff = new BackOff(idleTicks);
    }

    public void start() {
        effects.add(new Effect.StartTimer(TIMER, limits.period(Limit.STATUS_INTERVAL)));
    }

    /** A new channel: whatever was in flight to and from this peer may be lost. */
    public void onConnected(ReplicaId peer) {
        inTransit.onConnected(peer);
        if (rejoins.isRejoinDelayed()) {
            // Any message of an epoch that is over draws its HANDOVER, which may save a renewal of the USIG.
            send(peer, sealer.seal(new FetchCommitted(self, execution.executed())));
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

        boolean lacks = lacksSomething() && !isBusy.getAsBoolean();
        // Asked even while it moves, so that a probe is in flight when it stops.
        boolean isLate = lacks
                && mayComeFromPrimary(
                        Topic.OWN_PROGRESS,
                        List.of(synchronizer.view(), synchronizer.isActive(), execution.executed()));
        boolean stuck = lacks && !moves;
        if (stuck ? !isLate && hasHadAnswers() && backOff.isDue(hasChanged()) : ticksSinceStatus >= idleTicks) {
            broadcast();
            if (stuck) {
                catchUp.ask();
            }
        }
        start();
    }

    /** Whether the peers have had time to answer the last STATUS. Slow machines would otherwise do nothing else. */
    private boolean hasHadAnswers() {
        return ticksSinceStatus >= Math.min(idleTicks, 2 * (inTransit.commonRoundTrip(quorums.f()) - 1));
    }

    private boolean hasChanged() {
        Situation last = before;
        before = situation();
        return !before.equals(last);
    }

    /** The large messages come from the primary. Peers cannot see that link, and would send them a second time. */
    public boolean mayComeFromPrimary(Topic topic, Object situation) {
        return !synchronizer.isPrimary()
                && synchronizer.isConnected(synchronizer.primary())
                && !inTransit.isOverdue(
                        synchronizer.primary(),
                        topic,
                        situation,
                        synchronizer.timeoutTicks() + monitor.ticksForProposal(),
                        synchronizer.tenureTicks() + monitor.ticksForProposal());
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
        if (!rejoins.isRejoinDelayed()) {
            effects.add(new Effect.Broadcast(progress.status()));
        }
        ticksSinceStatus = 0;
    }

    private Situation situation() {
        return new Situation(
                synchronizer.view(),
                synchronizer.isActive(),
                synchronizer.isGathering(),
                execution.executed(),
                window.low(),
                highestSeenElsewhere,
                progress.position());
    }

    private boolean lacksSomething() {
        SequenceNumber executed = execution.executed();
        return !synchronizer.isActive()
                || progress.reachesBeyond(executed)
                || highestSeenElsewhere.isAfter(executed)
                || window.low().isAfter(executed)
                || !pool.isEmpty();
    }

    /** A peer's status says that it has executed up to {@code executed}. */
    public void onPeerExecuted(ReplicaId peer, SequenceNumber executed) {
        laggards.onPeerExecuted(peer, executed);
        pacing.onPeerExecuted(executed);
        // Ignore claims beyond the window. A lie then costs only an occasional STATUS.
        if (!executed.isAfter(window.high()) && executed.isAfter(highestSeenElsewhere)) {
            highestSeenElsewhere = executed;
        }
    }

    /** Helps a peer advance from {@code stable} to this replica's stable checkpoint and to later ones. */
    public void sendCheckpoints(ReplicaId peer, SequenceNumber stable) {
        if (window.low().isAfter(stable)) {
            prove(peer);
        }
        // Any of these may have been lost, and with f faulty replicas every correct vote is needed.
        List<Verified<Checkpoint>> votes = List.copyOf(checkpoints.ownVotes(stable));
        if (!votes.isEmpty() && inTransit.maySend(peer, Topic.CHECKPOINTS, window.low())) {
            votes.forEach(vote -> send(peer, vote));
        }
    }

    /** Shows a peer the stable checkpoint. The state with which the epoch began needs no proof. */
    public void prove(ReplicaId peer) {
        if (window.low().isAfter(epochEnd.begin().sequenceNumber())
                && inTransit.maySend(peer, Topic.STABLE, window.low())) {
            send(peer, sealer.seal(new Stable(self, checkpoints.certificate())));
        }
    }

    private void send(ReplicaId peer, Verified<? extends Message> message) {
        effects.add(new Effect.Send(peer, message));
    }
}

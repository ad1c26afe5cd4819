package dev.quorate.core.smr.policy.periodic;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.Work.Kind;
import dev.quorate.core.smr.checkpoint.Checkpoints;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.execution.Rejoins;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.pacing.CheckpointPolicy;
import dev.quorate.core.smr.policy.pacing.CoolDown;
import dev.quorate.core.smr.policy.pacing.UiBudget;
import dev.quorate.core.smr.policy.primary.Deadlines;
import dev.quorate.core.smr.policy.primary.Laggards;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.policy.timeout.Backlog;
import dev.quorate.core.smr.view.Synchronizer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Lists the {@link Work} that waits for the {@link Backlog}, and tells the {@link PrimaryMonitor} for how long the present primary has
 * kept it waiting. The monitor does not hear of what a low {@link UiBudget} excuses.
 */
public final class Waits {

    private final Window window;
    private final EpochEnd epochEnd;
    private final Execution execution;
    private final Rejoins rejoins;
    private final Checkpoints checkpoints;
    private final Synchronizer synchronizer;
    private final Supplier<Mode> mode;
    private final RequestPool pool;
    private final PrimaryMonitor monitor;
    private final Laggards laggards;
    private final Deadlines deadlines;
    private final UiBudget budget;
    private final CheckpointPolicy checkpointPolicy;
    private final CoolDown coolDown;

    /** The checkpoint that is awaited. */
    private SequenceNumber awaited = SequenceNumber.ZERO;

    /** A replica learns of the timers only from the epoch's first state. Until then, their age must stay dormant. */
    private boolean hasListedTimers;

    public Waits(
            Window window,
            EpochEnd epochEnd,
            Execution execution,
            Rejoins rejoins,
            Checkpoints checkpoints,
            Synchronizer synchronizer,
            Supplier<Mode> mode,
            RequestPool pool,
            PrimaryMonitor monitor,
            Laggards laggards,
            Deadlines deadlines,
            UiBudget budget,
            CheckpointPolicy checkpointPolicy,
            CoolDown coolDown) {
        this.window = window;
        this.epochEnd = epochEnd;
        this.execution = execution;
        this.rejoins = rejoins;
        this.checkpoints = checkpoints;
        this.synchronizer = synchronizer;
        this.mode = mode;
        this.pool = pool;
        this.monitor = monitor;
        this.laggards = laggards;
        this.deadlines = deadlines;
        this.budget = budget;
        this.checkpointPolicy = checkpointPolicy;
        this.coolDown = coolDown;
    }

    /** A view was entered: its primary gets the full timeout. */
    public void onEntered() {
        backlog().onEntered();
        monitor.onEntered();
        rejoins.startOver();
        deadlines.onEntered();
        awaited = SequenceNumber.ZERO;
    }

    public void onComplaint(Complaint complaint) {
        if (!budget.excusesWaiting()) {
            monitor.onComplaint(complaint);
        }
    }

    /**
     * A client has sent a request to all replicas. If that has a result here, the client lacks the replies of others, which no budget
     * explains. But a view change costs UIs, so the view has to have had its share of them.
     */
    public void onRepeated(Request request, boolean hasResult) {
        laggards.onRepeated(request.id());
        if (hasResult || !budget.excusesWaiting()) {
            monitor.onRepeated(request, hasResult && budget.excusesView());
        }
    }

    /** Whether a request or a timer waits, and no budget explains that. */
    public boolean hasUnexplainedWait() {
        return (pool.oldestWaiting().isPresent() || deadlines.dueTicks() > 0)
                && !budget.explainsStall(synchronizer.suspectsAlone());
    }

    public void onTimersFired() {
        backlog().onDone(Work.TIMERS);
        deadlines.onFired(budget.excusesWaiting() ? Long.MAX_VALUE : monitor.ticksForCall());
    }

    /**
     * A status interval has passed.
     *
     * @param ordered the highest position with a proposal that this replica holds, or that a COMMIT proves
     */
    public void onTick(SequenceNumber ordered) {
        awaitNextCheckpoint();
        if (rejoins.delay().haveClientsFollowed() && hasListedTimers) {
            backlog().forgetEarlierEpochs();
        }
        hasListedTimers = !execution.lacksFirstState();
        backlog().onTick(work(ordered));
        judgeWaits();
        if (!synchronizer.isPrimary() && synchronizer.isActive() && budget.isOverdrawn()) {
            synchronizer.suspect(Suspicion.OVERDRAWN_BUDGET);
        }
        if (synchronizer.isPrimary() && execution.lacksFirstState() && !execution.isInstalling()) {
            synchronizer.suspect(Suspicion.LACKS_FIRST_STATE);
        }
    }

    private List<Work> work(SequenceNumber ordered) {
        List<Work> work = new ArrayList<>();
        pool.waits().map(wait -> wait.request().message().id()).forEach(id -> work.add(new Work(Kind.REQUEST, id)));
        laggards.awaited().forEach(id -> work.add(new Work(Kind.REPLY, id)));
        rejoins.waiting().forEach(replica -> work.add(new Work(Kind.REJOIN, replica)));
        if (deadlines.dueTicks() > 0) {
            work.add(Work.TIMERS);
        }
        // A single correct replica may have executed it, and know of a timer that no client will insist on.
        if (deadlines.hasTimers() && ordered.isAfter(execution.scheduled())) {
            work.add(new Work(Kind.PROPOSAL, execution.scheduled()));
        }
        if (awaited.isAfter(window.low())) {
            work.add(new Work(Kind.CHECKPOINT, awaited));
        }
        if (!synchronizer.isActive()) {
            work.add(Work.NEW_VIEW);
        }
        // So the timeout also grows at a replica that has executed what its peers still wait for.
        if (checkpointPolicy.isDueAfterViews() && coolDown.mostTicks() == 0) {
            work.add(new Work(Kind.VIEW_CHANGE, window.low()));
        }
        return work;
    }

    private void judgeWaits() {
        long request = pool.waits().mapToLong(this::unheldTicks).max().orElse(0);
        long rejoin = backlog().ticksInView(Kind.REJOIN);
        long checkpoint = backlog().ticksInView(Kind.CHECKPOINT);
        long timer = deadlines.dueTicks();
        long longest =
                Math.max(Math.max(request, rejoin), Math.max(timer, backlog().ticksInView(Kind.PROPOSAL)));
        boolean mayBlame = mode.get().permits(Mode.Permission.BLAME);
        // At the end of the window or epoch, no primary may order, and a replica has to write its state.
        boolean isAtEnd = execution.waitsForStable() || execution.hasEnded();
        // While this replica's service is busy, the primary may be waiting for its own service, too.
        boolean isIdle = !execution.isServiceBusy() && !checkpoints.holdsUpService();
        monitor.onTick(new PrimaryMonitor.Progress(
                execution.scheduled(),
                isAtEnd ? checkpoints.stored() : execution.executed(),
                !isAtEnd && !synchronizer.isPrimary() && mayBlame && isIdle,
                Math.max(checkpoint, budget.excusesWaiting() ? 0 : longest)));
        // A replica that is behind holds requests that were executed long ago. A client that waits repeats its own.
        if (mayBlame && !budget.excuses(request)) {
            pool.oldestWaiting()
                    .ifPresent(wait ->
                            monitor.onWaited(wait.ticks(), wait.request().message()));
        }
        monitor.onWaited(budget.excuses(rejoin) ? 0 : rejoin, "a REJOIN");
        monitor.onWaited(budget.excuses(timer) ? 0 : timer, "a timer");
        monitor.onWaited(checkpoint, "a checkpoint");
    }

    private Backlog backlog() {
        return synchronizer.backlog();
    }

    /** A primary that holds a bulk client back is not silent. */
    private long unheldTicks(RequestPool.Wait wait) {
        return Math.max(
                0,
                wait.ticks()
                        - checkpointPolicy.heldTicks(wait.request().message().client()));
    }

    private void awaitNextCheckpoint() {
        SequenceNumber stable = window.low();
        if (!awaited.isAfter(stable)) {
            awaited = epochEnd.at().isAfter(stable) ? epochEnd.at() : checkpointPolicy.overdue();
        }
    }
}

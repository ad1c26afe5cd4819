package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Request;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.EpochEnd;
import dev.quorate.core.smr.execution.Execution;
import dev.quorate.core.smr.policy.admission.RecentCalls;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.policy.periodic.GracefulShutdown;
import java.util.List;

/**
 * Decides when the primary heads for the next checkpoint without waiting for load. It <i>fills</i> the way with one
 * {@linkplain Batch#MARKER marker}. Whatever a single member can cause waits for the {@link CoolDown}.
 * docs/internals/early-checkpoints.md lists what each reason waits for.
 */
public final class CheckpointPolicy {
    /** Why a checkpoint is {@linkplain #request requested}. */
    public enum Reason {
        CLIENT,
        /** See {@link GracefulShutdown}. */
        STOP,
        /** Only a stable checkpoint frees what the service has deleted. */
        SHRUNK_MAP,
        /** Each view adds to memory and store, until a later checkpoint is stable. */
        VIEWS,
        /** A faulty replica can end each epoch at its first checkpoint. MinBFT needs an earlier one to move the starts. */
        RENEWAL
    }

    /** The rest lasts one status interval for this many positions between two checkpoints. */
    private static final int POSITIONS_PER_TICK = 22;
    /** The longest rest after a marker, whose cost hardly grows with the distance between checkpoints. */
    private static final int TICKS_PER_MARKER = 3;

    private static final int MOST_VIEWS = 3;

    private final Window window;
    private final EpochEnd epochEnd;
    private final Execution execution;
    private final CoolDown coolDown;
    private final RecentCalls calls;
    private final long restTicks;
    private final long idleTicks;
    private final boolean isRenewedMinBft;

    /** The checkpoint up to which this replica fills if it is the primary. */
    private SequenceNumber upTo = SequenceNumber.ZERO;

    private long ticksToRest;
    private long ticksToNextStop;
    /** For how long this replica would have held bulk clients back, and for how many more ticks that excuses the primary. */
    private long heldTicks;

    private long ticksToExcuse;
    /** Whether the primary has filled towards the epoch's end in this status interval. */
    private boolean hasFilled;

    /** The checkpoint that clients waited for at the last tick, and for how many ticks they have. */
    private SequenceNumber awaited = SequenceNumber.ZERO;

    private long awaitedTicks;

    /** The stable checkpoint when the last view was left, and how many views were left with it. */
    private SequenceNumber stableAtViewChange = SequenceNumber.ZERO;

    private long views;

    public CheckpointPolicy(
            ClusterConfig config, Window window, EpochEnd epochEnd, Execution execution, CoolDown coolDown) {
        this.window = window;
        this.epochEnd = epochEnd;
        this.execution = execution;
        this.coolDown = coolDown;
        this.calls = new RecentCalls(config.limits());
        long ticks = 1L + (config.limits().get(Limit.CHECKPOINT_INTERVAL) - 1) / POSITIONS_PER_TICK;
        this.restTicks = Math.min(ticks, TICKS_PER_MARKER);
        this.idleTicks = BackOff.idleTicks(config.limits());
        this.isRenewedMinBft = config.usig().isPresent() && config.epoch().renewals() > 0;
    }

    // --- the reasons

    /** Asks for the checkpoint that covers {@code at}. A request that has to wait is dropped: its cause repeats it. */
    public void request(Reason reason, SequenceNumber at) {
        if (at.isAfter(upTo) && !upTo.isAfter(window.low()) && !mustWait(reason)) {
            upTo = window.checkpointAtOrAbove(at);
            ticksToRest = restTicks;
            ticksToNextStop = reason == Reason.STOP ? idleTicks : ticksToNextStop;
        }
    }

    private boolean mustWait(Reason reason) {
        return switch (reason) {
            case CLIENT -> ticksToRest > 0 || (isCoolDownAhead() && calls.hasCallers());
            case STOP -> ticksToNextStop > 0 || (coolDown.isRunning() && calls.hasCallers());
            case SHRUNK_MAP, VIEWS, RENEWAL -> coolDown.isRunning();
        };
    }

    /** Whether a cool-down runs, or is still to come. A checkpoint that has stalled may need the next one to replace it. */
    private boolean isCoolDownAhead() {
        return coolDown.isRunning() || (isUnstable() && !coolDown.hasStalled());
    }

    /** Whether the service has been given a checkpoint that is not stable yet. */
    private boolean isUnstable() {
        return coolDown.isUnstable(execution.scheduled().next());
    }

    /** After every event: repeats the requests that follow from this replica's own state. */
    public void requestWhatIsDue() {
        SequenceNumber stable = window.low();
        if (isAhead(wanted())) {
            request(Reason.CLIENT, wanted());
        }
        if (isDueAfterViews()) {
            request(Reason.VIEWS, stable.next());
        }
        if (isRenewedMinBft && stable.equals(epochEnd.begin().sequenceNumber())) {
            request(Reason.RENEWAL, stable.next());
        }
    }

    // --- the primary

    /** The checkpoint that the primary heads for. It approaches a distant end of the epoch only once in a status interval. */
    public SequenceNumber target(SequenceNumber proposed) {
        boolean ends = epochEnd.needsMoreThan(upTo) && !(hasFilled && epochEnd.isFarFrom(proposed));
        return ends ? epochEnd.at() : upTo;
    }

    /** The primary fills positions on its way to the {@link #target}. */
    public void onFilled(SequenceNumber proposed) {
        hasFilled |= epochEnd.needsMoreThan(proposed);
    }

    /** Whether a client has to leave the second half of a section's bytes to the others for now. */
    boolean holdsBack(ClientId client, SequenceNumber at) {
        return (coolDown.isRunning() || coolDown.isComing(at)) && calls.hasSmallCallers() && calls.isBulk(client);
    }

    // --- backups

    /** For how many ticks a correct primary may lately have held this client back. */
    public long heldTicks(ClientId client) {
        return calls.isBulk(client) ? heldTicks : 0;
    }

    /** The checkpoint that clients have waited for longer than a primary may rest; 0 if there is none. */
    public SequenceNumber overdue() {
        return isAhead(awaited) && awaitedTicks > restTicks ? awaited : SequenceNumber.ZERO;
    }

    // --- all replicas

    public void onScheduled(List<Request> requests) {
        calls.onScheduled(execution.scheduled(), requests);
    }

    /** Whether so many views have had the same stable checkpoint that the next one is due. */
    public boolean isDueAfterViews() {
        return views >= MOST_VIEWS && window.low().equals(stableAtViewChange);
    }

    public void onViewLeft() {
        views = window.low().equals(stableAtViewChange) ? views + 1 : 1;
        stableAtViewChange = window.low();
    }

    /** A status interval has passed. */
    public void onTick() {
        hasFilled = false;
        ticksToNextStop = Math.max(0, ticksToNextStop - 1);
        ticksToRest = upTo.isAfter(window.low()) ? restTicks : Math.max(0, ticksToRest - 1);
        // A call that is held back also waits for the snapshots before and after the cool-down.
        long held = calls.hasSmallCallers() ? 2 * coolDown.ticks() : 0;
        ticksToExcuse = Math.max(ticksToExcuse - 1, held);
        heldTicks = ticksToExcuse == 0 ? 0 : Math.max(heldTicks, held);
        if (execution.executed().equals(execution.scheduled()) && !execution.waitsForStable()) {
            calls.onIdleTick();
        }
        // A backup cannot tell which checkpoints the primary rests after, so it allows for that after each.
        boolean isOver = !isUnstable() && coolDown.mostTicks() == 0;
        awaitedTicks = isOver && wanted().equals(awaited) ? awaitedTicks + 1 : 0;
        awaited = wanted();
    }

    private SequenceNumber wanted() {
        return execution.checkpointRequests().wanted();
    }

    private boolean isAhead(SequenceNumber checkpoint) {
        return checkpoint.isAfter(execution.scheduled());
    }
}

package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.execution.Execution;

/**
 * Follows the earliest deadline of the service's timers (docs/internals/policies.md, "Due timers"). A primary asks whether to propose a <em>pulse</em>: a
 * batch with a time and no requests. A backup asks for how long a timer has waited.
 */
public final class Deadlines {
    private final boolean areInForce;
    private final long maxSkewMillis;
    private final Readings readings;
    private final Execution execution;

    private boolean hasTimers;
    private long earliestMillis = Event.NO_DEADLINE;

    /** Whether this replica has proposed a pulse in this status interval. */
    private boolean hasPulsed;

    private long dueTicks;

    public Deadlines(ClusterConfig config, Readings readings, Execution execution) {
        this.areInForce = !config.versions().awaitsRaise() && config.limits().get(Limit.TIMERS_PER_BATCH) > 0;
        this.maxSkewMillis = config.limits().get(Limit.MAX_CLOCK_SKEW);
        this.readings = readings;
        this.execution = execution;
    }

    public void onStarted(Event.Started started) {
        hasTimers = areInForce && started.hasTimers();
    }

    /** The service has executed a whole batch. */
    public void onExecuted(Event.Executed batch) {
        earliestMillis = batch.deadlineMillis();
    }

    /**
     * The last batch has fired timers. If more timers are due, the wait shrinks only by {@code earnedTicks}. So the wait keeps
     * growing under a primary that drags out a backlog.
     */
    public void onFired(long earnedTicks) {
        dueTicks = isDueAt(0) ? Math.max(0, dueTicks - earnedTicks) : 0;
    }

    public void onInstalled(Event.StateInstalled state) {
        earliestMillis = state.deadlineMillis();
    }

    /** A view was entered: its primary is not to blame for earlier waits. */
    public void onEntered() {
        dueTicks = 0;
    }

    /** A status interval has passed. */
    public void onTick() {
        hasPulsed = false;
        // A correct primary's clock may be behind by the permitted skew.
        dueTicks = isDueAt(readings.wallClockMillis() - maxSkewMillis) ? dueTicks + 1 : 0;
    }

    /** Pulses follow each other at once only during a backlog. Otherwise one in a status interval serves all timers that have become due. */
    public boolean needsPulse() {
        return isDueAt(hasPulsed ? 0 : readings.wallClockMillis());
    }

    public void onPulse() {
        hasPulsed = true;
    }

    /** Whether a timer would fire in a batch for which the primary proposes this time. */
    private boolean isDueAt(long millis) {
        return hasTimers && earliestMillis <= Math.max(millis, execution.timeMillis());
    }

    /** For how many status intervals timers have been due, less the time that the primary has earned. */
    public long dueTicks() {
        return dueTicks;
    }

    public boolean hasTimers() {
        return hasTimers;
    }
}

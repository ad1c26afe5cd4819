package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Window;
import dev.quorate.core.smr.execution.Execution;

/**
 * Keeps members from filling the service's time with snapshots. If a checkpoint has held up the service, calls then have the service for
 * twice as long. {@link CheckpointPolicy} says what waits meanwhile.
 *
 * <p>Backups have to allow for that, but cannot know the lag of the primary's service. So the time that the checkpoint took to become
 * stable, which all replicas see, bounds the counted stall, as does {@code clientTimeoutMillis}.
 */
public final class CoolDown {
    private final Window window;
    private final Execution execution;
    /** A checkpoint that takes longer than clients wait has probably waited for an outage. */
    private final long longestTicks;

    /** For how many ticks the service has had a later checkpoint than the stable one. */
    private long unstableTicks;

    private long lagTicks;
    /** What is left: here, and at most at any correct primary. */
    private long ticks;

    private long mostTicks;

    public CoolDown(Limits limits, Window window, Execution execution) {
        this.window = window;
        this.execution = execution;

        this.longestTicks = limits.ticks(Limit.CLIENT_TIMEOUT);
    }

    /** A status interval has passed, and the service has recently taken {@code lag} ticks for a batch. */
    public void onTick(long lag) {
        lagTicks = lag;
        ticks = Math.max(0, ticks - 1);
        mostTicks = Math.max(0, mostTicks - 1);
        unstableTicks += isUnstable(execution.scheduled().next()) ? 1 : 0;
    }

    /** A checkpoint has become stable. */
    public void onStable() {
        inherit(carryover());
        unstableTicks = 0;
    }

    /** The cool-down that follows if the present checkpoint is over now. */
    public Carryover.CoolDown carryover() {
        long most = 2 * Math.min(unstableTicks, longestTicks);
        return new Carryover.CoolDown(Math.max(ticks, Math.min(2 * lagTicks, most)), Math.max(mostTicks, most));
    }

    public void inherit(Carryover.CoolDown left) {
        ticks = left.ticks();
        mostTicks = left.mostTicks();
    }

    boolean isRunning() {
        return ticks > 0;
    }

    /** Whether the checkpoint below a position is not stable yet. */
    public boolean isUnstable(SequenceNumber at) {

        return window.checkpointBelow(at).isAfter(window.low());
    }

    /** Whether a checkpoint has been unstable for as long as clients wait. */
    boolean hasStalled() {
        return unstableTicks >= longestTicks;
    }

    /** Whether the checkpoint below a position may still hold up the service, or has done so and is not stable yet. */
    boolean isComing(SequenceNumber at) {
        return isUnstable(at)
                && (!execution.executed().isAfter(window.checkpointBelow(at)) || unstableTicks < 3 * lagTicks);
    }

    long ticks() {
        return ticks;
    }

    /** For how many more ticks it may run at a correct primary. */
    public long mostTicks() {
        return mostTicks;
    }
}

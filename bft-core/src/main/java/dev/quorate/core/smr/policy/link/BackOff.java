package dev.quorate.core.smr.policy.link;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;

/**
 * Decides when to resend: after 1 status interval, 2, 4 and so on, up to the longest gap. The message may already be on
 * its way, in a congested queue. Not thread-safe.
 */
public final class BackOff {
    private final long longestTicks;
    private long ticks;

    /** @param longestTicks the longest time between two repetitions, in status intervals; at least 1 */
    public BackOff(long longestTicks) {
        this.longestTicks = longestTicks;
    }

    /**
     * A status interval has passed: whether it is time to repeat.
     *
     * @param changed whether there has been progress, or something else is missing now: the back-off restarts
     */
    public boolean isDue(boolean changed) {
        ticks = changed ? 1 : ticks + 1;
        return isDue(ticks, longestTicks);
    }

    /** Whether it is time to repeat what has been waiting for {@code ticks} status intervals. */
    public static boolean isDue(long ticks, long longestTicks) {
        return ticks > longestTicks ? ticks % longestTicks == 0 : Long.bitCount(ticks) == 1;
    }

    /** How many status intervals make an idle one: nothing is repeated more rarely than that. */
    public static long idleTicks(Limits limits) {
        return Math.max(1, limits.ticks(Limit.IDLE_STATUS_INTERVAL));
    }
}

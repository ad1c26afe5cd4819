package dev.quorate.core.smr.replica;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;

/**
 * Lets a backup catch up while the primary's uplink is full. Connections share that uplink equally, so the queue to a backup that has
 * fallen behind would never shrink. The primary therefore lets its proposals commit now and then, and pauses for a quarter of the view
 * timeout. It then works {@value #WORK_FACTOR} times as long, which bounds what a backup gains by lying.
 */
final class Respite {
    private static final int WORK_FACTOR = 2;
    /** A pause may have spanned an outage. */
    private static final int MOST_TIMEOUTS_OF_WORK = 10;

    private final long pauseTicks;
    private final long mostTicksToWork;
    private boolean isRunning;
    private long idleTicks;
    private long ticksToWork;

    Respite(Limits limits) {
        long timeoutTicks = limits.get(Limit.VIEW_TIMEOUT) / limits.get(Limit.STATUS_INTERVAL);
        pauseTicks = timeoutTicks / 4;
        mostTicksToWork = MOST_TIMEOUTS_OF_WORK * timeoutTicks;
    }

    void beginIfDue() {
        isRunning |= ticksToWork == 0;
    }

    /** A status interval has passed. */
    void onTick(boolean hasOpenProposals) {
        ticksToWork = isRunning ? Math.min(mostTicksToWork, ticksToWork + WORK_FACTOR) : Math.max(0, ticksToWork - 1);
        if (isRunning && !hasOpenProposals && ++idleTicks > pauseTicks) {
            isRunning = false;
            idleTicks = 0;
        }
    }

    boolean isRunning() {
        return isRunning;
    }
}

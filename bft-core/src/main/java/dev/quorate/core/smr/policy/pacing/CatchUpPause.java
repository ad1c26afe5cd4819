package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.link.Recent;

/**
 * Lets a backup catch up while the primary's uplink is full. Connections share that uplink equally, so the queue to a backup that has
 * fallen behind would never shrink. The primary therefore lets its proposals commit now and then, and pauses for a quarter of the view
 * timeout. It then works {@value #WORK_FACTOR} times as long, which bounds what a backup gains by lying.
 *
 * <p>Without this, the backup catches up too late in the row {@code straggler-on-full-links}.
 */
final class CatchUpPause {
    private static final int WORK_FACTOR = 2;
    /** A pause may have spanned an outage. */
    private static final int MOST_TIMEOUTS_OF_WORK = 10;

    private static final int TICKS_OF_REPORT = 3;

    /** Reports are compared with this replica's position of a few ticks ago, because they take time to arrive. */
    private final Recent executedBefore = Recent.lowest(TICKS_OF_REPORT);

    private final Pipeline pipeline;
    private final Readings readings;
    private final long pauseTicks;
    private final long mostTicksToWork;
    private boolean isRunning;
    private long idleTicks;
    private long ticksToWork;

    CatchUpPause(Limits limits, Pipeline pipeline, Readings readings) {
        this.pipeline = pipeline;
        this.readings = readings;
        long timeoutTicks = Math.max(1, limits.ticks(Limit.VIEW_TIMEOUT));
        pauseTicks = timeoutTicks / 4;
        mostTicksToWork = MOST_TIMEOUTS_OF_WORK * timeoutTicks;
    }

    /** A backup has reported its position. */
    void onPeerExecuted(SequenceNumber executed) {
        long lag = executedBefore.value(readings.ticks()).orElse(0) - executed.value();
        isRunning |= ticksToWork == 0 && !pipeline.hasRoom() && lag > pipeline.open();
    }

    /** A status interval has passed. */
    void onTick(SequenceNumber executed) {
        executedBefore.add(executed.value(), readings.ticks());
        ticksToWork = isRunning ? Math.min(mostTicksToWork, ticksToWork + WORK_FACTOR) : Math.max(0, ticksToWork - 1);
        if (isRunning && pipeline.open() == 0 && ++idleTicks > pauseTicks) {
            isRunning = false;
            idleTicks = 0;
        }
    }

    boolean isRunning() {
        return isRunning;
    }
}

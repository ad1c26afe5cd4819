package dev.quorate.core.smr.view;

import dev.quorate.core.SequenceNumber;

/**
 * Measures how long the primary has kept a replica or a client waiting for a stable checkpoint. A primary with nothing
 * else to order must propose null batches, or they would wait for ever.
 */
final class CheckpointWait {
    private SequenceNumber stable = SequenceNumber.ZERO;
    private SequenceNumber scheduled = SequenceNumber.ZERO;
    private long ticks;

    /** A new view: its primary gets the full timeout. */
    void startOver() {
        ticks = 0;
    }

    /**
     * A status interval has passed.
     *
     * @param isNeeded whether somebody waits for a checkpoint that is not stable yet
     * @param stableNow the last stable checkpoint
     * @param isIdle whether this replica is ready to execute, but has no batch
     * @param scheduledNow the last position ordered, null batches included
     * @return for how many intervals the primary could have ordered something, but did not
     */
    long onTick(boolean isNeeded, SequenceNumber stableNow, boolean isIdle, SequenceNumber scheduledNow) {
        if (!isNeeded || stableNow.isAfter(stable) || !scheduledNow.equals(scheduled)) {
            ticks = 0;
        } else if (isIdle) {
            ticks++;
        }
        stable = stableNow;
        scheduled = scheduledNow;
        return ticks;
    }
}

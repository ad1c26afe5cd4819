package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.SequenceNumber;

/** Decides when to report that a window is used up and does not move. */
public final class StallAlarm {
    /** Between the status intervals of a busy and of an idle replica: seconds, by default. */
    private static final int PATIENCE_TICKS = 20;

    private SequenceNumber low = SequenceNumber.ZERO;
    private int ticks;

    /**
     * A status interval has passed.
     *
     * @param lowNow the last stable checkpoint
     * @param usedUp whether everything after it that may be ordered has been executed
     * @return whether it is time to report the stall, for the first time or again
     */
    public boolean onTick(SequenceNumber lowNow, boolean usedUp) {
        boolean stuck = usedUp && lowNow.equals(low);
        ticks = stuck ? ticks + 1 : 0;
        low = lowNow;
        return stuck && ticks % PATIENCE_TICKS == 0;
    }
}

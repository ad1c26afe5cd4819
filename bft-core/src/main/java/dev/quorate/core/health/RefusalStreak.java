package dev.quorate.core.health;

/**
 * Whether a replica keeps refusing what the others commit. Only the next proposal shows that the cause is gone, and an idle cluster
 * has none. So a streak expires when the time since its last refusal exceeds its own length. A burst of stale proposals after a pause
 * therefore expires almost at once.
 */
final class RefusalStreak {
    private static final long LONGEST_AFTERMATH_NANOS = 30_000_000_000L;

    private long refusals;
    private long firstAt;
    private long lastAt;

    /** @param inRow see {@link dev.quorate.core.smr.Voting#refusals} */
    void update(long inRow, long now) {
        if (refusals == 0 || inRow < refusals) {
            firstAt = now;
        }
        if (inRow != refusals) {
            lastAt = now;
        }
        refusals = inRow;
    }

    boolean lasts(long now) {
        return refusals > 0 && now - lastAt < Math.min(lastAt - firstAt, LONGEST_AFTERMATH_NANOS);
    }
}

package dev.quorate.usig;

/**
 * The write budget: how many identifiers a device that wears out may still create. The budget refills at a steady rate, up to
 * {@code burst}.
 *
 * <p>A primary orders requests only while something is left. Everything else, such as votes and view changes, may draw on the
 * reserve. When that is exhausted too, {@link Usig#createUi} waits for the refill.
 *
 * @param left at most {@code burst}; negative while the reserve is in use
 * @param burst the size of a full budget, excluding the reserve; at least {@link #MIN_BURST}
 * @param reserve how far {@code left} may fall below 0
 */
public record UsigBudget(long left, long burst, long reserve) {
    /** A backup with less than this does not expect the primary to have anything left, because their budgets differ a little. */
    public static final int MARGIN = 16;

    public static final int MIN_BURST = 2 * MARGIN;

    /** Returns whether requests wait for the refill. */
    public boolean isSpent() {
        return left <= 0;
    }

    /** Returns whether requests may be waiting for the refill at another replica. */
    public boolean isLow() {
        return left < MARGIN;
    }

    /** Returns whether the reserve is exhausted too, so that every identifier waits for the refill. */
    public boolean isExhausted() {
        return left <= -reserve;
    }
}

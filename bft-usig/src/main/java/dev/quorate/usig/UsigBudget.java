package dev.quorate.usig;

/**
 * How many identifiers a device that wears out may still make. The budget refills at a steady rate, up to {@code burst}.
 *
 * <p>A primary orders requests only while something is left. Everything else, such as votes and view changes, may draw on the reserve.
 * When that is gone too, {@link Usig#createUi} waits for the refill.
 *
 * @param left at most {@code burst}; negative while the reserve is in use
 * @param burst what a full budget holds, without the reserve; at least {@link #MIN_BURST}
 * @param reserve how far {@code left} may fall below 0
 */
public record UsigBudget(long left, long burst, long reserve) {
    /** A backup with less than this does not expect the primary to have anything left, because their budgets differ a little. */
    public static final int MARGIN = 16;

    public static final int MIN_BURST = 2 * MARGIN;

    /** Whether requests wait for the refill. */
    public boolean isSpent() {
        return left <= 0;
    }

    /** Whether requests may be waiting for the refill at another replica. */
    public boolean isLow() {
        return left < MARGIN;
    }

    /** Whether the reserve is gone too, so that every identifier waits for the refill. */
    public boolean isExhausted() {
        return left <= -reserve;
    }
}

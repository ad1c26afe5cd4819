package dev.quorate.core.smr.policy.timeout;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.smr.Carryover;
import java.time.Duration;
import java.util.Optional;

/**
 * The view timeout: for how long a primary may be silent.
 *
 * <p>It follows from this replica's {@link Backlog} alone (docs/internals/liveness.md). It doubles at the end of a tenure if work is stuck.
 * It halves after a short tenure and {@value #BATCHES} batches in which no work was stuck and no silence lasted a quarter of the timeout.
 *
 * <p>In MinBFT, the time includes that of {@value #UIS} UIs. A request waits for four in a row: primary and backup each finish the
 * one that they have begun, and then make that for its batch. The rest allows for batches before it, and for slower devices.
 * In PBFT, a signature by an external key counts as a UI.
 */
public final class ViewTimeout {
    private static final int MAX_DOUBLINGS = 6;
    private static final int BATCHES = 32;
    private static final int UIS = 8;

    private final long timeoutMillis;
    private final long intervalMillis;
    private final Backlog backlog;
    private long uiMillis;
    private int doublings;
    private long ticksToNextDoubling;

    /** Since the last long wait. */
    private long calmTicks;

    private int calmBatches;

    public ViewTimeout(Limits limits, Backlog backlog) {
        this.backlog = backlog;
        this.timeoutMillis = limits.get(Limit.VIEW_TIMEOUT);
        this.intervalMillis = limits.get(Limit.STATUS_INTERVAL);
    }

    public Carryover.Timing carryover(Carryover.Tenure tenure) {
        return new Carryover.Timing(
                doublings, uiMillis, Optional.of(tenure), calmTicks, calmBatches, backlog.carryover());
    }

    /** Takes over the timeout of the last epoch. */
    public void inherit(Carryover.Timing earlier) {
        doublings = earlier.doublings();
        uiMillis = Math.max(uiMillis, earlier.uiMillis());
        calmTicks = earlier.calmTicks();
        calmBatches = earlier.calmBatches();
        backlog.inherit(earlier.backlog());
    }

    /** From now on, one UI takes this long. */
    public void allowForUis(long millis) {
        uiMillis = millis;
    }

    /** How long a correct primary may keep a request waiting because of the USIGs alone. */
    public long millisForUis() {
        return UIS * uiMillis;
    }

    public boolean hasTimeForUis(int count) {
        return 2 * uiMillis * count < millis();
    }

    /** How long a NEW-VIEW may take. */
    public Duration duration() {
        return Duration.ofMillis(millis());
    }

    private long millis() {
        return (timeoutMillis << doublings) + millisForUis();
    }

    /** The timeout in status intervals. */
    public long ticks() {
        return ticksOf(millis(), intervalMillis);
    }

    /** The same without doublings and UIs. */
    long configuredTicks() {
        return ticksOf(timeoutMillis, intervalMillis);
    }

    public static long longestTicks(Limits limits) {
        return ticksOf(limits.get(Limit.VIEW_TIMEOUT), limits.get(Limit.STATUS_INTERVAL)) << MAX_DOUBLINGS;
    }

    /** At least two, since the first interval may end as soon as a request arrives. */
    private static long ticksOf(long millis, long intervalMillis) {
        return Math.max(2, Math.ceilDiv(millis, intervalMillis));
    }

    /** A status interval has passed. */
    public void onTick(long silentTicks) {
        ticksToNextDoubling--;
        calmTicks++;
        if (backlog.hasStuckWork() || 4 * silentTicks > Math.max(4, ticks())) {
            calmTicks = 0;
            calmBatches = 0;
        }
    }

    /** A batch has been executed. */
    public void onBatch() {
        if (doublings > 0 && ++calmBatches >= BATCHES && calmTicks >= Tenure.TIMEOUTS * ticks()) {
            doublings--;
            calmBatches = 0;
        }
    }

    /** A replica that catches up passes many views in a moment. So doublings are at least a timeout apart. */
    void onTenureEnded() {
        backlog.onTenureEnded(ticks());
        if (backlog.hasStuckWork() && ticksToNextDoubling <= 0) {
            ticksToNextDoubling = ticks();
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
    }
}

package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.time.Duration;

/**
 * How long a replica waits for a primary: for its NEW-VIEW, and for each request that it has to order.
 *
 * <p>The time doubles when it was too short: it ran out in a view that had executed nothing yet, or that made progress
 * while the request waited. If the view had worked and then stopped, the primary has failed, and the next one gets the
 * same time.
 *
 * <p>The time halves after {@value #BATCHES} batches if no request waited for more than a quarter of it meanwhile. So
 * where everything is slow it grows until it fits, and then stays.
 *
 * <p>In MinBFT, the time includes that of {@value #UIS} UIs. A request waits for four in a row: primary and backup each finish the
 * one that they have begun, and then make that for its batch. The rest allows for batches before it, and for slower devices.
 */
final class Patience {
    private static final int MAX_DOUBLINGS = 6;
    private static final int BATCHES = 32;
    private static final int UIS = 8;

    private final long timeoutMillis;
    private final long intervalMillis;

    private long uiMillis;
    private int doublings;
    private boolean wasTooShort;
    /** Whether this view began only after the time had run out, and has executed nothing since. */
    private boolean beganLate;
    /** Whether a batch was executed in this view. Assumed true for the first view after a start. */
    private boolean worked = true;

    private long ticksSinceBatch;
    /** Since the last {@value #BATCHES} batches, or since the view began. */
    private long longestWait;

    private int batches;

    Patience(Limits limits) {
        timeoutMillis = limits.get(Limit.VIEW_TIMEOUT);
        intervalMillis = limits.get(Limit.STATUS_INTERVAL);
    }

    int doublings() {
        return doublings;
    }

    /** Takes over the timeout of the last epoch. */
    void inherit(int earlierDoublings) {
        doublings = earlierDoublings;
    }

    long uiMillis() {
        return uiMillis;
    }

    /** From now on, one UI takes this long. */
    void allowForUis(long millis) {
        uiMillis = millis;
    }

    /** How long a correct primary may keep a request waiting because of the USIGs alone. */
    long millisForUis() {
        return UIS * uiMillis;
    }

    /** How long a NEW-VIEW may take. */
    Duration timeout() {
        return Duration.ofMillis(millis());
    }

    private long millis() {
        return (timeoutMillis << doublings) + millisForUis();
    }

    /**
     * How many status intervals may end while a request waits: at least two, since the first may end as soon as the
     * request arrives.
     */
    long ticks() {
        return Math.max(2, (millis() + intervalMillis - 1) / intervalMillis);
    }

    /** A status interval has passed, and the oldest request has waited for {@code oldestWaiting} of them. */
    void onTick(long oldestWaiting) {
        ticksSinceBatch++;
        onWaited(oldestWaiting);
    }

    /** Something has waited so many ticks to be ordered. */
    void onWaited(long ticks) {
        longestWait = Math.max(longestWait, ticks);
    }

    /** The time has run out: for the NEW-VIEW, or for the request that has waited longest. */
    void runOut() {
        wasTooShort |= !worked || ticksSinceBatch < longestWait;
    }

    /** A batch has been executed. */
    void onBatch() {
        worked = true;
        beganLate = false;
        ticksSinceBatch = 0;
        if (++batches == BATCHES) {
            if (doublings > 0 && 4 * longestWait <= ticks()) {
                doublings--;
            }
            batches = 0;
            longestWait = 0;
        }
    }

    /** The replica enters its view. If that is late, the wishes that are under way may end the view at once. */
    void onEntered() {
        boolean isLate = wasTooShort;
        startOver();
        beganLate = isLate;
    }

    /** The replica leaves its view. */
    void onLeft() {
        if ((wasTooShort || beganLate) && doublings < MAX_DOUBLINGS) {
            doublings++;
        }
        startOver();
    }

    /** The next primary's timeout starts now. */
    private void startOver() {
        beganLate = false;
        wasTooShort = false;
        worked = false;
        ticksSinceBatch = 0;
        longestWait = 0;
        batches = 0;
    }
}

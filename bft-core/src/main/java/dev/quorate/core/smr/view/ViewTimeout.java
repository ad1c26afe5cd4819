package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The view timeout: for how long a primary may be silent.
 *
 * <p>A primary <i>fails</i> if the timeout runs out in its view. The last {@code f} primaries that failed may all be faulty, so the
 * timeout doubles only when yet another one fails. It halves after {@value #BATCHES} batches if no silence among them lasted for more
 * than a quarter of it. So where everything is slow it grows until it fits, and then stays.
 *
 * <p>In MinBFT, the time includes that of {@value #UIS} UIs. A request waits for four in a row: primary and backup each finish the
 * one that they have begun, and then make that for its batch. The rest allows for batches before it, and for slower devices.
 */
final class ViewTimeout {
    private static final int MAX_DOUBLINGS = 6;
    private static final int BATCHES = 32;
    private static final int UIS = 8;

    private final long timeoutMillis;
    private final long intervalMillis;
    private final int f;
    private long uiMillis;
    private int doublings;
    /** The last {@code f} primaries under which the time ran out, the oldest first. */
    private final Set<ReplicaId> failed = new LinkedHashSet<>();

    private boolean hasRunOut;
    /** Since the last {@value #BATCHES} batches, or since the view began. */
    private long longestSilence;

    private int batches;

    ViewTimeout(Limits limits, int f) {
        this.timeoutMillis = limits.get(Limit.VIEW_TIMEOUT);
        this.intervalMillis = limits.get(Limit.STATUS_INTERVAL);
        this.f = f;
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
    Duration duration() {
        return Duration.ofMillis(millis());
    }

    private long millis() {
        return (timeoutMillis << doublings) + millisForUis();
    }

    /** The timeout in status intervals: at least two, since the first may end as soon as a request arrives. */
    long ticks() {
        return Math.max(2, (millis() + intervalMillis - 1) / intervalMillis);
    }

    /** The primary has been silent for so many ticks. */
    void onSilence(long ticks) {
        longestSilence = Math.max(longestSilence, ticks);
    }

    /** The time has run out: for the NEW-VIEW, or for the next batch. */
    void runOut() {
        hasRunOut = true;
    }

    /** A batch has been executed. */
    void onBatch() {
        if (++batches == BATCHES) {
            if (4 * longestSilence <= Math.max(4, ticks())) {
                doublings = Math.max(0, doublings - 1);
                failed.clear();
            }
            batches = 0;
            longestSilence = 0;
        }
    }

    /** The replica leaves the view of this primary. */
    void onLeft(ReplicaId primary) {
        if (hasRunOut && failed.add(primary) && failed.size() > f) {
            failed.remove(failed.iterator().next());
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        hasRunOut = false;
        longestSilence = 0;
        batches = 0;
    }
}

package dev.quorate.core.smr.view;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Carryover;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The view timeout: for how long a primary may be silent.
 *
 * <p>A primary <i>fails</i> if the timeout runs out in its view. The last {@code f} primaries that failed may all be faulty, so the
 * timeout doubles only when yet another one fails. A primary is <i>quick</i> if no silence among {@value #BATCHES} batches lasts
 * for more than a quarter of the timeout. No primary halves the timeout alone: either {@code f} others were quick before it, or it has
 * outlasted two tenures, so that nobody can have been waiting.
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

    /** The primaries that were quick since the timeout last changed. */
    private final Set<ReplicaId> quick = new TreeSet<>();

    private long ticksInOffice;
    private boolean hasRunOut;
    /** Since the last {@value #BATCHES} batches, or since the view began. */
    private long longestSilence;

    private int batches;

    ViewTimeout(Limits limits, int f) {
        this.timeoutMillis = limits.get(Limit.VIEW_TIMEOUT);
        this.intervalMillis = limits.get(Limit.STATUS_INTERVAL);
        this.f = f;
    }

    Carryover.Timing carryover(Carryover.Tenure tenure) {
        return new Carryover.Timing(doublings, uiMillis, Optional.of(tenure), List.copyOf(failed), List.copyOf(quick));
    }

    /** Takes over the timeout of the last epoch. */
    void inherit(Carryover.Timing earlier) {
        doublings = earlier.doublings();
        uiMillis = Math.max(uiMillis, earlier.uiMillis());
        failed.addAll(earlier.failed());
        quick.addAll(earlier.quick());
    }

    /** From now on, one UI takes this long. */
    void allowForUis(long millis) {
        uiMillis = millis;
    }

    /** How long a correct primary may keep a request waiting because of the USIGs alone. */
    long millisForUis() {
        return UIS * uiMillis;
    }

    boolean hasTimeForUis(int count) {
        return 2 * uiMillis * count < millis();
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

    /** A status interval has passed in a view, whose primary has been silent for so many ticks. */
    void onTick(long silentTicks) {
        ticksInOffice++;
        longestSilence = Math.max(longestSilence, silentTicks);
    }

    /** The time has run out: for the NEW-VIEW, or for the next batch. */
    void runOut() {
        hasRunOut = true;
    }

    /** A batch has been executed. */
    void onBatch(ReplicaId primary) {
        if (++batches == BATCHES) {
            if (4 * longestSilence <= Math.max(4, ticks())) {
                onQuick(primary);
            }
            batches = 0;
            longestSilence = 0;
        }
    }

    private void onQuick(ReplicaId primary) {
        quick.add(primary);
        if (quick.size() > f || ticksInOffice >= 2 * Tenure.TIMEOUTS * ticks()) {
            doublings = Math.max(0, doublings - 1);
            failed.clear();
            quick.clear();
        }
    }

    /** The replica leaves the view of this primary. */
    void onLeft(ReplicaId primary) {
        if (hasRunOut && failed.add(primary) && failed.size() > f) {
            failed.remove(failed.iterator().next());
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
            quick.clear();
        }
        ticksInOffice = 0;
        hasRunOut = false;
        longestSilence = 0;
        batches = 0;
    }
}

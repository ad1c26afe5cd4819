package dev.quorate.core.smr.replica;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Recent;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how many proposals a primary has open at a time. On long links, many open proposals keep the links busy. Where CPUs
 * are the limit, they only queue behind each other, and need more votes for the same requests.
 *
 * <p>This works like TCP Vegas (Brakmo and Peterson 1995). The usual time of a proposal, less the best recent time, is the time
 * that it spends in queues. The depth is chosen so that about one proposal is in a queue.
 */
final class Pipeline {
    /** For how long the best time counts at least. */
    private static final long PERIOD_MILLIS = 10_000;
    /** The weight of the latest proposal in the usual time. */
    private static final double SHARE_OF_LATEST = 0.1;

    private record Open(SequenceNumber at, long sinceMillis) {}

    private final int deepest;
    private final Deque<Open> open = new ArrayDeque<>();
    private double usualMillis;
    private final Recent best = Recent.lowest(PERIOD_MILLIS);
    private long bestMillis;

    /** @param deepest how many may be open at most */
    Pipeline(int deepest) {
        this.deepest = deepest;
    }

    /** How many proposals may ever be open. */
    int deepest() {
        return deepest;
    }

    /** How many proposals with requests may be open now. */
    int depth() {
        double waits = usualMillis - bestMillis;
        return waits <= 0 ? deepest : (int) Math.max(1, Math.min(deepest, usualMillis / waits));
    }

    void onProposed(SequenceNumber at, long nowMillis) {
        open.add(new Open(at, nowMillis));
    }

    /** Everything up to {@code last} is ordered. */
    void onOrdered(SequenceNumber last, long nowMillis) {
        while (!open.isEmpty() && !open.element().at().isAfter(last)) {
            long millis = nowMillis - open.remove().sinceMillis();
            if (millis >= 0) { // Else the clock was set back, and this would be the best time of all.
                add(Math.max(1, millis), nowMillis); // A millisecond clock measures 0 for anything shorter.
            }
        }
    }

    /** The view has changed: stops waiting for the open proposals. */
    void startOver() {
        open.clear();
    }

    private void add(long millis, long nowMillis) {
        best.add(millis, nowMillis);
        bestMillis = best.value(nowMillis).orElseThrow();
        usualMillis = usualMillis == 0 ? millis : usualMillis + SHARE_OF_LATEST * (millis - usualMillis);
    }
}

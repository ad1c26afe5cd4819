package dev.quorate.core.smr.policy.pacing;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.smr.policy.link.Recent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how many proposals a primary has open at a time. On long links, many open proposals keep the links busy. Where CPUs
 * are the limit, they only queue behind each other, and need more votes for the same requests.
 *
 * <p>This works like TCP Vegas (Brakmo and Peterson 1995). The usual time of a proposal, less the best recent time, is the time
 * that it spends in queues. The depth is chosen so that about one proposal is in a queue.
 *
 * <p>The depth does not bound bytes: on a full link, a few large proposals could outlast the view timeout. So proposals also pass
 * a {@link CongestionWindow}, which keeps their time in queues below a quarter of that timeout, or half of it with stripes.
 */
final class Pipeline {
    /** For how long the best time counts at least. */
    private static final long PERIOD_MILLIS = 10_000;
    /** The weight of the latest proposal in the usual time. */
    private static final double SHARE_OF_LATEST = 0.1;

    private static final long NANOS_PER_MILLI = 1_000_000;

    private record Open(SequenceNumber at, long sinceMillis, int bytes, long mostBaseMillis) {}

    private final int deepest;
    /** How many uplinks a proposal crosses: the primary's and, with stripes, a relay's. The allowed queueing time scales with it. */
    private final int hops;

    private final CongestionWindow window = new CongestionWindow();
    private final Deque<Open> open = new ArrayDeque<>();
    private double usualMillis;
    private final Recent best = Recent.lowest(PERIOD_MILLIS);
    private long bestMillis;

    /** @param deepest how many may be open at most */
    Pipeline(int deepest, Duration viewTimeout, boolean isStriped) {
        this.hops = isStriped ? 2 : 1;
        this.deepest = deepest;
        window.configure(hops * viewTimeout.toNanos() / 4);
    }

    /** Whether the links have room for more requests. They can always carry one batch while another is voted on. */
    boolean hasRoom() {
        return window.hasRoom() || open.size() < 2;
    }

    long windowBytes() {
        return window.bytes();
    }

    /** Whether a request of this size alone fills the window. */
    boolean exceedsWindow(long bytes) {
        return bytes > window.bytes();
    }

    /** The size of an open proposal that alone fills the window, and whose copies all cross the primary's uplink; otherwise 0. */
    long blockingBytes() {
        long largest = open.stream().mapToLong(Open::bytes).reduce(0, Math::max);
        return hops == 1 && exceedsWindow(largest) ? largest : 0;
    }

    /** Whether open proposals that are each smaller than this would fill the smallest window. */
    boolean isBusyWithLessThan(long bytes) {
        return open.stream().mapToLong(Open::bytes).filter(its -> its < bytes).sum() >= CongestionWindow.MIN_BYTES;
    }

    /** How many proposals with a time are open. */
    int open() {
        return open.size();
    }

    long openBytes() {
        return open.stream().mapToLong(Open::bytes).sum();
    }

    /** The size at which a batch is full, if so many are to fit into the window. A shallower pipeline needs larger ones to fill it. */
    long batchBytes(int batches) {
        return Math.max(CongestionWindow.MIN_BYTES / 2, window.bytes() / Math.min(hops * batches, deepest));
    }

    /** The shortest time in which a proposal was lately ordered. */
    long bestMillis() {
        return bestMillis;
    }

    long bestNanos() {
        return bestMillis * NANOS_PER_MILLI;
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

    /** @param mostBaseMillis any time beyond this counts as spent in queues, even if no proposal was faster */
    void onProposed(SequenceNumber at, long nowMillis, int bytes, long mostBaseMillis) {
        open.add(new Open(at, nowMillis, bytes, mostBaseMillis));
        window.onSent(bytes);
    }

    /** Everything up to {@code last} is ordered. */
    void onOrdered(SequenceNumber last, long nowMillis) {
        while (!open.isEmpty() && !open.element().at().isAfter(last)) {
            Open done = open.remove();
            long millis = Math.max(1, nowMillis - done.sinceMillis()); // The clock measures 0 for anything shorter.
            // If the clock was set back, this would be the best time of all.
            if (nowMillis >= done.sinceMillis()) {
                add(millis, nowMillis);
                window.onMeasured(
                        Math.min(millis, done.mostBaseMillis()) * NANOS_PER_MILLI, nowMillis * NANOS_PER_MILLI);
            }
            window.onResult(done.bytes(), millis * NANOS_PER_MILLI);
        }
    }

    /** The view has changed: stops waiting for the open proposals. */
    void startOver() {
        open.clear();
        window.onLoss();
    }

    private void add(long millis, long nowMillis) {
        best.add(millis, nowMillis);
        bestMillis = best.value(nowMillis).orElseThrow();
        usualMillis = usualMillis == 0 ? millis : usualMillis + SHARE_OF_LATEST * (millis - usualMillis);
    }
}

package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.policy.link.Recent;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * How long this replica's own service has recently taken to finish a batch, including the wait for earlier ones. No other primary
 * would save clients that time, unless it is that of a snapshot.
 *
 * <p>Bound: one entry for each position of the window.
 */
final class ServiceLag {
    private record Given(SequenceNumber upTo, long tick) {}

    private static final long NOT_COMPARED = -1;

    private final Deque<Given> unfinished = new ArrayDeque<>();
    private final Recent longest;
    private long tick;
    /** For comparisons, which status intervals are too coarse for: when each unfinished position was given, by the wall clock. */
    private final Deque<Long> givenMillis = new ArrayDeque<>();

    /** The longest lag in each recent status interval in which something was finished, by tick. */
    private final NavigableMap<Long, Long> recentMillis = new TreeMap<>();

    private final long memoryTicks;

    /** @param memoryTicks for how many status intervals a lag is remembered at least */
    ServiceLag(long memoryTicks) {
        longest = Recent.highest(memoryTicks);
        this.memoryTicks = memoryTicks;
    }

    void inherit(long lagTicks) {
        longest.add(lagTicks, tick);
    }

    /** @param isCompared whether its lag counts in {@link #millis} */
    void onGiven(long nowMillis, boolean isCompared) {
        givenMillis.add(isCompared ? nowMillis : NOT_COMPARED);
    }

    void onFinished(long nowMillis) {
        long given = givenMillis.isEmpty() ? NOT_COMPARED : givenMillis.remove();
        if (given != NOT_COMPARED) {
            recentMillis.merge(tick, Math.max(0, nowMillis - given), Math::max);
        }
    }

    /** The recent lags in milliseconds, rounded up: the longest of each status interval. */
    LongSummaryStatistics millis() {
        return recentMillis.values().stream().mapToLong(lag -> lag + 1).summaryStatistics();
    }

    /** A status interval has passed. The service was given everything up to {@code given}, and is done up to {@code finished}. */
    void onTick(SequenceNumber given, SequenceNumber finished) {
        tick++;
        recentMillis.headMap(tick - memoryTicks).clear();
        if (!given.isAfter(finished)) {
            givenMillis.clear(); // A service with a damaged map has dropped its batches.
        }
        unfinished.removeIf(
                earlier -> !earlier.upTo().isAfter(finished) || earlier.upTo().isAfter(given));
        if (given.isAfter(unfinished.isEmpty() ? finished : unfinished.getLast().upTo())) {
            unfinished.add(new Given(given, tick));
        }
        longest.add(unfinished.isEmpty() ? 0 : tick - unfinished.getFirst().tick(), tick);
    }

    /** The longest recent lag, in status intervals. */
    long ticks() {
        return longest.value(tick).orElse(0);
    }
}

package dev.quorate.core.smr.view;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.smr.Recent;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long this replica's own service has recently taken to finish a batch, including the wait for earlier ones. No other primary
 * would save clients that time.
 *
 * <p>Bound: one entry for each position of the window.
 */
final class ServiceLag {
    private record Given(SequenceNumber upTo, long tick) {}

    private final Deque<Given> unfinished = new ArrayDeque<>();
    private final Recent longest;
    private long tick;

    /** @param memoryTicks for how many status intervals a lag is remembered at least */
    ServiceLag(long memoryTicks) {
        longest = Recent.highest(memoryTicks);
    }

    /** A status interval has passed. The service was given everything up to {@code given}, and is done up to {@code finished}. */
    void onTick(SequenceNumber given, SequenceNumber finished) {
        tick++;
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

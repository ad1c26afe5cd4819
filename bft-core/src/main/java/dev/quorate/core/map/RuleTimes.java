package dev.quorate.core.map;

import dev.quorate.core.ClientId;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/**
 * Limits the watch rule to an eighth of the service's time for each client, with a token bucket. Watches are not replicated, so
 * measured time may delay their answers or cause a gap.
 *
 * <p>Bound: one entry for each client that has watched.
 */
final class RuleTimes {
    private static final int PARTS = 8;

    /** So much may be used at once, so that neither cold code nor a garbage collection causes a gap. */
    private static final long BURST_NANOS = Duration.ofMillis(250).toNanos();

    /** No run counts for more, since the process may have been paused. */
    private static final long LONGEST_NANOS = Duration.ofSeconds(2).toNanos();

    /** When each client's bucket is full again. */
    private final Map<ClientId, Long> fullAt = new TreeMap<>();

    boolean hasTime(ClientId client, long now) {
        return fullAt.getOrDefault(client, now) - now < PARTS * BURST_NANOS;
    }

    void charge(ClientId client, long began, long ended) {
        long debt = Math.max(0, fullAt.getOrDefault(client, began) - began);
        fullAt.put(client, began + debt + PARTS * Math.min(ended - began, LONGEST_NANOS));
    }
}

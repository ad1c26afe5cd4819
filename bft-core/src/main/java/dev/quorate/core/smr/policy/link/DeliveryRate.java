package dev.quorate.core.smr.policy.link;

import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Measures how fast one source delivers. Its window is what it has delivered in one round trip plus {@value #QUEUE_TICKS} ticks. So the
 * window doubles in each round trip until answers queue for that long, and other messages wait no longer behind them.
 */
final class DeliveryRate {
    private static final long QUEUE_TICKS = 2;

    /** Measurements expire if the source delivers nothing for so long. */
    private static final long MEMORY_TICKS = 100;

    private final NavigableMap<Long, Long> bytesByTick = new TreeMap<>();
    private final Recent slowest = Recent.highest(MEMORY_TICKS / 2);
    private long roundTripTicks = Long.MAX_VALUE;
    private long windowBytes;

    void onDelivered(long bytes, long latencyTicks, long now) {
        roundTripTicks = Math.min(roundTripTicks, latencyTicks);
        slowest.add(latencyTicks, now);
        bytesByTick.merge(now, bytes, Long::sum);
        bytesByTick.headMap(now - roundTripTicks - QUEUE_TICKS).clear();
        windowBytes = bytesByTick.values().stream().mapToLong(Long::longValue).sum();
    }

    void expire(long now) {
        if (!bytesByTick.isEmpty() && now - bytesByTick.lastKey() > MEMORY_TICKS) {
            bytesByTick.clear();
            roundTripTicks = Long.MAX_VALUE;
            windowBytes = 0;
        }
    }

    long windowBytes() {
        return windowBytes;
    }

    /** The longest time that a recent answer took; 0 if there was none. */
    long latencyTicks(long now) {
        return slowest.value(now).orElse(0);
    }
}

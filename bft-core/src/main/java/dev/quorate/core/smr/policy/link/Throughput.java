package dev.quorate.core.smr.policy.link;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** The bytes that were ordered or sent in the last {@value #RETRIES} times {@code clientRetryMillis}, and the least to expect. */
public final class Throughput {
    private static final int RETRIES = 4;

    /** What an uplink of 10 Mbit/s carries beside votes and headers, in the default {@code clientRetryMillis}. */
    private static final long THINNEST_UPLINK_BYTES = 500_000;

    private final long floor;
    private final long periodTicks;
    private final Deque<Long> totals = new ArrayDeque<>(List.of(0L));
    private long total;

    public Throughput(Limits limits, int n) {
        long interval = limits.get(Limit.STATUS_INTERVAL);
        long retry = limits.get(Limit.CLIENT_RETRY);
        floor = Math.max(2, THINNEST_UPLINK_BYTES * interval / retry / Math.max(1, n - 1));
        periodTicks = Math.max(RETRIES, RETRIES * retry / interval);
    }

    public void add(long bytes) {
        total += bytes;
    }

    /** A status interval has passed. */
    public void onTick() {
        totals.add(total);
        if (totals.size() > periodTicks) {
            totals.remove();
        }
    }

    public long recentBytes() {
        return total - totals.element();
    }

    public long bytesPerTick() {
        return recentBytes() / periodTicks;
    }

    /** What a correct primary orders in a status interval on the thinnest link that these limits are meant for. */
    public long floorPerTick() {
        return floor;
    }
}

package dev.quorate.core.smr.policy.primary;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.smr.policy.link.Recent;
import dev.quorate.core.smr.policy.link.Throughput;

/**
 * The extra time for a <i>very large</i> request: one that takes more than half a view timeout at the {@linkplain Throughput least
 * throughput}. It is at most {@value #MOST_TIMEOUTS} view timeouts for each proposal, and half the clients' timeout.
 * A whole call gets at most two thirds of that timeout, so that its client complains before it fails.
 *
 * <p>Without this, backups replace correct primaries and calls fail in the row {@code bulk-thinnest-links}.
 */
final class LargeRequests {
    /** A call waits for two proposals and its own. */
    private static final int PROPOSALS_IN_A_CALL = 3;

    private static final int MOST_TIMEOUTS = 5;

    private final Throughput throughput;
    private final long timeoutTicks;
    private final long mostTicks;
    private final long mostCallTicks;
    private final long maxBytes;
    private final Recent largest;
    private final Recent largestOrdered;
    private long tick;

    LargeRequests(Limits limits, int n) {
        long intervalMillis = limits.get(Limit.STATUS_INTERVAL);
        throughput = new Throughput(limits, n);
        timeoutTicks = Math.max(1, limits.get(Limit.VIEW_TIMEOUT) / intervalMillis);
        mostTicks = Math.min(
                Math.max(1, limits.get(Limit.CLIENT_TIMEOUT) / 2 / intervalMillis), MOST_TIMEOUTS * timeoutTicks);
        mostCallTicks = 2L * limits.get(Limit.CLIENT_TIMEOUT) / 3 / intervalMillis;
        maxBytes = limits.get(Limit.MAX_OPERATION_BYTES);
        largest = Recent.highest(mostTicks + timeoutTicks);
        largestOrdered = Recent.highest(mostTicks + timeoutTicks);
    }

    void onOrdered(long bytes) {
        throughput.add(bytes);
        largestOrdered.add(Math.min(bytes, maxBytes), tick);
        onAnnounced(bytes);
    }

    /** A request of this size may soon be proposed. */
    void onAnnounced(long bytes) {
        largest.add(Math.min(bytes, maxBytes), tick);
    }

    /** A status interval has passed. */
    void onTick() {
        tick++;
        throughput.onTick();
    }

    /** Whether the primary's uplink may be full. */
    boolean isBusy() {
        return ordersMuch() || silentTicks() > 0;
    }

    /** Whether the primary has recently ordered at least half the floor, or a very large request. */
    boolean ordersMuch() {
        return 2 * throughput.bytesPerTick() >= throughput.floorPerTick() || silentTicks(largestOrdered) > 0;
    }

    /** The extra time for a call of this size. No other member can raise it. */
    long ticksForCall(long bytes) {
        return Math.min(mostCallTicks, PROPOSALS_IN_A_CALL * extraTicks(bytes, throughput.floorPerTick()));
    }

    boolean takesLong(long bytes) {
        return extraTicks(bytes, Math.max(throughput.floorPerTick(), throughput.bytesPerTick())) > 0;
    }

    /** For how long the primary may be silent beyond the view timeout. A measured throughput can only shorten that. */
    long silentTicks() {
        return silentTicks(largest);
    }

    private long silentTicks(Recent sizes) {
        long bytes = sizes.value(tick).orElse(0);
        // A single request shows no rate: it may have been in flight for longer than the measurement.
        long measured = throughput.recentBytes() >= 2 * bytes ? throughput.bytesPerTick() / 2 : 0;
        return extraTicks(bytes, Math.max(throughput.floorPerTick(), measured));
    }

    private long extraTicks(long bytes, long bytesPerTick) {
        return Math.max(0, Math.min(mostTicks, bytes / bytesPerTick - timeoutTicks / 2));
    }
}

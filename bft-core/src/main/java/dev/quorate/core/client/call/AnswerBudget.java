package dev.quorate.core.client.call;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.function.IntSupplier;

/**
 * Bounds the calls that a session has in flight by the memory that their answers take at the replicas, because results that exceed
 * {@code keptResultBytes} before they are fetched are lost. The budget is the client's equal share of that limit.
 *
 * <p>An answer's size is not known in advance, so each call counts with the mean of the recent ones. That says little about a sudden
 * burst, which therefore gets a slow start. A new session begins with as many calls as fit at the largest size.
 */
public final class AnswerBudget {
    /** Half of what a replica holds for downloads. */
    private static final int MAX_BYTES = 16 << 20;
    /** Assumes that at most this many clients fetch large results at a time, so that a share stays useful. */
    private static final int MOST_SHARES = 24;
    /** Where slow start begins once the session has had a burst of small answers. */
    private static final int USUAL_BURST = 64;
    /** Until the burst reaches {@link #USUAL_BURST}, it grows by this factor in each round trip. */
    private static final int FIRST_GROWTH = 8;
    /** The latest answer has a weight of at least {@code 1/SMOOTHING} in the mean. */
    private static final int SMOOTHING = 16;

    private final IntSupplier callsUnderWay;
    private long share;
    private long budget;
    private long meanBytes;
    private long burst;
    private long provenCalls;

    public AnswerBudget(IntSupplier callsUnderWay) {
        this.callsUnderWay = callsUnderWay;
    }

    public void configure(ClusterConfig config) {
        Limits limits = config.limits();
        int shares = Math.min(config.clients().size(), MOST_SHARES);
        share = limits.get(Limit.KEPT_RESULT_BYTES) / shares;
        budget = Math.min(MAX_BYTES, share);
        burst = Math.max(Math.max(1, burst), Math.min(USUAL_BURST, budget / limits.get(Limit.MAX_RESULT_BYTES)));
        provenCalls = Math.max(provenCalls, burst);
    }

    /** Records an answer's size, while its call still counts as in flight. */
    public void onAnswer(long bytes) {
        long calls = Math.max(1, callsUnderWay.getAsInt());
        meanBytes += (bytes - meanBytes) / Math.min(SMOOTHING, calls);
        if (bytes * USUAL_BURST <= budget && burst < FIRST_GROWTH * calls) {
            burst = Math.min(USUAL_BURST, burst + FIRST_GROWTH - 1);
        }
        long more = bytes * (provenCalls + 1) <= budget ? 1 : 0;
        provenCalls = Math.max(burst, Math.min(provenCalls + more, 2 * calls));
    }

    public long maxCalls() {
        return Math.min(provenCalls, Math.max(1, budget / Math.max(1, meanBytes)));
    }

    /**
     * How many more calls may start.
     *
     * @param span how many results replicas have to keep, which includes those behind a late one
     */
    public long room(int span) {
        return Math.min(maxCalls() - callsUnderWay.getAsInt(), Math.max(1, share / Math.max(1, meanBytes)) - span);
    }
}

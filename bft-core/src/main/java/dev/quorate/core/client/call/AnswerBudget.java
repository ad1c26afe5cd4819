package dev.quorate.core.client.call;

import java.util.function.IntSupplier;

/**
 * Bounds the calls that a session has in flight by the memory that their answers take at the replicas. An answer's size is not known
 * in advance, so each call counts with the mean of the recent ones. That says little about a sudden burst, which therefore gets a
 * slow start.
 *
 * <p>The budget is 16 MiB. Slow start begins at 64 calls, because results that exceed {@code keptResultBytes} before they are
 * fetched are lost.
 */
public final class AnswerBudget {
    private static final int BYTES = 16 << 20;

    /** With the default limits, replicas keep this many results of any size. */
    private static final int FIRST_CALLS = 64;

    /** The latest answer has a weight of at least {@code 1/SMOOTHING} in the mean. */
    private static final int SMOOTHING = 16;

    private final IntSupplier callsUnderWay;
    private long meanBytes;
    private int provenCalls = FIRST_CALLS;

    public AnswerBudget(IntSupplier callsUnderWay) {
        this.callsUnderWay = callsUnderWay;
    }

    /** Records an answer's size, while its call still counts as in flight. */
    public void onAnswer(int bytes) {
        int calls = Math.max(1, callsUnderWay.getAsInt());
        meanBytes += (bytes - meanBytes) / Math.min(SMOOTHING, calls);
        provenCalls = Math.max(FIRST_CALLS, Math.min(provenCalls + 1, 2 * calls));
    }

    public long maxCalls() {
        return Math.min(provenCalls, Math.max(1, BYTES / Math.max(1, meanBytes)));
    }

    /** How many more calls may start. */
    public long room() {
        return maxCalls() - callsUnderWay.getAsInt();
    }
}

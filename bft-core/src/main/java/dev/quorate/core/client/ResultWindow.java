package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.StateProof;
import dev.quorate.core.smr.CongestionWindow;
import java.util.function.IntSupplier;

/**
 * Bounds the large answers that a session has in flight, and the operations of its fast reads. A result's size is not known in
 * advance, so each call counts with the mean of the recent ones. Small results count as nothing. All times are in nanoseconds.
 */
final class ResultWindow {
    /** The latest result counts for this fraction of the mean. */
    private static final int SMOOTHING = 4;

    /** Links are overloaded if one transfer takes this fraction of the client's timeout. */
    private static final int SLOW_DIVISOR = 4;

    private final CongestionWindow window = new CongestionWindow();
    private final CallTimes times;
    private final Admission admission;
    private final IntSupplier callsUnderWay;
    private int n;
    private long slow;
    private long maxBytes;
    private long meanBytes;
    private long readBytes;

    ResultWindow(CallTimes times, Admission admission, IntSupplier callsUnderWay) {
        this.times = times;
        this.admission = admission;
        this.callsUnderWay = callsUnderWay;
    }

    void configure(ClusterConfig config) {
        n = config.n();
        slow = config.limits().period(Limit.CLIENT_TIMEOUT).toNanos() / SLOW_DIVISOR;
        // Half of what the replicas queue for a client before they drop answers.
        maxBytes = (long) n * Math.max(config.limits().get(Limit.MAX_RESULT_BYTES), StateProof.MAX_BYTES);
        window.configure(slow / 2);
    }

    /** Whether another call may start. The first one always may. */
    boolean hasRoom() {
        return resultBytes() + readBytes < window.bytes() && resultBytes() < maxBytes;
    }

    private long resultBytes() {
        return meanBytes * callsUnderWay.getAsInt();
    }

    boolean expectsBulk() {
        return resultBytes() > Admission.BULK_BYTES;
    }

    boolean isSlow(long transfer) {
        return transfer > slow;
    }

    /** The bytes of the operations of all fast reads in flight. */
    long readBytes() {
        return readBytes;
    }

    void addReadBytes(int change) {
        readBytes += change;
    }

    /**
     * A call is about to end.
     *
     * @param read the bytes of its operation if it is a fast read, otherwise 0
     * @param result the bytes of its answer
     * @param transfer the part of its latency in which it did not wait to be ordered
     */
    void onResult(int read, int result, long latency, long transfer) {
        int bulk = result > Admission.BULK_BYTES ? result : 0;
        meanBytes = meanBytes == 0 ? bulk : (meanBytes * (SMOOTHING - 1) + bulk) / SMOOTHING;
        if (bulk + readBytes > Admission.BULK_BYTES) {
            window.onMeasured(latency, times.now());
            window.resize(read + bulk, latency, resultBytes() + readBytes);
            charge(read, bulk, transfer);
        }
    }

    /** A call ends without its large result, which has been missing for so long. */
    void onAbandoned(long transfer) {
        if (isSlow(transfer)) {
            charge(0, meanBytes, transfer);
        }
    }

    /** The slower the transfer, the dearer the next turn, so that the queues drain. */
    private void charge(long read, long result, long transfer) {
        // Each replica receives a read, but only one sends a result.
        long load = read + result / n;
        admission.onTransferred(isSlow(transfer) ? (int) (load * Math.min(SLOW_DIVISOR, transfer / slow)) : 0);
    }
}

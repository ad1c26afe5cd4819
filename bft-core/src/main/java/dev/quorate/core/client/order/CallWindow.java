package dev.quorate.core.client.order;

import dev.quorate.core.client.link.CallTimes;

/**
 * Allows a session only as many requests in flight as the cluster executes within a third of their timeout, links aside. The congestion window counts
 * bytes, and so cannot see a slow service. All times are in nanoseconds.
 */
final class CallWindow {
    private static final int TARGETS_IN_A_TIMEOUT = 3;

    private final CallTimes times;
    private long size = Integer.MAX_VALUE;

    CallWindow(CallTimes times) {
        this.times = times;
    }

    /** A request has been executed, with at most so many in flight, including itself. */
    void onExecuted(Outstanding request, int inFlight) {
        long latency = times.queuedSince(request.firstSentAt);
        size = 2 * latency <= target() ? size + 1 : Math.max(1, Math.min(size + 1, inFlight * target() / latency));
    }

    long size() {
        return size;
    }

    /**
     * Whether a new request would wait behind one that is already late.
     *
     * @param oldest the oldest request that has not been executed; null if there is none
     */
    boolean isStalled(Outstanding oldest) {
        return oldest != null && times.queuedSince(oldest.firstSentAt) > target();
    }

    private long target() {
        return times.timeout() / TARGETS_IN_A_TIMEOUT;
    }
}

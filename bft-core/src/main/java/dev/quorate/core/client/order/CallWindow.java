package dev.quorate.core.client.order;

import dev.quorate.core.client.link.CallTimes;

/**
 * Limits a session to as many requests in flight as the cluster executes within a third of their timeout, not counting round trips.
 * The congestion window counts bytes, so it cannot detect a slow service. All times are in nanoseconds.
 */
final class CallWindow {
    private static final int TARGETS_IN_A_TIMEOUT = 3;

    /**
     * Cutting a window this small costs more batching than it saves time, so that waits until a call has nearly timed out. Otherwise
     * three times as many calls fail in the row {@code trial-on-overloaded-machines}.
     */
    private static final int FIRST_MINIMUM = 4;

    private final CallTimes times;
    private long size = Integer.MAX_VALUE;
    private long minimum = FIRST_MINIMUM;

    CallWindow(CallTimes times) {
        this.times = times;
    }

    /** @param inFlight how many requests were in flight when this one was sent or executed, whichever is more, including itself */
    void onExecuted(Outstanding request, int inFlight) {
        long latency = times.queuedSince(request.firstSentAt);
        minimum = latency > times.timeout() - times.timeout() / 4 ? 1 : minimum;
        size = 2 * latency <= target()
                ? size + 1
                : Math.max(minimum, Math.min(size + 1, inFlight * target() / latency));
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

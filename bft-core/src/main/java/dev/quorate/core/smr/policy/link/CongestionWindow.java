package dev.quorate.core.smr.policy.link;

/**
 * Bounds the bytes that a sender has in flight: a session's requests, or a primary's proposals. So excess load waits at the sender,
 * and not in queues that other messages share.
 *
 * <p>This works like LEDBAT (RFC 6817). A request's latency, less the lowest latency so far, is the time that it spent in queues.
 * The window grows while that time is below a target, and shrinks while it is above. So long links alone do not shrink it.
 *
 * <p>Links can become slower. So while the window is at its minimum, and the sender causes no queue itself, the lowest latency expires.
 */
public final class CongestionWindow {
    /** The initial and the smallest window. A session with 64 operations of up to 1 KiB is never held back. */
    public static final int MIN_BYTES = 64 << 10;

    /** The lowest latency counts for at least this many times the target. */
    private static final int TARGETS_TO_EXPIRE = 8;

    private long bytes = MIN_BYTES;
    private long inFlight;
    private long targetNanos;
    private long baseNanos;
    /** The lowest latency of the last moments. */
    private Recent recent;

    /** Sets the target, and forgets the lowest latency: the replicas may be in other places now. */
    public void configure(long targetNanos) {
        this.targetNanos = targetNanos;
        baseNanos = Long.MAX_VALUE;
        recent = Recent.lowest(TARGETS_TO_EXPIRE * targetNanos);
    }

    /** Whether another request may be sent. It may exceed the window, so that a request of any size fits. */
    public boolean hasRoom() {
        return inFlight < bytes;
    }

    public long bytes() {
        return bytes;
    }

    public void onSent(int size) {
        inFlight += size;
    }

    /** A request took this long, and was sent only once. Otherwise its latency is ambiguous (Karn's algorithm). */
    public void onMeasured(long latencyNanos, long now) {
        recent.add(latencyNanos, now);
        baseNanos = bytes == MIN_BYTES ? recent.value(now).orElseThrow() : Math.min(baseNanos, latencyNanos);
    }

    /** A request in flight has its result. */
    public void onResult(int size, long latencyNanos) {
        resize(size, latencyNanos, inFlight);
        inFlight -= size;
    }

    /** Adapts the window to a result that came while {@code used} bytes were in flight. In one round trip, it doubles at most, and its used part halves at most. */
    public void resize(int size, long latencyNanos, long used) {
        long queuedNanos = Math.max(0, latencyNanos - baseNanos);
        double offTarget = Math.max(-0.5, 1 - (double) queuedNanos / targetNanos);
        // A window that is hardly used says nothing about a larger one (RFC 7661), beyond what the measured rate
        // carries in the target.
        long proven = (long) (used * Math.max(2, (double) targetNanos / Math.max(1, latencyNanos)));
        if (offTarget < 0 || proven >= bytes) {
            bytes = Math.max(MIN_BYTES, Math.min(bytes, proven) + (long) (offTarget * size));
        }
    }

    /** Everything in flight counts as lost. */
    public void onLoss() {
        bytes = MIN_BYTES;
        inFlight = 0;
    }
}

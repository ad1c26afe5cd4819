package dev.quorate.transport.channel;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Exponential back-off, with jitter so that peers do not all retry at once. Not thread-safe. */
final class BackOff {
    private final long firstNanos;
    private final long lastNanos;
    private long nextNanos;

    BackOff(Duration first, Duration last) {
        this.firstNanos = first.toNanos();
        this.lastNanos = last.toNanos();
        this.nextNanos = firstNanos;
    }

    /** The next delay in nanoseconds, between 50 and 100 % of its nominal value. */
    long nextNanos() {
        long delay = nextNanos;
        nextNanos = Math.min(2 * nextNanos, lastNanos);
        return delay / 2 + ThreadLocalRandom.current().nextLong(delay / 2 + 1);
    }

    /** Returns to the initial delay after a success. */
    void reset() {
        nextNanos = firstNanos;
    }
}

package dev.quorate.objects.load;

import dev.quorate.core.StateMap;
import java.time.Duration;

/** Finds how many rows a batch may have, so that the batches in flight delay another client's call by about a given time. */
final class BatchSize {
    private static final double FIRST_ROWS = 16;
    private static final double STEP = 1.25;

    private final long delayNanos;
    private double rows = FIRST_ROWS;

    /** Below the size of a batch that was refused, perhaps for its budget. It rises slowly, because a row may have been at fault. */
    private double ceiling = StateMap.MAX_WRITES;

    /** Stands for the round trip, which delays nobody. */
    private long leastNanos = Long.MAX_VALUE;

    BatchSize(Duration delay) {
        delayNanos = delay.toNanos();
    }

    int rows() {
        return (int) Math.clamp(rows, 1, ceiling);
    }

    void onAnswered(int count, long nanos) {
        leastNanos = Math.min(leastNanos, nanos);
        ceiling = Math.min(StateMap.MAX_WRITES, ceiling * 1.01 + 0.1);
        rows = nanos - leastNanos < delayNanos ? Math.max(rows, count * STEP + 1) : Math.min(rows, count / STEP);
    }

    void onRefused(int count) {
        ceiling = Math.clamp(count / STEP, 1, ceiling);
    }
}

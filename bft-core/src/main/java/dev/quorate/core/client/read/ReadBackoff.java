package dev.quorate.core.client.read;

import dev.quorate.crypto.Bytes;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Decides which reads skip the fast path, so that reads that keep failing there cost little more than ordered ones.
 *
 * <p>Each operation that has failed backs off by itself, because its data may keep changing. All other operations share one
 * back-off, for causes such as a hung replica. So a hot key counts against them only once.
 */
final class ReadBackoff {
    /** While all attempts fail, one read in this many tries the fast path. */
    private static final int LONGEST_PERIOD = 64;

    private static final int REMEMBERED = 256;

    /** A series of failures. Each one after the first doubles the period. */
    private static final class Series {
        private int period;
        private int skipped;

        boolean admitsNext() {
            skipped = skipped + 1 < period ? skipped + 1 : 0;
            return skipped == 0;
        }

        void extend() {
            period = Math.clamp(2L * period, 1, LONGEST_PERIOD);
        }
    }

    /** By the operation's hash code, since it may be large, and a collision costs only time. The least recently used is first. */
    private final SequencedMap<Integer, Series> failed = new LinkedHashMap<>(16, 0.75f, /* accessOrder= */ true);

    private Series others = new Series();

    /** Counts a read, and returns whether it may try the fast path. */
    boolean admits(Bytes operation) {
        return failed.getOrDefault(operation.hashCode(), others).admitsNext();
    }

    void onSuccess(Bytes operation) {
        failed.remove(operation.hashCode());
        others = new Series();
    }

    void onFailure(Bytes operation) {
        if (failed.putIfAbsent(operation.hashCode(), new Series()) == null) {
            others.extend();
        }
        failed.get(operation.hashCode()).extend();
        if (failed.size() > REMEMBERED) {
            failed.pollFirstEntry();
        }
    }
}

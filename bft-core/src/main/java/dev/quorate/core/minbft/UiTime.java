package dev.quorate.core.minbft;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How long a UI takes: what the USIG declares, or the median of the last {@value #SAMPLES} if that is longer. So one UI that was
 * held up does not extend the timeouts, unless it is the only one.
 */
final class UiTime {
    private static final int SAMPLES = 3;

    private final long declaredMillis;
    private final Deque<Long> measuredMillis = new ArrayDeque<>();

    UiTime(Duration declared) {
        declaredMillis = declared.toMillis();
    }

    void add(Duration took) {
        measuredMillis.add(took.toMillis());
        if (measuredMillis.size() > SAMPLES) {
            measuredMillis.remove();
        }
    }

    long millis() {
        long median = measuredMillis.stream()
                .sorted()
                .skip(Math.max(0, measuredMillis.size() - 1) / 2)
                .findFirst()
                .orElse(0L);
        return Math.max(declaredMillis, median);
    }
}

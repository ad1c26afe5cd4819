package dev.quorate.core.map;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Optional;

/**
 * Predicts when one quota will be full. It takes the slowest growth of the last few windows, so that a burst predicts nothing. If
 * entries expire, a load fills the quota only if it adds a whole quota before its first entries do.
 */
final class QuotaForecast {
    private static final Duration WINDOW = Duration.ofMinutes(10);
    private static final int WINDOWS = 3;

    /** How far it looks ahead if entries never expire. */
    private static final Duration HORIZON = Duration.ofDays(90);

    /** In parts of the quota per second; all are positive. */
    private final Deque<Double> rates = new ArrayDeque<>();

    private Instant sampledAt;
    private double sampled;
    private Optional<Duration> untilFull = Optional.empty();

    QuotaForecast(Instant now, double used) {
        sampledAt = now;
        sampled = used;
    }

    /** As of the end of the last window; empty if the present load will not fill the quota. */
    Optional<Duration> untilFull() {
        return untilFull;
    }

    /**
     * Takes a measurement at an agreed time.
     *
     * @param retention how long an entry counts; empty if for ever
     */
    void add(Instant now, double used, Optional<Duration> retention) {
        Duration window = Duration.between(sampledAt, now);
        if (window.compareTo(WINDOW) < 0) {
            return;
        }
        if (used <= sampled) {
            rates.clear();

        } else {
            rates.add((used - sampled) / window.toSeconds());
        }
        sampledAt = now;
        sampled = used;
        untilFull = Optional.empty();
        if (rates.size() == WINDOWS) {
            double rate = Collections.min(rates);
            double seconds = Math.max(0, 1 - used) / rate;
            if (retention.map(kept -> rate * kept.toSeconds() >= 1).orElse(seconds <= HORIZON.toSeconds())) {
                untilFull = Optional.of(Duration.ofSeconds((long) seconds));
            }
            rates.remove();
        }
    }
}

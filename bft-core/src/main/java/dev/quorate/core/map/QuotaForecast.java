package dev.quorate.core.map;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.ToDoubleFunction;

/**
 * Predicts when one quota will be full. It takes the slowest growth of the last few windows, so that a burst predicts nothing. If
 * entries expire, a load fills the quota only if it adds a whole quota in one retention. A measurement shows only the net growth, so
 * the load is that growth plus what expires, which is the load of one retention earlier.
 */
final class QuotaForecast {
    private static final Duration WINDOW = Duration.ofMinutes(10);
    private static final int WINDOWS = 3;

    /** How far it looks ahead if entries never expire. */
    private static final Duration HORIZON = Duration.ofDays(90);

    /** Bounds the history of a long retention. */
    private static final int POINTS_PER_RETENTION = 1000;

    /** If this much of the quota is freed at once and has not expired, the limit was raised or entries were released. */
    private static final double SUDDEN_DROP = 0.02;

    /** In parts of the quota per second. The load includes what only replaces expired entries. */
    private record Rates(double growth, double load) {}

    /** Those of the last windows; each has grown. */
    private final Deque<Rates> rates = new ArrayDeque<>();

    /** How much had ever been added at each second, for the last retention. */
    private final NavigableMap<Long, Double> added = new TreeMap<>();

    private double expired;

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
        double growth = (used - sampled) / window.toSeconds();
        double expiring = retention
                .map(kept -> expire(now, used, growth, kept.toSeconds()))
                .orElse(0.0);
        if (used <= sampled) {
            rates.clear();
        } else {
            rates.add(new Rates(growth, growth + Math.max(0, expiring) / window.toSeconds()));
        }
        sampledAt = now;
        sampled = used;
        untilFull = Optional.empty();
        if (rates.size() == WINDOWS) {
            double seconds = Math.max(0, 1 - used) / slowest(Rates::growth);
            if (seconds <= retention.orElse(HORIZON).toSeconds()
                    && retention
                            .map(kept -> slowest(Rates::load) * kept.toSeconds() >= 1)
                            .orElse(true)) {
                untilFull = Optional.of(Duration.ofSeconds((long) seconds));
            }
            rates.remove();
        }
    }

    private double slowest(ToDoubleFunction<Rates> rate) {
        return rates.stream().mapToDouble(rate).min().orElseThrow();
    }

    /** Adds a window to the history, and returns how much has expired in it. */
    private double expire(Instant now, double used, double growth, long keptSeconds) {
        if (added.isEmpty()) {
            // The entries' ages are unknown. They may all be of the present growth, as in a new cluster; otherwise the
            // load was steady.
            long age = growth * keptSeconds > sampled ? (long) (sampled / growth) : keptSeconds;
            added.put(sampledAt.getEpochSecond() - age, 0.0);
            added.put(sampledAt.getEpochSecond(), sampled);
            expired = 0;
        }
        long second = now.getEpochSecond();
        double before = expired;
        expired = addedUntil(second - keptSeconds);
        if (sampled - used - (expired - before) > SUDDEN_DROP) {
            added.clear();
        } else if (second - added.lastKey() >= keptSeconds / POINTS_PER_RETENTION) {
            added.put(second, used + expired);
        }
        Optional.ofNullable(added.floorKey(second - keptSeconds))
                .ifPresent(oldest -> added.headMap(oldest).clear());
        return expired - before;
    }

    private double addedUntil(long second) {
        Map.Entry<Long, Double> from = added.floorEntry(second);
        Map.Entry<Long, Double> to = added.higherEntry(second);
        if (from == null || to == null) {
            return (from == null ? to : from).getValue();
        }
        double part = (double) (second - from.getKey()) / (to.getKey() - from.getKey());
        return from.getValue() + part * (to.getValue() - from.getValue());
    }
}

package dev.quorate.core.client.order;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Complaint;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * A session's call latency under the current primary and its last {@code f} predecessors. If the current primary is
 * faulty, one of the predecessors is correct, so their best latency is achievable. All times are in nanoseconds.
 */
final class PrimaryTimes {
    /** The number of reviews with calls that it takes to measure a primary. They take less time than its tenure. */
    private static final int REVIEWS = 4;

    private record Figure(long mean, long at) {}

    /** The measurements of earlier primaries, oldest first, and at most one per replica. */
    private final Map<ReplicaId, Figure> earlier = new LinkedHashMap<>();

    private int f;
    /** Measurements expire, because a faulty client may have slowed the correct primaries down. */
    private long expiry;

    private ReplicaId primary;

    private LongSummaryStatistics sinceReview = new LongSummaryStatistics();
    /** The calls of the last reviews that had any. */
    private final Deque<LongSummaryStatistics> reviews = new ArrayDeque<>();

    /** Keeps the measurements across epochs, because a faulty replica can end an epoch. */
    void configure(ClusterConfig config) {
        f = config.f();
        expiry = Complaint.trialPeriod(config).toNanos();
    }

    void onCall(ReplicaId under, long latency, long now) {
        if (!under.equals(primary)) {
            changeTo(under, now);
        }

        sinceReview.accept(latency);
    }

    private void changeTo(ReplicaId next, long now) {
        if (usual() > 0) {
            earlier.remove(primary);
            earlier.put(primary, new Figure(usual(), now));
        }
        primary = next;
        sinceReview = new LongSummaryStatistics();
        reviews.clear();
    }

    void onReview() {
        if (sinceReview.getCount() > 0) {
            reviews.add(sinceReview);
            sinceReview = new LongSummaryStatistics();
        }
        if (reviews.size() > REVIEWS) {
            reviews.remove();
        }
    }

    /** The mean time of a recent call, without the slowest review, so that one pause does not count; 0 if there is nothing to compare. */
    long usual() {
        LongSummaryStatistics calls = new LongSummaryStatistics();
        if (reviews.size() == REVIEWS && expiry > 0) {
            reviews.stream()
                    .sorted(Comparator.comparingDouble(LongSummaryStatistics::getAverage))
                    .limit(REVIEWS - 1)
                    .forEach(calls::combine);
        }
        return (long) calls.getAverage();
    }

    /** The mean latency at the last review. Replicas remember their services' execution times only for that long. */
    long latest() {
        return reviews.isEmpty() ? 0 : (long) reviews.getLast().getAverage();
    }

    /** The lowest mean latency of the last {@code f} other primaries; 0 if fewer were measured recently. */
    long best(long now) {
        earlier.values().removeIf(figure -> now - figure.at() > expiry);
        List<Long> others = earlier.keySet().stream()
                .filter(other -> !other.equals(primary))
                .map(other -> earlier.get(other).mean())
                .toList();
        return others.size() < f
                ? 0
                : others.stream().skip(others.size() - f).min(Long::compare).orElse(0L);
    }
}

package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Complaint;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;

/**
 * How long a session's calls take under the present primary, and took under the last {@code f} before it. If the present one is
 * faulty, one of those is correct, so the best of them shows what a call needs. All times are in nanoseconds.
 */
final class PrimaryTimes {
    /** A primary is measured after so many reviews with calls, which is less than a tenure. */
    private static final int REVIEWS = 4;

    private record Figure(long mean, long at) {}

    /** The oldest first. */
    private final Map<ReplicaId, Figure> earlier = new LinkedHashMap<>();

    private int f;
    /** A faulty client may have slowed the correct primaries down, so their figures do not count for ever. */
    private long expiry;

    private ReplicaId primary;
    private LongSummaryStatistics underPrimary = new LongSummaryStatistics();
    private LongSummaryStatistics sinceReview = new LongSummaryStatistics();
    /** The mean time of a call at each of the last reviews. */
    private final Deque<Long> means = new ArrayDeque<>();

    /** The figures outlast the epoch, because a faulty replica can end that. */
    void configure(ClusterConfig config) {
        f = config.f();
        expiry = Complaint.trialPeriod(config).toNanos();
    }

    void onCall(ReplicaId under, long latency, long now) {
        if (!under.equals(primary)) {
            changeTo(under, now);
        }
        underPrimary.accept(latency);
        sinceReview.accept(latency);
    }

    private void changeTo(ReplicaId next, long now) {
        if (means.size() == REVIEWS) {
            earlier.put(primary, new Figure((long) underPrimary.getAverage(), now));
        }
        earlier.remove(next);
        while (earlier.size() > f) {
            earlier.remove(earlier.keySet().iterator().next());
        }
        primary = next;
        underPrimary = new LongSummaryStatistics();
        sinceReview = new LongSummaryStatistics();
        means.clear();
    }

    void onReview() {
        if (sinceReview.getCount() > 0) {
            means.add((long) sinceReview.getAverage());
            sinceReview = new LongSummaryStatistics();
        }
        if (means.size() > REVIEWS) {
            means.remove();
        }
    }

    /** The time of a call that all recent reviews but one have reached, so that a pause does not count; 0 if there is nothing to compare. */
    long usual() {
        return means.size() < REVIEWS || expiry == 0
                ? 0
                : means.stream().sorted().toList().get(1);
    }

    /** The lowest mean of the last {@code f} primaries; 0 unless so many were measured lately. */
    long best(long now) {
        earlier.values().removeIf(figure -> now - figure.at() > expiry);
        return earlier.size() < f
                ? 0
                : earlier.values().stream().mapToLong(Figure::mean).min().orElse(0);
    }
}

package dev.quorate.core.client.link;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.smr.policy.link.Recent;
import java.time.Duration;

/**
 * A session's clock, its latency estimates, and the timeouts derived from them. Every estimate expires. A single backup
 * can affect them only through the bounded wait for a large result. All times are in nanoseconds.
 *
 * <p>What a session waits for, for how long, and what it does next:
 *
 * <ul>
 *   <li>A result: the longer of twice the usual latency, and twice the work allowance plus four round trips. At least
 *       {@code clientRetryMillis}, at most half of {@code clientTimeoutMillis}. It then asks all replicas, doubling the interval
 *       up to 8 times {@code clientRetryMillis}.
 *   <li>The body of a large result: a hedge. It then asks the other replicas in turn, first those that replied.
 *   <li>A fast read's first {@code n-f} answers: as for a result. It then asks again; no replica runs the read twice.
 *   <li>Its last {@code f} answers: {@link #readHedge}, except for replicas that were late and have been silent since. It then has the read
 *       ordered. While fast reads keep failing, up to 63 in 64 are ordered right away.
 *   <li>The last {@code f} answers to a watch poll: a hedge. It then continues without them.
 * </ul>
 *
 * <p>Since a measurement may span an outage, it can raise a timeout only to 8 times {@code clientRetryMillis}. After two
 * consecutive slow ordered calls that did not overlap, the cap becomes twice the shorter one.
 */
public final class CallTimes {
    /** A call takes five hops, and a hop between replicas may take as long as the client's whole round trip. */
    private static final int ROUND_TRIPS_IN_A_CALL = 4;

    /** Each step of this many bytes in flight allows a call half a retry interval more, up to {@link #MOST_STEPS} steps. */
    private static final int BYTES_OF_A_STEP = 16 << 10;

    private static final int MOST_STEPS = 8;

    private static final int POLLS_IN_A_RETRY = 10;

    /** The time between two retransmissions doubles up to this many times {@code clientRetryMillis}. */
    private static final int MAX_BACK_OFF = 8;

    private static final long EXPIRY = Duration.ofSeconds(5).toNanos();
    /** The latest call has a weight of {@code 1/SMOOTHING} in the smoothed latency. */
    private static final int SMOOTHING = 4;

    /**
     * The latest of a series of samples, or 0 before the first.
     *
     * @param confirmed the shorter of the last two samples. One outage cannot have lengthened both
     */
    private record LastTwo(long last, long confirmed) {
        static final LastTwo NONE = new LastTwo(0, 0);

        LastTwo plus(long sample) {
            return new LastTwo(sample, Math.min(last, sample));
        }
    }

    private long now;

    private long retry;
    private long longestRetry;
    private long timeout;

    private long usual;
    private long usualAt;
    /** The latencies of a series of non-overlapping calls. The end of each one ends a <i>round</i>. */
    private LastTwo waits = LastTwo.NONE;

    private long lastWaitEnded;

    /** The longest wait for execution in the current round. Calls that start together may end far apart. */
    private long slowest;

    private LastTwo slowestOfRounds = LastTwo.NONE;

    /** The time that {@code n-f} replicas took to answer a query, which no primary can delay. */
    private Recent roundTrip;

    private LastTwo roundTrips = LastTwo.NONE;

    public void configure(ClusterConfig config) {

        retry = config.limits().period(Limit.CLIENT_RETRY).toNanos();
        timeout = config.limits().period(Limit.CLIENT_TIMEOUT).toNanos();
        longestRetry = Math.max(retry, timeout / 2);
        usual = 0;
        waits = LastTwo.NONE;
        slowest = 0;
        slowestOfRounds = LastTwo.NONE;
        roundTrips = LastTwo.NONE;
        roundTrip = Recent.highest(2 * retry);
    }

    /** The time of the current event. */
    public long now() {
        return now;
    }

    public void setClock(long nanos) {
        now = nanos;
    }

    /** The configured {@code clientTimeoutMillis}. */
    public long timeout() {
        return timeout;
    }

    // --- samples

    public void onCall(long latency) {
        usual = usual() == 0 ? latency : usual + (latency - usual) / SMOOTHING;
        usualAt = now;
    }

    /**
     * Records the time from a call's first transmission to its end, including any retransmissions.
     *
     * @param untilExecuted the part of it before the download of a large result, which clients schedule by deadline
     */
    public void onWait(long nanos, long untilExecuted) {
        if (waits.last() == 0 || nanos <= now - lastWaitEnded) {
            waits = waits.plus(nanos);
            lastWaitEnded = now;
            slowestOfRounds = slowestOfRounds.plus(slowest);
            slowest = 0;
        }
        slowest = Math.max(slowest, untilExecuted);
    }

    public void onRoundTrip(long nanos) {
        roundTrip.add(nanos, now);
        roundTrips = roundTrips.plus(nanos);
    }

    /** When a call that is sent now should have ended, with a margin. One outage does not move this. */
    public long expectedEnd() {
        return now + Math.min(timeout / 10 + expectedWait() + expectedWait() / 4, timeout - timeout / 4);
    }

    /** The same without the margin. */
    public long earliestEnd() {
        return now + Math.min(expectedWait(), timeout - timeout / 4);
    }

    private long expectedWait() {
        return Math.max(waits.confirmed(), slowestOfRounds.confirmed());
    }

    /** Like {@link #expectedEnd}, for a call that had to wait for its turn, which shows that the cluster is overloaded. */
    public long expectedEndAfterTurn() {
        long wait = waits.confirmed() > 0 ? waits.confirmed() : waits.last();
        return now + Math.max(timeout / 4, Math.min(wait, timeout - timeout / 4));
    }

    /** The smoothed time of an ordered call; 0 if there was none lately. */
    private long usual() {
        return now - usualAt > EXPIRY ? 0 : usual;
    }

    // --- timeouts

    /** The configured {@code clientRetryMillis}. */
    public long configuredRetry() {
        return retry;
    }

    /** How long the replicas may work on a call, if the session has this many bytes in flight. */
    public long allowanceForWork(long bytesInFlight) {
        return retry / 2 * (1 + Math.min(MOST_STEPS, bytesInFlight / BYTES_OF_A_STEP));
    }

    /** How long a call may spend on the links. */
    public long allowanceForLinks() {
        return ROUND_TRIPS_IN_A_CALL * roundTrip.value(now).orElse(0);
    }

    /** The time since {@code then}, less the round trips of a call, which fewer calls in flight would not shorten. */
    public long queuedSince(long then) {
        return now - then - ROUND_TRIPS_IN_A_CALL * roundTrips.confirmed();
    }

    /** The time up to which the interval between two retransmissions doubles. */
    public long longestBackOff() {
        return MAX_BACK_OFF * retry;
    }

    /** How often a timer checks whether probes have been answered. */
    public long pollInterval() {
        return retry / POLLS_IN_A_RETRY;
    }

    /** The upper bound on retransmission timeouts, which leaves a call time for a second attempt. */
    public long longestRetry() {
        return longestRetry;
    }

    /** Caps a timeout derived from samples. One sample may span an outage, so a long timeout requires two slow calls in a row. */
    private long credible(long measured) {
        return Math.min(measured, Math.max(longestBackOff(), 2 * waits.confirmed()));
    }

    /** The timeout after which an unanswered call counts as lost. It is at least {@code clientRetryMillis}. */
    public long retry(long bytesInFlight) {
        long work = 2 * allowanceForWork(bytesInFlight);
        long measured = Math.max(work + allowanceForLinks(), 2 * usual());
        return Math.min(longestRetry, Math.max(work, credible(measured)));
    }

    /**
     * How long to wait for a straggler once the other replicas have answered after {@code elapsed}: the same time
     * again, or the latency of an ordered call if that is longer.
     */
    public Duration hedge(long elapsed) {

        long ordering = Math.min(usual(), retry); // The last call may have waited for the end of an outage.
        return Duration.ofNanos(Math.min(longestRetry, Math.max(credible(elapsed), ordering)));
    }

    /**
     * The hedge of a fast read. A short read that has met a write may well have to be ordered, so it wastes little more time. A long
     * one would be costly to order, and replicas differ in speed, so its wait grows with it beyond the usual caps.
     */
    public long readHedge(long elapsed, boolean hasMetWrite) {
        return hasMetWrite && elapsed < retry
                ? elapsed / 4
                : Math.max(elapsed / 2, hedge(elapsed).toNanos());
    }
}

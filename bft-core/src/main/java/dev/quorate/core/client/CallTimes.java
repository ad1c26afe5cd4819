package dev.quorate.core.client;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.smr.Recent;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The clock of a session, what the session has measured, and the timeouts that follow from that. Every estimate expires. One
 * backup affects them only by the bounded time that a large result may take. All times are in nanoseconds.
 */
final class CallTimes {
    /** A call passes five links, and one between two replicas may be as long as a whole round trip from the client. */
    private static final int ROUND_TRIPS_IN_A_CALL = 4;

    /** For so many bytes in flight, a call may take half a retry longer, but at most {@link #MOST_STEPS} times. */
    private static final int BYTES_OF_A_STEP = 16 << 10;

    private static final int MOST_STEPS = 8;

    private static final int POLLS_IN_A_RETRY = 10;
    private static final int DEADLINES_IN_A_TIMEOUT = 1_000;

    /** The time between two retransmissions doubles up to this many times {@code clientRetryMillis}. */
    private static final int MAX_BACK_OFF = 8;

    private static final long EXPIRY = Duration.ofSeconds(5).toNanos();
    /** The latest call counts for this fraction of the usual time. */
    private static final int SMOOTHING = 4;

    private long now;

    private long retry;
    private long longestRetry;
    private long timeout;

    /** The deadlines of recent invocations. Those that were made at almost the same time share an entry. */
    private final NavigableMap<Long, Long> deadlines = new TreeMap<>();

    private long usual;
    private long usualAt;
    /** How long the last of a series of calls took, each of which began after the one before had ended; 0 if there is none. */
    private long lastWait;

    private long lastWaitEnded;
    /** The shorter of the last two waits in that series. One outage cannot have lengthened both. */
    private long confirmedWait;
    /** Until {@code n-f} replicas had answered a question, which no primary can delay. */
    private Recent roundTrip;

    /** Forgets all estimates: the replicas may be in other places now. */
    void configure(ClusterConfig config) {

        retry = config.limits().period(Limit.CLIENT_RETRY).toNanos();
        timeout = config.limits().period(Limit.CLIENT_TIMEOUT).toNanos();
        longestRetry = Math.max(retry, timeout / 2);
        usual = 0;
        lastWait = 0;
        confirmedWait = 0;
        roundTrip = Recent.highest(2 * retry);
    }

    /** The time of the current event. */
    long now() {
        return now;
    }

    void setClock(long nanos) {
        now = nanos;
    }

    // --- deadlines

    /** The configured {@code clientTimeoutMillis}. */
    long timeout() {
        return timeout;
    }

    void onInvoked(long invocation) {
        if (deadlines.isEmpty()
                || now + timeout - deadlines.lastEntry().getValue() > timeout / DEADLINES_IN_A_TIMEOUT) {
            deadlines.put(invocation, now + timeout);
            while (deadlines.firstEntry().getValue() - now < 0) {
                deadlines.pollFirstEntry();
            }
        }
    }

    long deadlineOf(long invocation) {
        Map.Entry<Long, Long> entry = deadlines.floorEntry(invocation);
        return entry == null ? now : entry.getValue();
    }

    // --- samples

    void onCall(long latency) {
        usual = usual() == 0 ? latency : usual + (latency - usual) / SMOOTHING;
        usualAt = now;
    }

    /** A call has ended so long after it was first sent, however often it was lost. */
    void onWait(long nanos) {
        if (lastWait == 0 || nanos <= now - lastWaitEnded) {
            confirmedWait = Math.min(lastWait, nanos);
            lastWait = nanos;
            lastWaitEnded = now;
        }
    }

    void onRoundTrip(long nanos) {
        roundTrip.add(nanos, now);
    }

    /** When a call that is sent now should have ended, with a margin. One outage does not move this. */
    long expectedEnd() {
        return now + Math.min(timeout / 10 + confirmedWait + confirmedWait / 4, timeout - timeout / 4);
    }

    /** The same for a call that had to wait for its turn, so that the cluster is known to be overloaded. */
    long expectedEndAfterTurn() {
        return now
                + Math.max(timeout / 4, Math.min(confirmedWait > 0 ? confirmedWait : lastWait, timeout - timeout / 4));
    }

    /** The smoothed time of an ordered call; 0 if there was none lately. */
    private long usual() {
        return now - usualAt > EXPIRY ? 0 : usual;
    }

    // --- timeouts

    /** The configured {@code clientRetryMillis}. */
    long configuredRetry() {
        return retry;
    }

    /** How long the replicas may work on a call, if the session has so many bytes in flight. */
    long allowanceForWork(long bytesInFlight) {
        return retry / 2 * (1 + Math.min(MOST_STEPS, bytesInFlight / BYTES_OF_A_STEP));
    }

    /** How long a call may spend on the links. */
    long allowanceForLinks() {
        return ROUND_TRIPS_IN_A_CALL * roundTrip.value(now).orElse(0);
    }

    /** The time up to which the interval between two retransmissions doubles. */
    long longestBackOff() {
        return MAX_BACK_OFF * retry;
    }

    /** How often a timer checks whether probes have been answered. */
    long pollInterval() {
        return retry / POLLS_IN_A_RETRY;
    }

    /** No timeout is longer, so a call has time for a second attempt. */
    long longestRetry() {
        return longestRetry;
    }

    /** Caps a timeout that follows from samples. A sample may have measured an outage, so a long timeout takes two slow calls in a row. */
    private long credible(long measured) {
        return Math.min(measured, Math.max(longestBackOff(), 2 * confirmedWait));
    }

    /** When a call that all replicas should have answered counts as lost: never before {@code clientRetryMillis}. */
    long retry(long bytesInFlight) {
        long work = 2 * allowanceForWork(bytesInFlight);
        long measured = Math.max(work + allowanceForLinks(), 2 * usual());
        return Math.min(longestRetry, Math.max(work, credible(measured)));
    }

    /**
     * How long a single replica is waited for, if the others have answered after {@code elapsed}: as long again, or as long as it
     * would take to order a call.
     */
    Duration hedge(long elapsed) {

        long ordering = Math.min(usual(), retry); // The last call may have waited for the end of an outage.
        return Duration.ofNanos(Math.min(longestRetry, Math.max(credible(elapsed), ordering)));
    }
}

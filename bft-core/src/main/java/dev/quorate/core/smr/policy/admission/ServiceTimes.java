package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.smr.Carryover.Mean;
import dev.quorate.core.smr.Carryover.Usage;
import dev.quorate.core.smr.policy.link.Throughput;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How much of this replica's service each client has used, and how many calls it may therefore have ahead of the service
 * (docs/internals/slow-services.md). None of it is replicated: it affects only when requests are admitted and proposed.
 *
 * <p>A client can make its mean whatever it likes, so the mean serves only as an estimate for calls that have yet to run.
 * Shares follow the time that was used.
 *
 * <p>Bound: one entry for each client of the configuration.
 */
public final class ServiceTimes {
    /** The mean covers about this many calls, or {@link #MEMORY_NANOS} of service time if that is less. */
    private static final int MEMORY_CALLS = 256;

    private static final long MEMORY_NANOS = Duration.ofSeconds(2).toNanos();
    /** No call counts for more than this multiple of {@code clientRetryMillis}, since the process may have been paused. */
    private static final int RETRIES_IN_LONGEST_CALL = 10;
    /** The initial estimate is that this many calls fit into {@code clientRetryMillis}. */
    private static final int FIRST_CALLS_IN_A_RETRY = 512;
    /** A call that has yet to run weighs at most this fraction of {@code clientRetryMillis}. */
    private static final int ADVANCES_IN_A_RETRY = 32;
    /** Slow start: each call that has ended allows its client this many more calls ahead. */
    private static final int GROWTH = 8;
    /** So many calls still count after a pause, like TCP's restart window (RFC 5681, section 4.1). */
    private static final int RESTART_CALLS = 8;
    /** A client that has held the service for too long is restrained for this many times as long. */
    private static final int RESTRAINT_FACTOR = 10;

    private static final Usage UNUSED = new Usage(new Mean(0, 0), 0, 0, 0, 0);

    private final Map<ClientId, Usage> clients = new TreeMap<>();
    private final double bytesPerNano;
    private final long retryNanos;
    private Mean all;

    public ServiceTimes(ClusterConfig config) {
        long floor = new Throughput(config.limits(), config.n()).floorPerTick();
        bytesPerNano =
                (double) floor / config.limits().period(Limit.STATUS_INTERVAL).toNanos();
        retryNanos = config.limits().period(Limit.CLIENT_RETRY).toNanos();
        all = new Mean(1.0 * retryNanos / FIRST_CALLS_IN_A_RETRY, 1);
    }

    /** The most that one call counts for. */
    public long longestCallNanos() {
        return RETRIES_IN_LONGEST_CALL * retryNanos;
    }

    /** Records a client's calls in a batch. Their time includes its timers. */
    public void add(ClientId client, long nanos, long longestNanos, int calls) {
        Usage was = usage(client);
        clients.put(
                client,
                new Usage(
                        plus(was.mean(), nanos, calls),
                        was.totalNanos() + nanos,
                        was.streak() + calls,
                        Math.max(was.longestNanos(), longestNanos),
                        was.restrainedUntilMillis()));
        all = plus(all, nanos, calls);
    }

    public Usage usage(ClientId client) {
        return clients.getOrDefault(client, UNUSED);
    }

    /** The client has no call left. What its next ones cost is anybody's guess, so its slow start begins again. */
    public void onPause(ClientId client, long nowMillis) {
        Usage was = usage(client);
        long longest = nowMillis < was.restrainedUntilMillis() ? was.longestNanos() : 0;
        clients.put(
                client,
                new Usage(
                        was.mean(),
                        was.totalNanos(),
                        Math.min(was.streak(), RESTART_CALLS),
                        longest,
                        was.restrainedUntilMillis()));
    }

    /** The client has kept others waiting for so long. For a while, cheap calls no longer earn it anything. */
    public void restrain(ClientId client, long heldNanos, long nowMillis) {
        Usage was = usage(client);
        long until = Math.max(was.restrainedUntilMillis(), nowMillis)
                + RESTRAINT_FACTOR * Duration.ofNanos(heldNanos).toMillis();
        clients.put(client, new Usage(was.mean(), was.totalNanos(), was.streak(), was.longestNanos(), until));
    }

    /** How many calls a client may have ahead of the service. Under a restraint, all of them fit into the lead, were each its longest. */
    public long callsAhead(ClientId client, long leadNanos, long nowMillis) {
        Usage usage = usage(client);
        long earned = 1 + GROWTH * usage.streak();
        return nowMillis < usage.restrainedUntilMillis()
                ? Math.min(earned, 1 + leadNanos / Math.max(1, usage.longestNanos()))
                : earned;
    }

    /** The expected time of the client's next call. A stranger gets the overall mean. */
    public long nanos(ClientId client) {
        Usage usage = clients.get(client);
        return (usage == null ? all : usage.mean()).perCall();
    }

    /** What the client's next call weighs while it waits, in bytes. It lets a cheap call pass costly ones, and is too small to matter otherwise. */
    public long weightInAdvance(ClientId client) {
        long most = retryNanos / ADVANCES_IN_A_RETRY;
        return weight(clients.containsKey(client) ? Math.min(nanos(client), most) : most);
    }

    /** What a call weighs when it is admitted, in bytes. An estimate that is out of date costs no more than the cluster's mean. */
    long weightInAdmission(ClientId client) {
        return weight(Math.min(nanos(client), all.perCall()));
    }

    /** What may stay unpaid of a call, in bytes: its excess over the cluster's mean. More would serve equal clients in bursts. */
    public long weightOnCredit(long callNanos) {
        return weight(Math.max(0, callNanos - all.perCall()));
    }

    /** Converts the service's time to bytes, at the {@linkplain Throughput#floorPerTick floor} rate. */
    public long weight(long nanos) {
        return (long) (nanos * bytesPerNano);
    }

    public Map<ClientId, Usage> carryover(Set<ClientId> remaining) {
        Map<ClientId, Usage> carried = new TreeMap<>(clients);
        carried.keySet().retainAll(remaining);
        return carried;
    }

    public void inherit(Map<ClientId, Usage> earlier) {
        clients.putAll(earlier);
    }

    private static Mean plus(Mean mean, long moreNanos, int moreCalls) {
        double allNanos = mean.nanos() + moreNanos;
        double allCalls = mean.calls() + moreCalls;
        double kept = Math.min(1, Math.min(MEMORY_CALLS / allCalls, Math.max(1 / allCalls, MEMORY_NANOS / allNanos)));
        return new Mean(allNanos * kept, allCalls * kept);
    }
}

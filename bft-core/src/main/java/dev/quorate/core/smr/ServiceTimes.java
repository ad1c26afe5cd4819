package dev.quorate.core.smr;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * How long each client's calls have recently taken this replica's service. A client without calls gets the overall mean.
 * The estimates are not replicated: they affect only when requests are admitted and proposed.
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

    /**
     * Recent calls, and their total time.
     *
     * @param measured how many calls there have ever been
     */
    public record Usage(double nanos, double calls, long measured) {
        private static final Usage NONE = new Usage(0, 0, 0);

        private Usage plus(long moreNanos, int moreCalls) {
            double allNanos = nanos + moreNanos;
            double allCalls = calls + Math.max(1, moreCalls);
            double kept =
                    Math.min(1, Math.min(MEMORY_CALLS / allCalls, Math.max(1 / allCalls, MEMORY_NANOS / allNanos)));
            return new Usage(allNanos * kept, allCalls * kept, measured + moreCalls);
        }

        private long mean() {
            return (long) (nanos / calls);
        }
    }

    private final Map<ClientId, Usage> clients = new TreeMap<>();
    private final double bytesPerNano;
    private final long longestNanos;
    private Usage all;

    public ServiceTimes(ClusterConfig config) {
        long floor = new Throughput(config.limits(), config.n()).floorPerTick();
        bytesPerNano =
                (double) floor / config.limits().period(Limit.STATUS_INTERVAL).toNanos();
        long retryNanos = config.limits().period(Limit.CLIENT_RETRY).toNanos();
        longestNanos = RETRIES_IN_LONGEST_CALL * retryNanos;
        all = Usage.NONE.plus(retryNanos / FIRST_CALLS_IN_A_RETRY, 1);
    }

    /** Records a client's share of a batch. Its time includes its timers, which count as one call if it had no other. */
    public void add(ClientId client, long spentNanos, int calls) {
        long nanos = Math.min(spentNanos, longestNanos * Math.max(1, calls));
        clients.put(client, clients.getOrDefault(client, Usage.NONE).plus(nanos, calls));
        all = all.plus(nanos, calls);
    }

    /** The expected time of the client's next call. */
    public long nanos(ClientId client) {
        return clients.getOrDefault(client, all).mean();
    }

    /** How many of the client's calls have been measured. */
    public long measured(ClientId client) {
        return clients.getOrDefault(client, Usage.NONE).measured();
    }

    /** The expected time of the client's next call, converted to bytes at the {@linkplain Throughput#floorPerTick floor} rate. */
    public long weight(ClientId client) {
        return (long) (nanos(client) * bytesPerNano);
    }

    public Map<ClientId, Usage> carryover(Set<ClientId> remaining) {
        Map<ClientId, Usage> carried = new TreeMap<>(clients);
        carried.keySet().retainAll(remaining);
        return carried;
    }

    public void inherit(Map<ClientId, Usage> earlier) {
        clients.putAll(earlier);
    }
}

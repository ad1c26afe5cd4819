package dev.quorate.transport.report;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Tracks the replicas detected misbehaving by their numbers, which no epoch changes, and when each was reported. Thread-safe. */
public final class FaultyPeers {
    /** A replica that has not lied for this long counts as repaired. */
    private static final long REMEMBERED_NANOS = TimeUnit.HOURS.toNanos(1);
    /** A replica that keeps misbehaving is reported again after this time. */
    private static final long SILENCE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private record Lies(long lastNanos, long reportedNanos, long since) {}

    private final LongSupplier nanos;
    private final Map<Integer, Lies> liars = new TreeMap<>();

    /** @param nanos a clock that never goes back */
    public FaultyPeers(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /**
     * Notes a lie.
     *
     * @return how many there were since the last report, if it is time for another one; otherwise 0
     */
    public synchronized long caught(ReplicaId id, ClusterConfig config) {
        int liar = config.replica(id).number();
        long now = nanos.getAsLong();
        Lies before = liars.get(liar);
        boolean due = before == null || now - before.reportedNanos >= SILENCE_NANOS;
        long lies = 1 + (before == null ? 0 : before.since);
        liars.put(liar, new Lies(now, due ? now : before.reportedNanos, due ? 0 : lies));
        return due ? lies : 0;
    }

    /** The members of {@code config} that lied lately, in the order of their ids. */
    public synchronized List<ReplicaId> lately(ClusterConfig config) {
        long now = nanos.getAsLong();
        liars.values().removeIf(lies -> now - lies.lastNanos >= REMEMBERED_NANOS);
        return config.replicas().stream()
                .filter(replica -> liars.containsKey(replica.number()))
                .map(ClusterConfig.ReplicaInfo::id)
                .toList();
    }
}

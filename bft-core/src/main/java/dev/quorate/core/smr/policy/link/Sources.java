package dev.quorate.core.smr.policy.link;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The replicas from which a member can fetch, and what it knows about its links to them.
 *
 * @param all in the order of preference
 * @param weakQuorum {@code f+1}
 * @param floorPerTick the bytes that the thinnest supported link carries in a status interval
 */
public record Sources(
        List<ReplicaId> all,
        int weakQuorum,
        long floorPerTick,
        InTransit inTransit,
        Predicate<ReplicaId> isConnected,
        Predicate<ReplicaId> isPrimary) {

    /** A replica's peers, beginning with the next one so that replicas prefer different peers. */
    public static Sources ofReplica(
            ClusterConfig config,
            ReplicaId self,
            int weakQuorum,
            InTransit inTransit,
            Predicate<ReplicaId> isConnected,
            Predicate<ReplicaId> isPrimary) {
        List<ReplicaId> peers = IntStream.range(1, config.n())
                .mapToObj(i -> new ReplicaId((self.value() + i) % config.n()))
                .toList();
        return new Sources(peers, weakQuorum, floorOf(config), inTransit, isConnected, isPrimary);
    }

    /** All replicas, for a client that knows neither its connections nor the view. */
    public static Sources ofClient(ClusterConfig config, InTransit inTransit) {
        List<ReplicaId> all =
                IntStream.range(0, config.n()).mapToObj(ReplicaId::new).toList();
        return new Sources(all, config.f() + 1, floorOf(config), inTransit, any -> true, any -> false);
    }

    /** A primary with a single backup has its whole link for one copy, as a fetch has. */
    private static long floorOf(ClusterConfig config) {
        return new Throughput(config.limits(), 2).floorPerTick();
    }

    /** The longest recent round trip to a source, including one that has not ended. */
    public long roundTrip(ReplicaId source) {
        return inTransit.openRoundTrip(source);
    }

    /**
     * Probes all sources, and returns a round trip that {@code f+1} of them need or exceed. So Byzantine replicas cannot inflate it.
     *
     * @param withOpen whether a round trip counts before it has ended, because a large answer may hold it up
     */
    public long measureRoundTrip(boolean withOpen) {
        List<ReplicaId> connected = all.stream().filter(isConnected).toList();
        connected.forEach(inTransit::mark);
        return inTransit.commonRoundTrip(connected, weakQuorum - 1, withOpen);
    }
}

package dev.quorate.transport;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Identity;
import dev.quorate.core.Replica;
import dev.quorate.core.runtime.Library;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.RuntimeProvider;
import dev.quorate.core.runtime.TrustedReplicas;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.client.ClientRuntime;
import dev.quorate.transport.driver.NettyReplica;
import dev.quorate.transport.metrics.LoadMetrics;
import dev.quorate.transport.metrics.ReplicaMetrics;
import dev.quorate.transport.metrics.ServiceMetrics;
import dev.quorate.transport.metrics.ViewMetrics;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** Runs replicas and clients on Netty: TLS channels, and the threads around the state machines. Thread-safe. */
public final class NettyRuntime implements RuntimeProvider {
    /** Creates the runtime; called by {@link java.util.ServiceLoader}. */
    public NettyRuntime() {}

    /** Throws a {@link ConfigException} that says which version to choose if the Netty on the class path is too old. */
    public static void requireNetty() {
        Library.NETTY.require(NettyRuntime.class.getClassLoader());
    }

    @Override
    public Replica start(ReplicaSetup setup) throws IOException {
        requireNetty();
        Library.requireModules("java.management", "jdk.management");
        return NettyReplica.start(setup, Platform.PRODUCTION, TransportLimits::of);
    }

    @Override
    public BftClient connect(
            ClusterConfig cluster,
            Identity identity,
            TrustedReplicas trusted,
            Function<ClusterConfig, List<Identity>> nextIdentities) {
        requireNetty();
        return ClientRuntime.connect(cluster, identity, trusted, nextIdentities, TransportLimits.of(cluster));
    }

    /**
     * Returns the counters of a replica started by this runtime.
     *
     * @throws IllegalArgumentException if another runtime started it
     */
    public static ReplicaMetrics metrics(Replica replica) {
        return own(replica).metrics();
    }

    /**
     * Returns the load on a replica's links, and how many clients are waiting to send. Never waits for the replica.
     *
     * @throws IllegalArgumentException if another runtime started it
     */
    public static LoadMetrics load(Replica replica) {
        return own(replica).load();
    }

    /**
     * Returns a replica's view timeout, and whether its cluster rotates because every primary is slow. Never waits for the replica.
     *
     * @throws IllegalArgumentException if another runtime started it
     */
    public static ViewMetrics view(Replica replica) {
        return own(replica).view();
    }

    /**
     * Returns the quota usage and the number of failed timers of a replica's service. Never waits for the replica.
     *
     * @throws IllegalArgumentException if another runtime started it
     */
    public static ServiceMetrics service(Replica replica) {
        ServiceRunner runner = own(replica).runner();
        return new ServiceMetrics(runner.quotaRatios(), runner.quotaForecasts(), runner.failedTimers());
    }

    /**
     * From now on, gives a listener the method and the nanoseconds of each call, timer and fast read that a replica's service runs. The
     * listener runs on the service's thread, and must neither block nor throw.
     *
     * @throws IllegalArgumentException if another runtime started it
     * @since 3.0
     */
    public static void timeCalls(Replica replica, ObjLongConsumer<String> listener) {
        own(replica).timeCalls(listener);
    }

    private static NettyReplica own(Replica replica) {
        if (replica instanceof NettyReplica own) {
            return own;
        }
        throw new IllegalArgumentException("not a replica of this runtime");
    }
}

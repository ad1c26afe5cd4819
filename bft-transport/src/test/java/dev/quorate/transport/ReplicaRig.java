package dev.quorate.transport;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.service.ServiceRunner;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.Counter;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/** One replica's runtime around a protocol of a test's choice. */
public final class ReplicaRig {
    private ReplicaRig() {}

    public static NettyReplica start(ClusterKeys cluster, int id, ReplicaProtocol protocol) throws IOException {
        return start(cluster, id, protocol, TransportLimits.of(cluster.config()));
    }

    public static NettyReplica start(ClusterKeys cluster, int id, ReplicaProtocol protocol, TransportLimits limits)
            throws IOException {
        return start(cluster, id, protocol, limits, new Counter(), ReplicaObserver.NONE);
    }

    public static NettyReplica start(ClusterKeys cluster, int id, ReplicaProtocol protocol, ReplicatedService service)
            throws IOException {
        return start(cluster, id, protocol, TransportLimits.of(cluster.config()), service, ReplicaObserver.NONE);
    }

    public static NettyReplica start(ClusterKeys cluster, int id, ReplicaProtocol protocol, ReplicaObserver observer)
            throws IOException {
        return start(cluster, id, protocol, TransportLimits.of(cluster.config()), new Counter(), observer);
    }

    private static NettyReplica start(
            ClusterKeys cluster,
            int id,
            ReplicaProtocol protocol,
            TransportLimits limits,
            ReplicatedService service,
            ReplicaObserver observer)
            throws IOException {
        Platform platform = new Platform() {
            @Override
            public ReplicaCore core(
                    ClusterConfig config, Identity identity, ReplicatedService given, Optional<ReplicaUsig> usig) {
                return new ReplicaCore(
                        new ReplicaId(id),
                        new MessageValidator(config, new PbftRules(config)),
                        protocol,
                        new ServiceRunner(given, config),
                        cluster.replicaSealer(id));
            }
        };
        ReplicaSetup setup = new ReplicaSetup(
                cluster.config(),
                cluster.replica(id),
                service,
                observer,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false,
                ReplicaFiles.NONE,
                false,
                Set.of());
        return NettyReplica.start(setup, platform, config -> limits);
    }

    public static TransportLimits withHandshakes(TransportLimits limits, Duration timeout, int maxUnauthenticated) {
        return changed(
                limits,
                timeout,
                maxUnauthenticated,
                limits.maxConnectionsPerClient(),
                limits.maxClientConnections(),
                limits.spareFiles(),
                limits.keepAlive(),
                limits.idleTimeout());
    }

    public static TransportLimits withIdle(TransportLimits limits, Duration keepAlive, Duration idleTimeout) {
        return changed(
                limits,
                limits.handshakeTimeout(),
                limits.maxUnauthenticated(),
                limits.maxConnectionsPerClient(),
                limits.maxClientConnections(),
                limits.spareFiles(),
                keepAlive,
                idleTimeout);
    }

    public static TransportLimits withClients(TransportLimits limits, int perClient, int inAll) {
        return changed(
                limits,
                limits.handshakeTimeout(),
                limits.maxUnauthenticated(),
                perClient,
                inAll,
                limits.spareFiles(),
                limits.keepAlive(),
                limits.idleTimeout());
    }

    public static TransportLimits withSpareFiles(TransportLimits limits, long spareFiles) {
        return changed(
                limits,
                limits.handshakeTimeout(),
                limits.maxUnauthenticated(),
                limits.maxConnectionsPerClient(),
                limits.maxClientConnections(),
                spareFiles,
                limits.keepAlive(),
                limits.idleTimeout());
    }

    private static TransportLimits changed(
            TransportLimits limits,
            Duration handshakeTimeout,
            int maxUnauthenticated,
            int perClient,
            int inAll,
            long spareFiles,
            Duration keepAlive,
            Duration idleTimeout) {
        return new TransportLimits(
                handshakeTimeout,
                maxUnauthenticated,
                perClient,
                inAll,
                limits.maxClientBytes(),
                spareFiles,
                keepAlive,
                idleTimeout,
                limits.clientIdleTimeout(),
                limits.firstRetry(),
                limits.lastRetry(),
                limits.replica(),
                limits.client(),
                limits.clientSide());
    }

    public static long rejections(NettyReplica replica, RejectionReason reason) {
        return replica.metrics().rejections().get(reason);
    }
}

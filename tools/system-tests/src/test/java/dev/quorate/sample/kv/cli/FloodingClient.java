package dev.quorate.sample.kv.cli;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.runtime.ClientCore;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.testing.Patience;
import dev.quorate.transport.channel.Admission;
import dev.quorate.transport.channel.ChannelSecurity;
import dev.quorate.transport.channel.ChannelSetup;
import dev.quorate.transport.channel.Connection;
import dev.quorate.transport.channel.DialLimit;
import dev.quorate.transport.channel.Dialer;
import dev.quorate.transport.channel.Hello;
import dev.quorate.transport.channel.KeyCertificate;
import dev.quorate.transport.channel.Members;
import dev.quorate.transport.channel.Receiver;
import dev.quorate.transport.channel.Rejections;
import dev.quorate.transport.channel.Traffic;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.thread.IoThreads;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A client whose requests can never be ordered: each is number 2 of a new session. For one thread. */
final class FloodingClient implements AutoCloseable {
    private final EventLoopGroup loops = IoThreads.eventLoops("flooding-client", 1);
    private final Map<ReplicaId, Connection> connections = new ConcurrentHashMap<>();
    private final ClientCore core;
    private long session = 1;

    FloodingClient(LocalCluster cluster, int id) throws IOException {
        ClusterConfig config = cluster.config();
        Identity identity = cluster.folder().files().clientIdentity(config, id);
        core = ClientCore.create(config, identity, session);
        ChannelSetup setup = new ChannelSetup(
                new Peer.OfClient(core.id()),
                Hello.of(config, session),
                new ChannelSecurity(KeyCertificate.of(identity, config.signatureScheme())),
                Members.replicasOf(config),
                TransportLimits.of(config),
                new Rejections(core.id().toString()),
                new Traffic(),
                Runnable::run,
                this::opened);
        config.replicas().forEach(replica -> new Dialer(loops.next(), setup, replica, new DialLimit(1)).start());
        Patience.eventually().until(() -> connections.size() == config.n());
    }

    private Admission opened(Connection connection) {
        connections.put(((Peer.OfReplica) connection.peer()).id(), connection);
        return new Admission.Granted(new Receiver() {
            @Override
            public void received(Bytes frame) {}

            @Override
            public void closed() {}
        });
    }

    /** Signs requests in advance, so that signing does not compete with the replicas for processors. */
    List<Bytes> sign(int count) {
        return Stream.generate(() -> new Request(new RequestId(core.id(), ++session, 2), Bytes.wrap(new byte[16])))
                .limit(count)
                .map(request -> core.sealer().seal(request).frame())
                .toList();
    }

    /** Sends each frame to each target, and returns how many frames the connections accepted. */
    long send(List<Bytes> frames, List<ReplicaId> targets, int perSecond) throws InterruptedException {
        long accepted = 0;
        long due = System.nanoTime();
        for (Bytes frame : frames) {
            for (ReplicaId target : targets) {
                Connection connection = connections.get(target);
                accepted += connection.send(frame) ? 1 : 0;
                connection.flush();
            }
            due += TimeUnit.SECONDS.toNanos(1) / perSecond;
            TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
        }
        return accepted;
    }

    @Override
    public void close() {
        loops.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(Patience.LIMIT.toMillis());
    }
}

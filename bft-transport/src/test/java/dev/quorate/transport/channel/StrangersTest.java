package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.FakeProtocol;
import dev.quorate.transport.ReplicaRig;
import dev.quorate.transport.driver.Acceptors;
import dev.quorate.transport.driver.NettyReplica;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.net.Socket;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections whose peers have not said yet who they are. */
class StrangersTest {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Rejections rejections = new Rejections("a test");

    @AutoClose
    private NettyReplica replica;

    @AfterEach
    void close() {
        loops.shutdownGracefully().awaitUninterruptibly();
    }

    /** Else a replica that dials another one at the end of an epoch waits until its handshake has taken too long. */
    @Test
    void unauthenticatedConnectionsCloseWhenListeningStops() throws Exception {
        ClusterKeys cluster = ClusterKeys.of(1, 1);
        CountDownLatch accepted = new CountDownLatch(1);
        Listener listener = new Listener(
                loops,
                replicaSetup(cluster, counting(accepted)),
                cluster.config().replica(new ReplicaId(0)));
        try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0))) {
            accepted.await();
            listener.close();
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            // One whose handshake took too long would be rejected.
            assertThat(rejections.total()).isZero();
        }
    }

    /** A replica's own listener closes with it, so a second one delivers the connections that would race with a shutdown. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPeerExceedsAQuotaOnlyWhileTheReplicaServes(boolean serves) throws Exception {
        ClusterKeys cluster = ClusterKeys.of(2, 1);
        TransportLimits noRoom = ReplicaRig.withSpareFiles(TransportLimits.of(cluster.config()), Long.MAX_VALUE / 2);
        replica = ReplicaRig.start(cluster, 1, new FakeProtocol(), noRoom);
        if (!serves) {
            replica.close();
        }
        // The dialer makes its second attempt only after both ends have handled the first.
        CountDownLatch attempts = new CountDownLatch(2);
        Acceptor acceptor = connection -> {
            attempts.countDown();
            return Acceptors.of(replica).opened(connection);
        };
        ReplicaInfo target = cluster.config().replica(new ReplicaId(0));
        Listener listener = new Listener(loops, replicaSetup(cluster, acceptor), target);
        ChannelSetup client = setup(
                cluster,
                new Peer.OfClient(new ClientId(0)),
                cluster.client(0),
                Hello.of(cluster.config(), 1),
                connection -> Admission.Denied.OFFLINE);
        Dialer dialer = new Dialer(loops.next(), client, target, new DialLimit(1));

        dialer.start();
        attempts.await();

        assertThat(rejections.total() > 0).isEqualTo(serves);
        assertThat(dialer.refusal().isPresent()).isEqualTo(serves);
        dialer.close();
        listener.close();
    }

    private static Acceptor counting(CountDownLatch accepted) {
        return new Acceptor() {
            @Override
            public Admission opened(Connection connection) {
                return Admission.Denied.OFFLINE;
            }

            @Override
            public boolean hasRoom() {
                accepted.countDown();
                return true;
            }
        };
    }

    private ChannelSetup replicaSetup(ClusterKeys cluster, Acceptor acceptor) {
        return setup(
                cluster,
                new Peer.OfReplica(new ReplicaId(0)),
                cluster.replica(0),
                Hello.ofReplica(cluster.config()),
                acceptor);
    }

    private ChannelSetup setup(ClusterKeys cluster, Peer self, Identity identity, Hello hello, Acceptor acceptor) {
        Members members = Members.of(cluster.config());
        KeyCertificate key = KeyCertificate.of(identity, SignatureScheme.DEFAULT);
        return new ChannelSetup(
                self,
                hello,
                new ChannelSecurity(key),
                members,
                TransportLimits.of(cluster.config()),
                rejections,
                new Traffic(),
                Runnable::run,
                acceptor);
    }
}

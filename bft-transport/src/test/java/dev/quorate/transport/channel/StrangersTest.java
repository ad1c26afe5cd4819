package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.testing.ClusterKeys;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections whose peers have not said yet who they are. */
class StrangersTest {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Rejections rejections = new Rejections("a test");

    @AfterEach
    void close() {
        loops.shutdownGracefully().awaitUninterruptibly();
    }

    /** Else a replica that dials another one at the end of an epoch waits until its handshake has taken too long. */
    @Test
    void theyLearnThatNobodyListensAnyMore() throws Exception {
        ClusterKeys cluster = ClusterKeys.of(1, 1);
        CountDownLatch accepted = new CountDownLatch(1);
        Listener listener = new Listener(
                loops, setup(cluster, 0, counting(accepted)), cluster.config().replica(new ReplicaId(0)));
        try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0))) {
            accepted.await();
            listener.close();
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            // One whose handshake took too long would be rejected.
            assertThat(rejections.total()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPeerExceedsAQuotaOnlyWhileTheReplicaServes(boolean serves) throws Exception {
        ClusterKeys cluster = ClusterKeys.of(2, 1);
        CountDownLatch turnedAway = new CountDownLatch(2); // By the second, the first has been counted.
        Acceptor nobody = new Acceptor() {
            @Override
            public Optional<Receiver> opened(Connection connection) {
                turnedAway.countDown();
                return Optional.empty();
            }

            @Override
            public boolean enforcesQuotas() {
                return serves;
            }
        };
        ReplicaInfo target = cluster.config().replica(new ReplicaId(1));
        Listener listener = new Listener(loops, setup(cluster, 1, nobody), target);
        Dialer dialer = new Dialer(loops.next(), setup(cluster, 0, nobody), target, new DialLimit(1));
        dialer.start();
        turnedAway.await();

        assertThat(rejections.total() > 0).isEqualTo(serves);
        assertThat(dialer.refusal().isPresent()).isEqualTo(serves);
        dialer.close();
        listener.close();
    }

    private static Acceptor counting(CountDownLatch accepted) {
        return new Acceptor() {
            @Override
            public Optional<Receiver> opened(Connection connection) {
                return Optional.empty();
            }

            @Override
            public boolean hasRoom() {
                accepted.countDown();
                return true;
            }
        };
    }

    private ChannelSetup setup(ClusterKeys cluster, int id, Acceptor acceptor) throws IOException {
        Members members = Members.of(cluster.config());
        KeyCertificate key = KeyCertificate.of(cluster.replica(id), SignatureScheme.DEFAULT);
        return new ChannelSetup(
                new Peer.OfReplica(new ReplicaId(id)),
                Hello.ofReplica(cluster.config()),
                new ChannelSecurity(key),
                members,
                TransportLimits.of(cluster.config()),
                rejections,
                new Traffic(),
                Runnable::run,
                acceptor);
    }
}

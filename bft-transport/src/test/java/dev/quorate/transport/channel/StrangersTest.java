package dev.quorate.transport.channel;

import static org.assertj.core.api.Assertions.assertThat;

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
        Listener listener =
                new Listener(loops, setup(cluster, accepted), cluster.config().replica(new ReplicaId(0)));
        try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), cluster.port(0))) {
            accepted.await();
            listener.close();
            assertThat(stranger.getInputStream().read()).isEqualTo(-1);
            // One whose handshake took too long would be rejected.
            assertThat(rejections.total()).isZero();
        }
    }

    private ChannelSetup setup(ClusterKeys cluster, CountDownLatch accepted) throws IOException {
        Members members = Members.of(cluster.config());
        KeyCertificate key = KeyCertificate.of(cluster.replica(0), SignatureScheme.DEFAULT);
        return new ChannelSetup(
                new Peer.OfReplica(new ReplicaId(0)),
                Hello.of(cluster.config(), 0),
                new ChannelSecurity(key),
                members,
                TransportLimits.of(cluster.config()),
                rejections,
                new Traffic(),
                Runnable::run,
                new Acceptor() {
                    @Override
                    public Optional<Receiver> opened(Connection connection) {
                        return Optional.empty();
                    }

                    @Override
                    public boolean hasRoom() {
                        accepted.countDown();
                        return true;
                    }
                });
    }
}

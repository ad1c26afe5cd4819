package dev.quorate.transport.channel;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.transport.TestPeer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLServerSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a client finds a replica that is configured by name. */
class DialerTest {
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final AtomicInteger opened = new AtomicInteger();

    @AfterEach
    void close() {
        loops.shutdownGracefully().awaitUninterruptibly();
    }

    private ChannelSetup setup(ClusterKeys cluster) {
        Members members = Members.replicasOf(cluster.config());
        KeyCertificate key = KeyCertificate.of(cluster.client(0), SignatureScheme.DEFAULT);
        return new ChannelSetup(
                new Peer.OfClient(new ClientId(0)),
                Hello.of(cluster.config(), 1),
                new ChannelSecurity(key),
                members,
                TransportLimits.of(cluster.config()),
                new Rejections("a test"),
                new Traffic(),
                Runnable::run,
                connection -> new Admission.Granted(new Counting()));
    }

    /**
     * A name has two addresses, and at the first one nobody listens: an IPv6 address without a route, or the machine that
     * was there before. Names may also be unknown at first, since name servers start late.
     */
    @Test
    void everyAddressOfANameIsTriedAndItIsLookedUpAgain() throws IOException {
        ClusterKeys cluster = ClusterKeys.of(1, 1);
        InetAddress[] both = {InetAddress.getByName("127.0.0.2"), InetAddress.getLoopbackAddress()};
        AtomicBoolean unknown = new AtomicBoolean(true);
        Resolver resolver = new Resolver(host -> {
            if (unknown.getAndSet(false)) {
                throw new IllegalStateException("unknown host " + host);
            }
            return both;
        });
        ReplicaInfo real = cluster.config().replicas().get(0);
        ReplicaInfo named = new ReplicaInfo(real.id(), "replica.example", real.port(), real.key());
        List<TestPeer> accepted = new ArrayList<>();
        try (SSLServerSocket server = TestPeer.listen(real.port(), cluster.replica(0))) {
            Dialer dialer =
                    new Dialer(loops.next(), setup(cluster), named, new DialLimit(1), Optional.empty(), resolver);
            dialer.start();
            for (int round = 1; round <= 2; round++) {
                int expected = round;
                accepted.add(TestPeer.accept(server));
                accepted.get(round - 1).greet(cluster.config(), 0);
                eventually().until(() -> opened.get() == expected);
                accepted.get(round - 1).close();
            }
            dialer.close();
        }
    }

    /** Else it could not dial again and get its answer in time. */
    @ParameterizedTest(name = "client timeout {0} ms")
    @ValueSource(ints = {4_000, 5_000, 10_000, 600_000})
    @FirstCasesInGate
    void aClientGivesUpASilentConnectionBeforeItsRequest(int timeoutMillis) throws IOException {
        ChannelSetup setup = setup(ClusterKeys.of(1, 1, Limits.defaults().with(Limit.CLIENT_TIMEOUT, timeoutMillis)));
        Duration noticed = setup.idleTimeout().plus(setup.limits().keepAlive());
        assertThat(noticed.toMillis()).isBetween(3_000L, Math.min(6_000L, timeoutMillis * 3L / 4));
    }

    private final class Counting implements Receiver {
        Counting() {
            opened.incrementAndGet();
        }

        @Override
        public void received(Bytes frame) {}

        @Override
        public void closed() {}
    }
}

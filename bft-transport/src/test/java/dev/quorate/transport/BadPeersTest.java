package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static dev.quorate.transport.ReplicaRig.rejections;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientRules;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.Inspection;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.channel.Hello;
import dev.quorate.transport.channel.SpareFiles;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever connects to a replica and misbehaves before or instead of sending messages. */
class BadPeersTest {
    private static final int SELF = 1;

    private ClusterKeys cluster;
    private FakeProtocol protocol;
    private NettyReplica replica;

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterKeys.of(4, 2);
        protocol = new FakeProtocol();
        replica = ReplicaRig.start(cluster, SELF, protocol);
    }

    private void restart(TransportLimits limits) throws IOException {
        replica.close();
        replica = ReplicaRig.start(cluster, SELF, protocol, limits);
    }

    private TransportLimits limits() {
        return TransportLimits.of(cluster.config());
    }

    @AfterEach
    void close() {
        replica.close();
    }

    /** Connects again if a busy machine has missed the short timeout that the test has set. */
    private static TestPeer inTime(Callable<TestPeer> connect) {
        return eventually().ignoreExceptionsInstanceOf(IOException.class).until(connect, Objects::nonNull);
    }

    private int port() {
        return cluster.port(SELF);
    }

    private TestPeer client(int id) throws IOException {
        return TestPeer.member(cluster, port(), cluster.client(id), 1);
    }

    private void awaitRejections(RejectionReason reason, long count) {
        eventually().until(() -> rejections(replica, reason) >= count);
        assertThat(rejections(replica, reason)).isEqualTo(count);
    }

    /** The replica still does its work: a client's request reaches the protocol. */
    private void assertUndisturbed() throws IOException {
        assertThat(replica.isRunning()).isTrue();
        int before = protocol.messages().size();
        try (TestPeer client = client(0)) {
            client.send(cluster.clientSealer(0)
                    .seal(new Request(new RequestId(new ClientId(0), 1, 1), Bytes.copyOf(new byte[10])))
                    .frame());
            eventually().until(() -> protocol.messages().size() == before + 1);
        }
    }

    /** As a client does whose handshake has timed out while the replica was busy. */
    @Test
    void aPeerThatCancelsItsHandshakeIsNotTakenForAStranger() throws Exception {
        SSLEngine tls = SSLContext.getDefault().createSSLEngine();
        tls.setUseClientMode(true);
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port())) {
            sendPending(tls, socket);
            InputStream in = socket.getInputStream();
            ByteBuffer serverHello =
                    ByteBuffer.allocate(tls.getSession().getPacketBufferSize()).put(in.readNBytes(5));
            serverHello.put(in.readNBytes(serverHello.getShort(3))).flip();
            tls.unwrap(serverHello, ByteBuffer.allocate(serverHello.capacity()));
            tls.getDelegatedTask().run();

            tls.closeOutbound();
            sendPending(tls, socket);
            in.transferTo(OutputStream.nullOutputStream());
        }

        assertUndisturbed();
        assertThat(rejections(replica, RejectionReason.UNKNOWN_SENDER)).isZero();
    }

    private static void sendPending(SSLEngine tls, Socket socket) throws IOException {
        do {
            ByteBuffer record = ByteBuffer.allocate(tls.getSession().getPacketBufferSize());
            tls.wrap(ByteBuffer.allocate(0), record);
            socket.getOutputStream().write(record.array(), 0, record.position());
        } while (tls.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NEED_WRAP);
    }

    @ParameterizedTest(name = "length {0}")
    @ValueSource(ints = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE, 33})
    @DisplayName("X2 A bad length before HELLO closes the connection")
    void x2BadLengthIsRefusedBeforeHello(int length) throws IOException {
        try (TestPeer peer = TestPeer.tls(port(), cluster.client(1))) {
            peer.sendLength(length);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.OVERSIZE, 1);
        assertUndisturbed();
    }

    @ParameterizedTest(name = "length {0}")
    @ValueSource(ints = {-1, Integer.MIN_VALUE, Integer.MAX_VALUE})
    @DisplayName("X2 A bad length closes the connection of a known peer")
    void x2BadLengthIsRefusedAfterHello(int length) throws IOException {
        try (TestPeer peer = client(1)) {
            peer.sendLength(length);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.OVERSIZE, 1);
        assertUndisturbed();
    }

    @Test
    @DisplayName("X2 The frame limit holds to the byte")
    void x2FrameLimitHoldsToTheByte() throws IOException {
        int limit = limits().client().maxFrameBytes();
        try (TestPeer peer = client(1)) {
            peer.send(Bytes.wrap(new byte[limit]));
            // Let through by the framing, and no message: the connection stays.
            awaitRejections(RejectionReason.MALFORMED, 1);
            peer.sendLength(limit + 1);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.OVERSIZE, 1);
    }

    @Test
    @DisplayName("X2 A replica that sends more pieces than a message may have is let go, and may come back")
    void x2PiecesBeyondTheLimitOfAMessage() throws IOException {
        int piece = limits().replica().maxFrameBytes();
        int pieces = limits().replica().maxMessageBytes() / piece;
        try (TestPeer peer = TestPeer.member(cluster, port(), cluster.replica(0), 0)) {
            ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + piece).putInt(1 << 31 | piece);
            for (int i = 0; i < pieces; i++) {
                peer.sendRaw(frame.array());
            }
            // The header of one more is enough.
            peer.sendLength(1 << 31 | piece);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.OVERSIZE, 1);
        try (TestPeer peer = TestPeer.member(cluster, port(), cluster.replica(0), 0)) {
            // The same as the last piece of a message: there is no message.
            peer.sendRaw(
                    ByteBuffer.allocate(Integer.BYTES + 1).putInt(3 << 30 | 1).array());
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.MALFORMED, 1);
        assertUndisturbed();
    }

    @Test
    @DisplayName("X1 Half a frame, then FIN: a peer was killed, and is not blamed for it")
    void x1HalfAFrameThenFin() throws IOException {
        try (TestPeer peer = client(1)) {
            eventually().until(() -> replica.status().connectedClients() == 1);
            peer.sendLength(100);
            peer.sendRaw(new byte[50]);
        }
        eventually().until(() -> replica.status().connectedClients() == 0);
        assertUndisturbed();
        assertThat(rejections(replica, RejectionReason.MALFORMED)).isZero();
    }

    @Test
    void x1HalfAHandshakeThenFinIsNotMalformed() throws IOException {
        try (TestPeer peer = TestPeer.plain(port())) {
            byte[] startOfClientHello = {0x16, 3, 1, 0, 100, 1};
            peer.sendRaw(startOfClientHello);
        }
        assertUndisturbed();
        assertThat(rejections(replica, RejectionReason.MALFORMED)).isZero();
    }

    @Test
    @DisplayName("X1 Garbage instead of TLS")
    void x1GarbageInsteadOfTls() throws IOException {
        try (TestPeer peer = TestPeer.plain(port())) {
            peer.sendRaw("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.MALFORMED, 1);
        assertUndisturbed();
    }

    @Test
    @DisplayName("X1 Something else than HELLO as the first frame")
    void x1SomethingElseThanHello() throws IOException {
        try (TestPeer peer = TestPeer.tls(port(), cluster.client(1))) {
            peer.send(Bytes.wrap(new byte[32]));
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.MALFORMED, 1);
        assertThat(protocol.messages()).isEmpty();
    }

    @Test
    @DisplayName("K2 A key that nobody knows")
    void k2UnknownKeyIsRefused() throws IOException {
        // In TLS 1.3 the one who dials learns last that its certificate is not accepted.
        try (TestPeer peer = TestPeer.tls(port(), ClusterKeys.newIdentity())) {
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.UNKNOWN_SENDER, 1);
        assertUndisturbed();
    }

    @Test
    @DisplayName("K1 A member of the same name and key in another cluster")
    void k1ForeignClusterIsRefused() throws IOException {
        try (TestPeer peer = TestPeer.tls(port(), cluster.replica(0))) {
            peer.sendHello(Hello.VERSION, cluster.withOtherClusterId().clusterId(), 0);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.FOREIGN_CLUSTER, 1);
        assertUndisturbed();
    }

    @Test
    void anotherWireVersionIsRefused() throws IOException {
        try (TestPeer peer = TestPeer.tls(port(), cluster.replica(0))) {
            peer.sendHello(Hello.VERSION + 1, cluster.clusterId(), 0);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.MALFORMED, 1);
    }

    @Test
    void aReplicaWithAHigherIdMayNotDial() throws IOException {
        try (TestPeer peer = TestPeer.tls(port(), cluster.replica(2))) {
            peer.sendHello(cluster.config(), 0);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.NOT_PERMITTED, 1);
        try (TestPeer peer = TestPeer.tls(port(), cluster.replica(SELF))) {
            peer.sendHello(cluster.config(), 0);
            peer.awaitClosed();
        }
        awaitRejections(RejectionReason.NOT_PERMITTED, 2);
    }

    @Test
    @DisplayName("X5 Connections that say nothing are closed after a while")
    void x5SlowHandshakeTimesOut() throws IOException {
        restart(ReplicaRig.withHandshakes(limits(), Duration.ofSeconds(2), 100));
        AtomicInteger attempts = new AtomicInteger(); // Each one times out, during TLS or after it.
        try (TestPeer silent = TestPeer.plain(port());
                TestPeer withoutHello = inTime(() -> {
                    attempts.incrementAndGet();
                    return TestPeer.tls(port(), cluster.client(1));
                })) {
            silent.awaitClosed();
            withoutHello.awaitClosed();
        }
        awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1L + attempts.get());
    }

    @Test
    @DisplayName("X5 Connections that say nothing do not keep others out")
    void x5SilentConnectionsPushOutEachOther() throws IOException {
        restart(ReplicaRig.withHandshakes(limits(), Duration.ofMinutes(10), 3));
        List<TestPeer> silent = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            // Event loops take up connections in any order. After TLS, this one has its place.
            silent.add(TestPeer.tls(port(), cluster.client(1)));
        }
        assertUndisturbed(); // takes one place, and gives it back
        silent.get(0).awaitClosed();
        awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1);
        silent.add(TestPeer.plain(port()));
        silent.add(TestPeer.plain(port()));
        silent.get(1).awaitClosed();
        awaitRejections(RejectionReason.QUOTA_EXCEEDED, 2);
        for (TestPeer peer : silent) {
            peer.close();
        }
    }

    @Test
    @DisplayName("X4 A client has a bounded number of connections, and another one has its own")
    void x4ConnectionsOfAClientAreBounded() throws IOException {
        restart(ReplicaRig.withClients(limits(), 2, 3));
        TestPeer first = client(1);
        try (TestPeer second = client(1)) {
            TestPeer third = TestPeer.tls(port(), cluster.client(1));
            third.sendHello(Hello.VERSION, cluster.clusterId(), 1);
            third.awaitClosed();
            awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1);
            assertUndisturbed();
            first.close();
            eventually().until(() -> replica.status().connectedClients() == 1);
            assertAnswers(second, 1);
            try (TestPeer another = TestPeer.admitted(cluster, port(), cluster.client(1), 1)) {
                assertAnswers(another, 1);
            }
        }
    }

    @Test
    @DisplayName("X4 Connections of clients are bounded in all")
    void x4ConnectionsOfAllClientsAreBounded() throws IOException {
        restart(ReplicaRig.withClients(limits(), 2, 1));
        try (TestPeer first = client(0)) {
            TestPeer second = TestPeer.tls(port(), cluster.client(1));
            second.sendHello(Hello.VERSION, cluster.clusterId(), 1);
            second.awaitClosed();
            awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1);
            assertAnswers(first, 0);
        }
    }

    /** A store that cannot open a file stops its replica. */
    @Test
    @DisplayName("X4 Clients leave file descriptors to the store, and to replicas")
    void x4ClientsLeaveFileDescriptorsToOthers() throws IOException {
        // As if two thirds of what is left were set aside.
        restart(ReplicaRig.withSpareFiles(limits(), new SpareFiles().left() / 3 * 2));
        try (TestPeer client = TestPeer.tls(port(), cluster.client(1))) {
            client.sendHello(Hello.VERSION, cluster.clusterId(), 1);
            client.awaitClosed();
        }
        awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1);
        try (TestPeer other = TestPeer.member(cluster, port(), cluster.replica(0), 0)) {
            eventually().until(() -> replica.status().connectedReplicas().contains(new ReplicaId(0)));
            assertThat(other).isNotNull();
        }
        restart(ReplicaRig.withSpareFiles(limits(), Long.MAX_VALUE / 2));
        try (TestPeer stranger = TestPeer.plain(port())) {
            stranger.awaitClosed();
        }
        awaitRejections(RejectionReason.QUOTA_EXCEEDED, 1);
    }

    /** The replica answers over this very connection. */
    private void assertAnswers(TestPeer peer, int client) throws IOException {
        peer.send(cluster.clientSealer(client)
                .seal(new Inspect(new ClientId(client), 5))
                .frame());
        Validation answer = MessageValidator.forClient(cluster.config(), new ClientRules(cluster.config()))
                .validate(peer.receive(), new Peer.OfReplica(new ReplicaId(SELF)));
        assertThat(answer).isInstanceOf(Validation.Accepted.class);
        assertThat(((Validation.Accepted) answer).message().message()).isInstanceOf(Inspection.class);
    }

    @Test
    @DisplayName("X5 A peer that went silent is let go")
    void x5SilentPeerIsLetGo() throws IOException {
        restart(ReplicaRig.withIdle(limits(), Duration.ofMillis(50), Duration.ofMillis(300)));
        try (TestPeer peer = inTime(() -> client(1))) {
            // It gets keep-alives, and answers none.
            peer.awaitClosed();
        }
        eventually().until(() -> replica.status().connectedClients() == 0);
    }

    @Test
    void limitsOfClientsFollowFromTheCluster() {
        assertThat(limits().client().maxFrameBytes())
                .isGreaterThan(cluster.config().limits().get(Limit.MAX_OPERATION_BYTES));
        assertThat(limits().maxConnectionsPerClient())
                .isGreaterThanOrEqualTo(cluster.config().limits().get(Limit.SESSIONS_PER_CLIENT));
    }
}

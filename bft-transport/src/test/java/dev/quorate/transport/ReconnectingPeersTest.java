package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static dev.quorate.transport.ReplicaRig.rejections;

import dev.quorate.core.ClientId;
import dev.quorate.core.Identity;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Inspect;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import dev.quorate.testing.ClusterKeys;
import dev.quorate.transport.channel.TransportLimits;
import dev.quorate.transport.driver.NettyReplica;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Whoever comes back again and again, and each time leaves behind what is not handled yet. */
class ReconnectingPeersTest {
    private static final int SELF = 1;

    private final CountDownLatch gate = new CountDownLatch(1);
    private final FakeProtocol protocol = new FakeProtocol(event -> {
        if (event instanceof Event.Started) { // On the replica thread: a later round may run on an event loop.
            awaitGate();
        }
        return List.of();
    });
    private ClusterKeys cluster;
    private NettyReplica replica;

    private void awaitGate() {
        try {
            gate.await();
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @BeforeEach
    void start() throws IOException {
        cluster = ClusterKeys.of(4, 1);
        TransportLimits limits = TransportLimits.of(cluster.config());
        replica = ReplicaRig.start(cluster, SELF, protocol, ReplicaRig.withClients(limits, 2, 2));
    }

    @AfterEach
    void close() {
        gate.countDown();
        replica.close();
    }

    private void leaveBehind(Identity identity, long session, Bytes frame) throws IOException {
        long before = replica.metrics().framesReceived();
        try (TestPeer peer = TestPeer.member(cluster, cluster.port(SELF), identity, session)) {
            peer.send(frame);
            eventually().until(() -> replica.metrics().framesReceived() > before);
        }
    }

    private void assertRefused(Identity identity, long session) throws IOException {
        try (TestPeer peer = TestPeer.tls(cluster.port(SELF), identity)) {
            peer.sendHello(cluster.config(), session);
            peer.awaitClosed();
        }
        eventually().until(() -> rejections(replica, RejectionReason.QUOTA_EXCEEDED) == 1);
    }

    @Test
    @DisplayName("X4 A replica does not get more room by connecting again")
    void x4AReplicaThatReconnectsGetsNoMoreRoom() throws IOException {
        Bytes frame = cluster.replicaSealer(0)
                .seal(new ReqViewChange(new ReplicaId(0), new View(1)))
                .frame();
        for (int i = 0; i < 3; i++) {
            leaveBehind(cluster.replica(0), 0, frame);
        }
        assertRefused(cluster.replica(0), 0);
        gate.countDown();
        eventually().until(() -> protocol.messages().size() == 3);
        TestPeer peer = TestPeer.admitted(cluster, cluster.port(SELF), cluster.replica(0), 0);
        try (peer) {
            eventually().until(() -> replica.status().connectedReplicas().contains(new ReplicaId(0)));
        }
    }

    @Test
    @DisplayName("X4 A client does not get more room by connecting again")
    void x4AClientThatReconnectsGetsNoMoreRoom() throws IOException {
        for (int i = 1; i <= 2; i++) {
            RequestId id = new RequestId(new ClientId(0), 1, i);
            leaveBehind(
                    cluster.client(0),
                    1,
                    cluster.clientSealer(0).seal(new Request(id, Bytes.EMPTY)).frame());
        }
        assertRefused(cluster.client(0), 1);
        gate.countDown();
        eventually().until(() -> protocol.messages().size() == 2);
        eventually().until(() -> replica.status().connectedClients() == 0);
        leaveBehind(
                cluster.client(0),
                1,
                cluster.clientSealer(0).seal(new Inspect(new ClientId(0), 5)).frame());
    }
}

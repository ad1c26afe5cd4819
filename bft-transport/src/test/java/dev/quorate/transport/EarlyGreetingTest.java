package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.transport.channel.Hello;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Replica 0, which the test plays, enters the next epoch before replica 1. */
class EarlyGreetingTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new).manualStart().build();

    /** Malformed frames stand for the greeting and a vote, because the replica counts each time that it reads one. */
    @Test
    @Tag("long")
    void aPeersFirstFrameOfAnEpochIsReadAgainInThatEpoch() throws Exception {
        IntStream.of(1, 2, 3).forEach(cluster::start);
        ClusterConfig first = cluster.config();
        try (TestPeer peer = TestPeer.tls(
                first.replica(new ReplicaId(1)).port(), cluster.folder().replicaIdentity(first, 0))) {
            peer.greet(first, 0);
            peer.sendHello(Hello.VERSION, Hello.ofReplica(first).cluster(), 1);
            peer.send(Bytes.fromHex("ff01"));
            peer.send(Bytes.fromHex("ff02"));
            eventually().until(() -> malformed() == 2);

            cluster.change(change -> change.fastReads(false));

            eventually().until(() -> malformed() > 2);
            assertThat(malformed()).isEqualTo(3);
        }
    }

    private long malformed() {
        return NettyRuntime.metrics(cluster.replica(1)).rejections().get(RejectionReason.MALFORMED);
    }
}

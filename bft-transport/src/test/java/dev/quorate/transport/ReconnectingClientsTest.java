package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.RejectionReason;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import dev.quorate.transport.driver.NettyReplica;
import dev.quorate.transport.metrics.ReplicaMetrics;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Hundreds of clients in one process, whose replica restarts. */
@Tag("long")
@Isolated
class ReconnectingClientsTest {
    private static final int CLIENTS = 300;

    @Test
    void allComeBackWithoutBeingCalledAndWithOneHandshakeEach() {
        try (TestCluster cluster =
                TestCluster.of(Counter::new).replicas(1).clients(CLIENTS).open()) {
            List<BftClient> clients =
                    IntStream.range(0, CLIENTS).mapToObj(cluster::client).toList();
            awaitConnections(cluster);

            cluster.restart(0);
            long began = System.nanoTime();
            awaitConnections(cluster);
            System.out.println(CLIENTS + " clients reconnected in " + (System.nanoTime() - began) / 1_000_000 + " ms");

            clients.forEach(client -> Patience.inspect(client, 0));
            ReplicaMetrics metrics = ((NettyReplica) cluster.replica(0)).metrics();
            assertThat(metrics.connections()).isEqualTo(CLIENTS);
            assertThat(metrics.rejections()).containsEntry(RejectionReason.QUOTA_EXCEEDED, 0L);
        }
    }

    private static void awaitConnections(TestCluster cluster) {
        cluster.await(
                "a connection of each client",
                () -> ((NettyReplica) cluster.replica(0)).metrics().connections() >= CLIENTS);
    }
}

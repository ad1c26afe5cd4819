package dev.quorate.sample.usig;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A USIG that does not answer holds up only the messages that it has to certify. */
class BlockedUsigTest {
    @RegisterExtension
    final TestCluster cluster = SlowUsigTest.slowCluster(0)
            .limit(Limit.VIEW_TIMEOUT, Limit.VIEW_TIMEOUT.max())
            .build();

    @Test
    @Tag("long")
    void itsReplicaAnswersCanBeClosedAndVotesAfterARestart() {
        Brake brake = Brake.of(cluster.folder().usigDirectory(2));
        brake.block();
        try {
            assertThat(add()).isEqualTo(1);
            cluster.await("the USIG to be called", () -> brake.calls() == 1);
            assertThat(Patience.inspect(cluster.client(0), 2).replica().value()).isEqualTo(2);
            cluster.stop(2);
            assertThat(cluster.replica(2).isRunning()).isFalse();
        } finally {
            brake.release();
        }
        cluster.start(2);
        cluster.kill(1);
        assertThat(add()).isEqualTo(2);
    }

    @Test
    @Tag("long")
    void itsReplicaIsNotReadyUntilItAnswers() {
        Brake brake = Brake.of(cluster.folder().usigDirectory(2));
        brake.block();
        try {
            add();
            cluster.await(
                    "the replica to be blocked",
                    () -> cluster.replica(2).status().health() == ReplicaHealth.BLOCKED);
        } finally {
            brake.release();
        }
        cluster.await(
                "the replica to be ready",
                () -> cluster.replica(2).status().health().isReady());
    }

    private long add() {
        return Counter.sum(cluster.client(0).invoke(Counter.add(1)).join());
    }
}

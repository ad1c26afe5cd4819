package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** All replicas start again with a version of their service that would have given other results. */
class NewVersionTest {
    private static final int CALLS = 5;

    private static TestCluster withDeposits(Protocol protocol) {
        TestCluster cluster = TestCluster.of(Counter::new).protocol(protocol).open();
        for (int call = 0; call < CALLS; call++) {
            add(cluster, 100);
        }
        cluster.awaitCaughtUp();
        return cluster;
    }

    private static long add(TestCluster cluster, long addend) {
        try (BftClient client = cluster.connect(0)) {
            return Counter.sum(client.invoke(Counter.add(addend)).join());
        }
    }

    /** The first primary goes first, so the others are killed in the middle of view changes. */
    private static void killInOrder(TestCluster cluster) {
        for (int number = 0; number < cluster.config().n(); number++) {
            cluster.kill(number);
        }
    }

    /** Unlike {@link TestCluster#stopAll}, this does not try again. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void afterAnOrderlyStopNothingIsReplayed(Protocol protocol) {
        try (TestCluster cluster = withDeposits(protocol)) {
            for (int number = 0; number < cluster.config().n(); number++) {
                cluster.stop(number);
            }

            cluster.startAll(WithFee::new);

            assertThat(add(cluster, 100)).isEqualTo(100 * CALLS + 99);
        }
    }

    /** The way out if some replicas have stored the results of one version, and some those of the other. */
    @Test
    @Tag("long")
    void changedResultsCanBeAcceptedAndBindFromThenOn() {
        try (TestCluster cluster = withDeposits(Protocol.PBFT)) {
            killInOrder(cluster);

            for (int number = 0; number < 4; number++) {
                cluster.start(number, new WithFee(), builder -> builder.acceptChangedResults(true));
            }
            assertThat(add(cluster, 1)).isEqualTo(99 * CALLS);
            killInOrder(cluster);

            cluster.startAll(WithFee::new);
            assertThat(add(cluster, 1)).isEqualTo(99 * CALLS);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void otherwiseTheReplicasStopAndTheOldVersionMakesWay(Protocol protocol) {
        try (TestCluster cluster = withDeposits(protocol)) {
            int n = cluster.config().n();
            killInOrder(cluster);

            cluster.allowHalts();
            for (int number = 0; number < n; number++) {
                cluster.start(number, new WithFee());
            }
            // The replicas may be in different views. Then they meet, and replay, only once a request waits.
            try (BftClient client = cluster.connect(0)) {
                CompletableFuture<byte[]> unanswered = client.invoke(Counter.add(0));
                cluster.await("the quorum to halt", () -> cluster.replicas().size() < protocol.quorum(n));
                assertThat(unanswered).isNotDone();
            }
            cluster.killAll();

            cluster.startAll(Counter::new);
            assertThat(add(cluster, 0)).isEqualTo(100 * CALLS);
            cluster.upgrade(WithFee::new);
            assertThat(add(cluster, 100)).isEqualTo(100 * CALLS + 99);
            assertThat(cluster.replicas()).hasSize(n);
        }
    }
}

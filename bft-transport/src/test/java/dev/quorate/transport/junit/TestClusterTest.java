package dev.quorate.transport.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.Versions;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.testing.Counter;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.transport.WithFee;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a test can do with the cluster of {@code bft-junit}. */
class TestClusterTest {
    private static TestClusterBuilder counters() {
        return TestCluster.of(Counter::new).limit(Limit.CHECKPOINT_INTERVAL, 8).limit(Limit.WINDOW, 16);
    }

    private static long add(TestCluster cluster, long addend) {
        return Counter.sum(cluster.client(0).invoke(Counter.add(addend)).join());
    }

    private static long valueAt(TestCluster cluster, int number) {
        return ((Counter) cluster.service(number)).value();
    }

    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void anIsolatedPrimaryIsReplacedAndCatchesUpOnceItIsReconnected(Protocol protocol) {
        try (TestCluster cluster = counters().protocol(protocol).open()) {
            add(cluster, 1);
            cluster.awaitCaughtUp();
            int primary = cluster.primary();

            cluster.isolate(primary);
            assertThat(add(cluster, 1)).isEqualTo(2);
            cluster.awaitCaughtUp();

            assertThat(cluster.primary()).isNotEqualTo(primary);
            assertThat(cluster.replica(primary).isRunning()).isTrue();
            assertThat(valueAt(cluster, primary)).isEqualTo(1);
            cluster.await("no connections", () -> {
                ReplicaStatus status = cluster.replica(primary).status();
                return status.connectedReplicas().isEmpty() && status.connectedClients() == 0;
            });

            cluster.reconnect(primary);
            cluster.awaitCaughtUp();
            assertThat(valueAt(cluster, primary)).isEqualTo(2);
        }
    }

    @Test
    void byDefaultItHasTheLevelAndTheCallBudgetOfANewCluster() {
        try (TestCluster cluster = TestCluster.of(Counter::new).manualStart().open()) {
            assertThat(cluster.config().versions().level()).isEqualTo(Versions.newestLevel());
            assertThat(cluster.config().limits().changed())
                    .containsEntry(Limit.MAX_CALL_READS, 250_000)
                    .containsEntry(Limit.MAX_CALL_READ_BYTES, 32 << 20)
                    .containsEntry(Limit.MAX_CALL_NODE_BYTES, 64 << 20);
        }
    }

    @Test
    void limitsOfLaterLevelsCanBeSet() {
        try (TestCluster cluster = counters()
                .limit(Limit.PRIMARY_TRIAL_SECONDS, 0)
                .limit(Limit.MAX_CALL_READS, 7)
                .manualStart()
                .open()) {
            assertThat(cluster.config().limits().changed())
                    .containsEntry(Limit.PRIMARY_TRIAL_SECONDS, 0)
                    .containsEntry(Limit.MAX_CALL_READS, 7);
        }
    }

    /** Its peers dial the last replica, and the epoch ends while it is away. */
    @Test
    @Tag("long")
    void aReplicaThatWasIsolatedDuringAChangeIsNeededAfterwards() {
        try (TestCluster cluster = counters().open()) {
            cluster.isolate(3);
            assertThat(cluster.change(change -> change.fastReads(false)).fastReads())
                    .isFalse();
            assertThat(cluster.config().fastReads()).isFalse();
            assertThat(cluster.replica(3).cluster().fastReads()).isTrue();

            cluster.reconnect(3);
            cluster.awaitCaughtUp();
            cluster.await("the new epoch", () -> !cluster.replica(3).cluster().fastReads());
            cluster.kill(2);
            assertThat(add(cluster, 1)).isEqualTo(1);
        }
    }

    @Test
    @Tag("long")
    void onlyAnOrderlyStopTakesACheckpoint() {
        try (TestCluster cluster = counters().open()) {
            add(cluster, 1);
            cluster.awaitCaughtUp();
            cluster.kill(3);
            assertThat(cluster.replica(0).status().executed().value()).isLessThan(8);

            cluster.start(3);
            cluster.awaitCaughtUp();
            assertThat(valueAt(cluster, 3)).isEqualTo(1);
            cluster.restart(3);
            cluster.await(
                    "the checkpoint", () -> cluster.replica(3).status().stable().value() >= 8);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anUpgradeKeepsTheStateAndTheClients(Protocol protocol) {
        try (TestCluster cluster = counters().protocol(protocol).open()) {
            BftClient client = cluster.client(0);
            add(cluster, 100);
            cluster.isolate(1);

            cluster.upgrade(WithFee::new);

            assertThat(client.invoke(Counter.add(100)).join()).isEqualTo(Counter.add(199));
            cluster.restart(1);
            assertThat(cluster.service(1)).isInstanceOf(WithFee.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void anotherVersionOpensANamedFolderOnOtherPorts(Protocol protocol, @TempDir Path folder) {
        int port;
        try (TestCluster first = counters().protocol(protocol).folder(folder).open()) {
            first.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
            add(first, 100);
            port = first.config().replicas().get(0).port();
        }
        try (TestCluster second = TestCluster.of(WithFee::new).folder(folder).open()) {
            assertThat(second.config().protocol()).isEqualTo(protocol);
            assertThat(second.config().replicas().get(0).port()).isNotEqualTo(port);
            assertThat(add(second, 100)).isEqualTo(199);
            second.change(change -> change.limit(Limit.PIPELINE_DEPTH, 2));
            assertThat(add(second, 100)).isEqualTo(298);
        }
    }

    @Test
    void aSharedClientIsReplacedOnceItIsClosed() {
        try (TestCluster cluster = counters().replicas(1).open()) {
            try (BftClient client = cluster.client(0)) {
                assertThat(cluster.client(0)).isSameAs(client).isNotSameAs(cluster.connect(0));
            }
            assertThat(add(cluster, 1)).isEqualTo(1);
        }
    }

    @Test
    void mistakesAreExplained() {
        Counter shared = new Counter();
        assertThatThrownBy(() -> TestCluster.of(() -> shared).open()).hasMessageContaining("new instance");
        assertThatThrownBy(() -> counters().build().client(0)).hasMessageContaining("@RegisterExtension");
        try (TestCluster cluster = counters().manualStart().open()) {
            assertThatThrownBy(() -> cluster.kill(4)).hasMessageContaining("0 to 3");
            assertThatThrownBy(() -> cluster.client(4)).hasMessageContaining("admits 4");
            assertThatThrownBy(() -> cluster.replica(1)).hasMessageContaining("start(1)");
            cluster.start(1);
            assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("is running");
        }
    }
}

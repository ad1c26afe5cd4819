package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Administrators;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A member starts with another configuration, or another release, than its peers. */
class ConfigurationsThatDifferTest {
    private static long add(TestCluster cluster) {
        return Counter.sum(cluster.client(0).invoke(Counter.add(1)).join());
    }

    private static long refusals(Replica replica, RejectionReason reason) {
        return NettyRuntime.metrics(replica).rejections().getOrDefault(reason, 0L);
    }

    @Test
    @Tag("long")
    void foundersWithDifferentConfigurationsRefuseEachOther() {
        try (TestCluster cluster = TestCluster.of(Counter::new).manualStart().open()) {
            ClusterConfig other = cluster.config().withAdministrators(Administrators.NONE);
            Replica odd = cluster.start(1, new Counter(), builder -> builder.cluster(other));
            List<Replica> even = List.of(cluster.start(0), cluster.start(2), cluster.start(3));

            assertThat(add(cluster)).isEqualTo(1);
            cluster.await(
                    "both sides to refuse",
                    () -> refusals(odd, RejectionReason.FOREIGN_CLUSTER) > 0
                            && even.stream()
                                    .allMatch(replica -> refusals(replica, RejectionReason.FOREIGN_CLUSTER) > 0));
            assertThat(odd.status().connectedReplicas()).isEmpty();
        }
    }

    @Test
    @Tag("long")
    void afterAChangeOnlyAddressesMayBeEdited() {
        try (TestCluster cluster = TestCluster.of(Counter::new).open()) {
            ClusterConfig inForce = cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 16));
            cluster.await(
                    "replica 2 to enter the epoch",
                    () -> cluster.replica(2).cluster().epoch().number() == 1);
            cluster.stop(2);

            ClusterConfig edited = inForce.withLimits(inForce.limits().with(Limit.SESSIONS_PER_CLIENT, 1));
            assertThatThrownBy(() -> cluster.start(2, new Counter(), builder -> builder.cluster(edited)))
                    .hasMessageContaining("only addresses may be edited (sessionsPerClient is 1");

            ClusterConfig renamed = ClusterConfig.parse(
                    inForce.toYaml().replace(inForce.replicas().get(0).host(), "localhost"));
            Replica replica = cluster.start(2, new Counter(), builder -> builder.cluster(renamed));
            assertThat(replica.cluster().replicas())
                    .allMatch(peer -> peer.host().equals("localhost"));
            cluster.kill(0);
            assertThat(add(cluster)).isEqualTo(1);
        }
    }

    /** Its store has the wrong file, and nothing that shows what the cluster agreed on. */
    @Test
    @Tag("long")
    void aReplicaThatWasFirstStartedWithAnEditedFileTakesTheRightOne() {
        try (TestCluster cluster = TestCluster.of(Counter::new).open()) {
            cluster.stop(2);
            ClusterConfig inForce = cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 16));
            ClusterConfig edited = inForce.withLimits(inForce.limits().with(Limit.SESSIONS_PER_CLIENT, 1));
            cluster.start(2, new Counter(), builder -> builder.cluster(edited));
            cluster.stop(2);

            cluster.start(2, new Counter(), builder -> builder.cluster(inForce));

            cluster.kill(0);
            assertThat(add(cluster)).isEqualTo(1);
        }
    }

    private static TestCluster without(int removed, Protocol protocol) {
        TestCluster cluster = TestCluster.of(Counter::new)
                .protocol(protocol)
                .replicas(protocol == Protocol.PBFT ? 5 : 4)
                .limit(Limit.STATUS_INTERVAL, 20)
                .open();
        add(cluster);
        cluster.kill(removed);
        return cluster;
    }

    /** The replica's machine still has the file from before its removal. */
    private static Replica startWithFile(TestCluster cluster, int number, ClusterConfig before) throws IOException {
        cluster.await(
                "all to enter the epoch",
                () -> cluster.replicas().stream()
                        .noneMatch(replica -> replica.status().executed().value() == 0
                                || replica.cluster().epoch().isFirst()));
        ClusterConfig inForce = cluster.config();
        Files.writeString(cluster.folder().configFile(), before.toYaml());
        try {
            return cluster.start(number);
        } finally {
            Files.writeString(cluster.folder().configFile(), inForce.toYaml());
        }
    }

    /** The replica with the highest id dials nobody by itself. */
    @ParameterizedTest
    @CsvSource({"PBFT, 4", "MINBFT, 1"})
    @Tag("long")
    void aReplicaThatWasRemovedWhileItWasDownStops(Protocol protocol, int number) throws IOException {
        try (TestCluster cluster = without(number, protocol)) {
            ClusterConfig before = cluster.config();
            cluster.change(change -> change.removeReplica(new ReplicaId(number)));

            Replica old = startWithFile(cluster, number, before);

            cluster.await("it to stop", old::isRemoved);
            assertThat(add(cluster)).isEqualTo(2);
        }
    }

    @Test
    @Tag("long")
    void twoRemovedReplicasDoNotKeepEachOtherRunning() throws IOException {
        try (TestCluster cluster = TestCluster.of(Counter::new)
                .protocol(Protocol.MINBFT)
                .replicas(5)
                .limit(Limit.STATUS_INTERVAL, 20)
                .open()) {
            ClusterConfig before = cluster.config();
            cluster.kill(3);
            cluster.kill(4);
            cluster.change(change -> change.removeReplica(new ReplicaId(4)).removeReplica(new ReplicaId(3)));
            add(cluster);
            cluster.awaitCaughtUp();
            Files.writeString(cluster.folder().configFile(), before.toYaml());

            List<Replica> old = List.of(cluster.start(3), cluster.start(4));

            cluster.await("both to stop", () -> old.stream().allMatch(Replica::isRemoved));
        }
    }

    @Test
    @Tag("long")
    void itAlsoStopsIfItsPeersHaveForgottenIt() throws IOException {
        try (TestCluster cluster = without(4, Protocol.PBFT)) {
            ClusterConfig before = cluster.config();
            cluster.change(change -> change.removeReplica(new ReplicaId(4)));
            cluster.upgradeInTurn(Counter::new);
            cluster.allowHalts();

            startWithFile(cluster, 4, before);

            assertThat(cluster.awaitHalt(4)).hasMessageContaining("If it was removed, do not start it again");
        }
    }
}

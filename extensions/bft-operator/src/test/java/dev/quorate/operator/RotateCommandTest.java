package dev.quorate.operator;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Replica;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotateCommandTest {
    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();

    @Test
    @Tag("long")
    void clientsGetTheirKeysInGroupsAndAtMostFReplicasAtATime() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            String path = cluster.folder().path().toString();
            assertThat(terminal.run("clients", "add", path, "1", "2", "3", "4")).isZero();
            ClusterConfig before = cluster.folder().config();
            assertThat(terminal.run("keys", "rotate", path, "replica-0", "replica-9"))
                    .isEqualTo(2);
            assertThat(cluster.folder().config()).isEqualTo(before);

            assertThat(terminal.run("keys", "rotate", path, "all"))
                    .as(terminal.out().toString())
                    .isZero();
            ClusterConfig after = cluster.folder().config();
            assertThat(after.epoch().number()).isEqualTo(before.epoch().number() + 4 + 2);
            assertThat(keys(after)).doesNotContainAnyElementsOf(keys(before));
            assertThat(after.clients()).doesNotContainAnyElementsOf(before.clients());
            assertThat(cluster.replicas()).allMatch(Replica::isRunning);
        }
    }

    @Test
    @Tag("long")
    void aClientOnAnotherMachineGoesOnWithItsNewKeyAndCanBeRestarted() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            ClusterFolder own = folderOfClient(cluster);
            Path next = ClusterFolder.next(own.clientKey(0));
            String key = ClusterFolder.newKey(next).encoded().toHex();
            String path = cluster.folder().path().toString();

            try (BftClient client = own.connect(0)) {
                client.invoke(new byte[0]).get();
                assertThat(terminal.run("keys", "rotate", path, "client-0", "--key", key, "--force"))
                        .as(terminal.out().toString())
                        .isZero();
                client.invoke(new byte[0]).get();
            }

            assertThat(next).doesNotExist();
            try (BftClient restarted = own.connect(0)) {
                restarted.invoke(new byte[0]).get();
                assertThat(restarted.cluster()).isEqualTo(cluster.folder().config());
            }
        }
    }

    @Test
    @Tag("long")
    void aClientThatSleptThroughTheChangeOfItsKeyNeedsNoNewFile() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            ClusterFolder own = folderOfClient(cluster);
            Path next = ClusterFolder.next(own.clientKey(0));
            String key = ClusterFolder.newKey(next).encoded().toHex();
            String path = cluster.folder().path().toString();
            assertThat(terminal.run("keys", "rotate", path, "replica-1")).isZero();
            assertThat(terminal.run("keys", "rotate", path, "client-0", "--key", key, "--force"))
                    .isZero();

            try (BftClient client = own.connect(0)) {
                // It learns of the change although it has nothing to ask.
                eventually()
                        .until(() -> client.cluster().equals(cluster.folder().config()));
                client.invoke(new byte[0]).get();
            }

            assertThat(next).doesNotExist();
            assertThat(own.config()).isEqualTo(cluster.folder().config());
        }
    }

    private ClusterFolder folderOfClient(TestCluster cluster) throws IOException {
        ClusterFolder own = new ClusterFolder(Files.createDirectory(temporary.resolve("client")));
        Files.copy(cluster.folder().configFile(), own.configFile());
        Files.copy(cluster.folder().clientKey(0), own.clientKey(0), StandardCopyOption.COPY_ATTRIBUTES);
        return own;
    }

    @Test
    @Tag("long")
    void aReplicaThatIsAwayIsNamedAndComesBackWithTheNewConfiguration() throws Exception {
        try (TestCluster cluster =
                TestCluster.of(Nothing::new).clients(1).manualStart().open()) {
            for (int id = 0; id < 3; id++) {
                cluster.start(id);
            }
            String path = cluster.folder().path().toString();

            assertThat(terminal.expect(2, "keys", "rotate", path, "replica-3")).contains("has no store here");
            CompletableFuture<Integer> exitCode =
                    CompletableFuture.supplyAsync(() -> terminal.run("keys", "rotate", path, "replica-3", "--force"));
            eventually().until(() -> terminal.out().toString().contains("no answer in the new epoch from replica 3"));

            assertThat(terminal.out().toString()).contains("replica 3 does not answer");
            cluster.start(3);
            assertThat(exitCode.get()).as(terminal.out().toString()).isZero();
            eventually()
                    .until(() -> cluster.replica(3).status().connectedReplicas().size() == 3);
        }
    }

    private static List<PublicKey> keys(ClusterConfig config) {
        return config.replicas().stream().map(ReplicaInfo::key).toList();
    }
}

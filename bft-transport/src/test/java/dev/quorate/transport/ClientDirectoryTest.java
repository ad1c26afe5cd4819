package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.runtime.Handovers;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A client whose directory no replica and no command keeps current. */
class ClientDirectoryTest {
    @TempDir
    private Path directory;

    private ClusterFolder copyForClient(TestCluster cluster) throws IOException {
        ClusterFolder own = new ClusterFolder(directory);
        Files.copy(cluster.folder().configFile(), own.configFile());
        Files.copy(cluster.folder().clientKey(1), own.clientKey(1), StandardCopyOption.COPY_ATTRIBUTES);
        return own;
    }

    private static ClusterConfig withTimeout(ClusterConfig config, int millis) {
        return config.withLimits(config.limits().with(Limit.CLIENT_TIMEOUT, millis));
    }

    @Test
    void aRunningClientStoresEachConfigurationWithoutItsOwnTimeout() throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).clients(2).open()) {
            ClusterFolder own = copyForClient(cluster);
            try (BftClient client = own.connect(withTimeout(own.config(), 77_000), 1)) {
                ClusterConfig next = cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 7));
                client.invoke(Counter.add(1)).get();

                Patience.eventually()
                        .until(() -> Files.readString(own.configFile()).equals(next.toYaml()));
            }
        }
    }

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aLinkedConfigurationIsStoredInItsTarget(@TempDir Path shared) throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).clients(2).open()) {
            ClusterFolder own = copyForClient(cluster);
            Path target = Files.move(own.configFile(), shared.resolve("current.yaml"));
            Files.createSymbolicLink(own.configFile(), target);
            try (BftClient client = own.connect(1)) {
                ClusterConfig next = cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 7));
                client.invoke(Counter.add(1)).get();

                Patience.eventually()
                        .until(() -> Files.readString(own.configFile()).equals(next.toYaml()));
                assertThat(own.configFile()).isSymbolicLink();
            }
        }
    }

    @Test
    @Tag("long")
    void callsGoOnWhileTheClientsDiskHangs() throws Exception {
        CompletableFuture<List<Identity>> disk = new CompletableFuture<>();
        try (TestCluster cluster = TestCluster.of(Counter::new).clients(2).open();
                BftClient client = BftClient.connect(
                        cluster.config(), Identity.load(cluster.folder().clientKey(1)), inForce -> disk.join())) {
            cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, 7));

            client.invoke(Counter.add(1)).get();

            assertThat(disk.getNumberOfDependents()).isPositive();
        } finally {
            disk.complete(List.of());
        }
    }

    @Test
    @Tag("long")
    void aCloseReturnsAlthoughEveryCallbackBlocks() throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestCluster cluster = TestCluster.of(Counter::new).clients(2).open()) {
            BftClient client = cluster.connect(1);
            cluster.killAll();
            var unused = client.invoke(Counter.add(1)).whenComplete((result, failure) -> unblocked.join());
            unused = client.invoke(Counter.add(2)).whenComplete((result, failure) -> unblocked.join());

            client.close();

            cluster.await("a callback", () -> unblocked.getNumberOfDependents() > 0);
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    @Tag("long")
    void aClientWhoseFileIsTooOldSaysSo() throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).clients(2).open()) {
            ClusterFolder own = copyForClient(cluster);
            for (int i = 0; i <= Handovers.KEPT; i++) {
                int mib = 1 + i;
                cluster.change(change -> change.limit(Limit.KEYED_CALL_MIB, mib));
            }
            cluster.awaitCaughtUp();
            try (BftClient client = own.connect(withTimeout(own.config(), 2000), 1)) {
                cluster.await(
                        "the connections",
                        () -> client.invoke(Counter.add(1))
                                .handle((result, failure) -> failure.getMessage())
                                .join()
                                .contains("too old"));
                assertThatThrownBy(client.invoke(Counter.add(1))::join)
                        .hasMessageContaining("restart it with the current cluster.yaml");
            }
        }
    }
}

package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterAdmin;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A replica stops after it has stored how its epoch ended, and before it has stored the next configuration. */
class EpochCrashTest {

    @TempDir
    private Path directory;

    private final List<Replica> replicas = new ArrayList<>();

    @AfterEach
    void stop() {
        replicas.forEach(Replica::close);
    }

    @Test
    void aReplicaThatStopsBetweenTwoEpochsGoesOnInTheNextOne() throws Exception {
        LocalCluster cluster = LocalCluster.of(4, 1);
        StoreProvider files = FileStore.in(directory);
        for (int id = 0; id < 3; id++) {
            replicas.add(cluster.start(id));
        }
        Replica victim = start(cluster, owner -> {
            OpenedStore opened = files.open(owner);
            return new OpenedStore(
                    new FailingStore(opened.store(), EpochCrashTest::holdsConfiguration), opened.recovered());
        });
        replicas.add(victim);
        try (ClusterAdmin admin = ClusterAdmin.connect(
                cluster.config(),
                cluster.client(0),
                List.of(cluster.replica(0), cluster.replica(1), cluster.replica(2)))) {
            admin.change(ClusterChange.of(cluster.config()).limit(Limit.PIPELINE_DEPTH, 3))
                    .get();
        }
        eventually().until(() -> !victim.isRunning());
        victim.close();

        Replica again = start(cluster, files);
        replicas.add(again);
        eventually().until(() -> again.cluster().epoch().number() == 1 && again.isRunning());
        replicas.get(1).close();
        try (BftClient client = cluster.connect(0)) {
            assertThat(client.invoke(Counter.add(1)).get())
                    .as("the replica is needed now")
                    .isEqualTo(Counter.add(1));
        }
    }

    private static Replica start(LocalCluster cluster, StoreProvider store) throws IOException {
        return cluster.builder(3).storage(store).bootstrap(true).start();
    }

    private static boolean holdsConfiguration(List<LogEntry> group) {
        return group.stream()
                .anyMatch(entry ->
                        entry instanceof LogEntry.Cell cell && cell.name().equals("configuration"));
    }
}

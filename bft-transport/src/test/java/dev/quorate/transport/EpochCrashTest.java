package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Replica;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A replica stops after it has stored how its epoch ended, and before it has stored the next configuration. */
class EpochCrashTest {

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new).manualStart().build();

    @Test
    void aReplicaThatStopsBetweenTwoEpochsGoesOnInTheNextOne() throws Exception {
        StoreProvider failing = FailingStore.around(
                FileStore.in(cluster.folder().storeDirectory(3)), EpochCrashTest::holdsConfiguration);
        cluster.start(3, new Counter(), builder -> builder.storage(failing));
        cluster.startAll();
        cluster.allowHalts();
        ClusterConfig first = cluster.config();
        cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 3));
        cluster.awaitHalt(3);

        // The others have updated the shared folder, but on a machine of its own it would still have the first
        // configuration.
        Replica again = cluster.start(3, new Counter(), builder -> builder.cluster(first));
        eventually().until(() -> again.cluster().epoch().number() == 1 && again.isRunning());
        cluster.kill(1);
        assertThat(cluster.client(0).invoke(Counter.add(1)).get())
                .as("the replica is needed now")
                .isEqualTo(Counter.add(1));
    }

    private static boolean holdsConfiguration(List<LogEntry> group) {
        return group.stream()
                .anyMatch(entry ->
                        entry instanceof LogEntry.Cell cell && cell.name().equals("configuration"));
    }
}

package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Envelope;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Three replicas of MinBFT with the library's defaults: a synced store, and a synced counter. The power fails when the counter of
 * each backup has certified a COMMIT that is not in its log yet. Only the store and the counter's own file survive that.
 */
class PowerFailureTest {
    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Counter::new)
            .choices(usual -> new ClusterFolder.Choices(Protocol.MINBFT, usual.limits(), false, "ed25519", Map.of()))
            .eachReplica((builder, number) -> builder.storage(failing(number)))
            .manualStart()
            .build();

    private volatile boolean stopsAtNextVote;

    @Test
    void c2AClusterGoesOnAfterAllHaveLostPowerAtOnce() throws Exception {

        List<Path> synced = usigFiles();
        cluster.startAll();
        try (BftClient client = cluster.connect(0)) {
            client.invoke(Counter.add(1)).get();
            cluster.awaitCaughtUp();
            cluster.allowHalts();
            stopsAtNextVote = true;
            CompletableFuture<byte[]> unanswered = client.invoke(Counter.add(0));
            cluster.awaitHalt(1);
            cluster.awaitHalt(2);
            assertThat(unanswered).isNotDone();
        }
        cluster.killAll();
        stopsAtNextVote = false;
        for (Path file : usigFiles()) {
            if (!synced.contains(file)) {
                Files.delete(file);
            }
        }

        cluster.startAll();
        try (BftClient client = cluster.connect(0)) {
            assertThat(client.invoke(Counter.add(1)).get()).isEqualTo(Counter.add(2));
        }
    }

    private StoreProvider failing(int number) {
        return FailingStore.around(
                FileStore.in(cluster.folder().storeDirectory(number)),
                group -> number > 0 && stopsAt(group, new ReplicaId(number)));
    }

    private boolean stopsAt(List<LogEntry> group, ReplicaId id) {
        return stopsAtNextVote
                && group.stream()
                        .anyMatch(entry -> entry instanceof LogEntry.Logged record
                                && Envelope.uiOf(record.bytes(), id).isPresent());
    }

    private List<Path> usigFiles() throws IOException {
        List<Path> files = new ArrayList<>();
        for (int number = 0; number < 3; number++) {
            try (Stream<Path> all = Files.walk(cluster.folder().usigDirectory(number))) {
                all.filter(Files::isRegularFile).forEach(files::add);
            }
        }
        return files;
    }
}

package dev.quorate.transport;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.UsigConfig;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.LogEntry;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.Envelope;
import dev.quorate.testing.Counter;
import dev.quorate.testing.LocalCluster;
import dev.quorate.testing.Patience;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three replicas of MinBFT with the library's defaults: a synced store, and a synced counter. The power fails when the counter of
 * each backup has certified a COMMIT that is not in its log yet. Only the store and the counter's own file survive that.
 */
class PowerFailureTest {
    @TempDir
    private Path directory;

    private final List<Replica> replicas = new ArrayList<>();
    private volatile boolean stopsAtNextVote;

    @AfterEach
    void stop() {
        replicas.forEach(Replica::close);
        replicas.clear();
    }

    @Test
    void c2AClusterGoesOnAfterAllHaveLostPowerAtOnce() throws Exception {
        LocalCluster keys = LocalCluster.of(3, 1);
        ClusterConfig config = withUsigs(keys.config());
        List<Path> synced = usigFiles();
        startAll(config, keys);
        try (BftClient client = BftClient.connect(config, keys.client(0))) {
            client.invoke(Counter.add(1)).get();
            eventually()
                    .until(() -> replicas.stream()
                            .allMatch(one -> one.status().executed().value() == 1));
            stopsAtNextVote = true;
            CompletableFuture<byte[]> unanswered = client.invoke(Counter.add(0));
            eventually()
                    .until(() ->
                            !replicas.get(1).isRunning() && !replicas.get(2).isRunning());
            assertThat(unanswered).isNotDone();
        }
        stop();
        stopsAtNextVote = false;
        for (Path file : usigFiles()) {
            if (!synced.contains(file)) {
                Files.delete(file);
            }
        }

        startAll(config, keys);
        try (BftClient client = BftClient.connect(config, keys.client(0))) {
            assertThat(client.invoke(Counter.add(1)).get()).isEqualTo(Counter.add(2));
        }
    }

    private void startAll(ClusterConfig config, LocalCluster keys) throws IOException {
        for (int i = 0; i < 3; i++) {
            ReplicaId id = new ReplicaId(i);
            StoreProvider files = FileStore.in(directory.resolve("store-" + i));
            replicas.add(keys.builder(i)
                    .cluster(config)
                    .usig(usig(i))
                    .bootstrap(true)
                    .storage(owner -> {
                        OpenedStore opened = files.open(owner);
                        return new OpenedStore(
                                new FailingStore(opened.store(), group -> id.value() > 0 && stopsAt(group, id)),
                                opened.recovered());
                    })
                    .start());
        }
    }

    private boolean stopsAt(List<LogEntry> group, ReplicaId id) {
        return stopsAtNextVote
                && group.stream()
                        .anyMatch(entry -> entry instanceof LogEntry.Logged record
                                && Envelope.uiOf(record.bytes(), id).isPresent());
    }

    private Path usig(int id) {
        return directory.resolve("usigs").resolve("usig-" + id);
    }

    private List<Path> usigFiles() throws IOException {
        try (Stream<Path> all = Files.walk(directory.resolve("usigs"))) {
            return all.filter(Files::isRegularFile).toList();
        }
    }

    private ClusterConfig withUsigs(ClusterConfig pbft) throws IOException {
        List<UsigContext> contexts =
                IntStream.range(0, 3).mapToObj(id -> new UsigContext(usig(id))).toList();
        return new ClusterConfig(
                pbft.clusterId(),
                Protocol.MINBFT,
                pbft.signatureScheme(),
                pbft.replicas(),
                pbft.clients(),
                Patience.limits(),
                false,
                Optional.of(new UsigConfig(
                        "ed25519", Map.of(), UsigProvider.named("ed25519").initAll(contexts))));
    }
}

package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.KeyRange;
import dev.quorate.core.MapChanges;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.testing.Patience;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What idle watchers cost, and how far a watcher lags behind a write. {@code -Dkv.test.watch.writes=1000} for figures. */
@Timeout(600)
@Tag("long")
class WatchCostTest {
    private static final int WRITES = Experiment.size("kv.test.watch.writes", 20);
    private static final int WATCHERS = 20;
    private static final Duration IDLE = Duration.ofSeconds(Experiment.isLarge() ? 10 : 1);

    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#pbftOrBoth")
    void idleWatchersOrderNothing(Protocol protocol) throws Exception {
        List<KvClient> clients = new ArrayList<>();
        try (LocalCluster cluster =
                Experiment.start(Experiment.plan(protocol, Experiment.javaOptions(), WATCHERS + 1))) {
            for (int id = 0; id <= WATCHERS; id++) {
                clients.add(cluster.folder().connect(cluster.config(), id));
                clients.get(id).watch(KeyRange.key(key(id))).get();
            }
            List<CompletableFuture<MapChanges>> idle = watchAll(clients, SequenceNumber.ZERO, IDLE);
            for (CompletableFuture<MapChanges> watch : idle) {
                assertThat(watch.get()).isEqualTo(new MapChanges(List.of(), SequenceNumber.ZERO, false));
            }
            Experiment.say("%s, %d watchers idle for %d s: no batch was ordered", protocol, WATCHERS, IDLE.toSeconds());
            measureLag(clients);
        } finally {
            clients.forEach(KvClient::close);
        }
    }

    private static List<CompletableFuture<MapChanges>> watchAll(
            List<KvClient> clients, SequenceNumber after, Duration wait) {
        return new ArrayList<>(IntStream.range(0, WATCHERS)
                .mapToObj(id -> clients.get(id).watch(KeyRange.key(key(id)), after, wait))
                .toList());
    }

    /** The last client writes the keys of the others in turn. The first half of the writes warms up. */
    private static void measureLag(List<KvClient> clients) throws Exception {
        List<CompletableFuture<MapChanges>> watches = watchAll(clients, SequenceNumber.ZERO, Patience.LIMIT);
        List<Long> latencies = new ArrayList<>();
        List<Long> lags = new ArrayList<>();
        for (int write = -WRITES; write < WRITES; write++) {
            int id = Math.floorMod(write, WATCHERS);
            CompletableFuture<Long> toldAt = watches.get(id).thenApply(told -> System.nanoTime());
            long start = System.nanoTime();
            long writtenAt = clients.get(WATCHERS)
                    .put(key(id), key(write))
                    .thenApply(done -> System.nanoTime())
                    .get();
            MapChanges told = watches.get(id).get();
            assertThat(told.changes())
                    .singleElement()
                    .extracting(change -> change.value().orElseThrow())
                    .isEqualTo(key(write));
            if (write >= 0) {
                latencies.add(writtenAt - start);
                lags.add(toldAt.get() - start);
            }
            watches.set(id, clients.get(id).watch(KeyRange.key(key(id)), told.position(), Patience.LIMIT));
        }
        latencies.sort(null);
        lags.sort(null);
        int high = WRITES * 99 / 100;
        Experiment.say(
                "  write %.1f ms, watcher told after %.1f ms (medians of %d); 99th percentiles %.1f and %.1f ms",
                Experiment.median(latencies) / 1e6,
                Experiment.median(lags) / 1e6,
                WRITES,
                Experiment.millis(latencies.get(high)),
                Experiment.millis(lags.get(high)));
    }

    private static Bytes key(int number) {
        return Bytes.wrap(new byte[] {(byte) number});
    }
}

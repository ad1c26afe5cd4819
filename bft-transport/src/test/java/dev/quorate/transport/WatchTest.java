package dev.quorate.transport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.MapChanges;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.StateMap;
import dev.quorate.core.message.Watch;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Watches of real replicas. */
class WatchTest {
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();
    private static final KeyRange RANGE = KeyRange.withPrefix(text("a"));

    /** Sets the key that an operation names. */
    private static final class Keys extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            state.put(operation.bytes(), Bytes.EMPTY);
            return new byte[0];
        }

        @Override
        protected boolean mayWatch(ClientId client, KeyRange range, StateMap state) {
            return true;
        }
    }

    @Test
    @Tag("long")
    void aClientMayHaveHundredsOfWatchesAndOrdersNothingForThem() throws Exception {
        try (TestCluster cluster = TestCluster.of(Keys::new).open()) {
            BftClient client = cluster.client(0);
            SequenceNumber start = client.watch(RANGE).get().position();
            List<CompletableFuture<MapChanges>> watches = IntStream.range(0, Watch.MAX_PER_SESSION)
                    .mapToObj(i -> client.watch(RANGE, start, FOREVER))
                    .toList();
            assertThatThrownBy(client.watch(RANGE, start, Duration.ZERO)::get).hasMessageContaining("too many watches");
            List<CompletableFuture<MapChanges>> queries =
                    IntStream.range(0, 2000).mapToObj(i -> client.watch(RANGE)).toList();
            queries.forEach(query -> assertThat(query.join().hasGap()).isFalse());
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> client.watch(RANGE, new SequenceNumber(Long.MAX_VALUE), FOREVER));

            watches.get(0).cancel(false);
            client.watch(RANGE, start, FOREVER).cancel(false);
            cluster.await(
                    "room for a watch",
                    () -> client.watch(RANGE, start, Duration.ofMillis(1))
                            .handle((told, failure) -> failure == null)
                            .join());
            client.invoke(text("a").toArray()).get();

            for (CompletableFuture<MapChanges> watch : watches.subList(1, watches.size())) {
                assertThat(watch.get().changes())
                        .extracting(MapChanges.Change::key)
                        .containsExactly(text("a"));
            }
            CompletableFuture<MapChanges> open =
                    client.watch(RANGE, watches.get(1).get().position(), FOREVER);
            client.close();
            assertThatThrownBy(open::get).hasMessageContaining("closed");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"PBFT, false", "PBFT, true", "MINBFT, false"})
    void aWatchMissesNothingUntilAllReplicasHaveForgotten(Protocol protocol, boolean fastReads) throws Exception {
        try (TestCluster cluster = TestCluster.of(Keys::new)
                .protocol(protocol)
                .fastReads(fastReads)
                .open()) {
            BftClient client = cluster.client(0);
            SequenceNumber start = client.watch(RANGE).get().position();

            SequenceNumber at = requireTold(
                    cluster, start, "a1", () -> cluster.change(change -> change.limit(Limit.REQUESTS_PER_SESSION, 8)));
            at = requireTold(cluster, at, "a2", () -> {
                List.of(1, 2).forEach(cluster::isolate);
                List.of(1, 2).forEach(cluster::reconnect);
            });
            requireTold(cluster, at, "a3", () -> cluster.kill(cluster.primary()));

            cluster.stopAll();
            cluster.startAll();
            MapChanges gap = client.watch(RANGE, start, FOREVER).get();
            assertThat(gap.hasGap()).isTrue();
            requireTold(cluster, client.watch(RANGE).get().position(), "a4", () -> {});
        }
    }

    /** A watch that is open during an event reports a later write, and nothing else. Returns its position. */
    private static SequenceNumber requireTold(TestCluster cluster, SequenceNumber after, String key, Runnable event)
            throws Exception {
        CompletableFuture<MapChanges> watch = cluster.client(0).watch(RANGE, after, FOREVER);
        event.run();
        cluster.client(1).invoke(text("b").toArray()).get();
        cluster.client(1).invoke(text(key).toArray()).get();
        assertThat(watch.get().changes()).extracting(MapChanges.Change::key).containsExactly(text(key));
        return watch.get().position();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }
}

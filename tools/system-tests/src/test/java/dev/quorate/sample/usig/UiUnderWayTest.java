package dev.quorate.sample.usig;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Under load, a slow USIG is nearly always busy. So each kill, stop, change and discard here meets a UI that is under way. */
@Tag("long")
class UiUnderWayTest {
    private static final int ROUNDS = 18;

    private final AtomicLong acknowledged = new AtomicLong();
    private volatile boolean writing = true;

    @ParameterizedTest
    @ValueSource(strings = {"synced", "log"})
    void noStreamGetsAGap(String counter) {
        Map<String, String> settings = Map.of(SlowUsigProvider.DELAY, "15", "counter", counter);
        try (TestCluster cluster = TestCluster.of(Counter::new)
                .choices(old -> new Choices(Protocol.MINBFT, old.limits(), false, SlowUsigProvider.NAME, settings))
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 16)
                .open()) {
            // The votes of this replica queue up.
            Brake.of(cluster.folder().usigDirectory(2)).addDelay(30);
            BftClient client = cluster.client(0);
            List<CompletableFuture<Void>> writers =
                    Stream.generate(() -> write(client)).limit(8).toList();
            Random random = new Random(3);
            for (int round = 0; round < ROUNDS; round++) {
                disturb(cluster, round, random.nextInt(3));
                // Two replicas go on only if neither stream has a gap.
                int away = random.nextInt(3);
                cluster.kill(away);
                long wanted = acknowledged.get() + 20 + random.nextInt(30);
                cluster.await("progress in round " + round, () -> acknowledged.get() >= wanted);
                cluster.start(away);
            }
            writing = false;
            writers.forEach(CompletableFuture::join);
            assertThat(Counter.sum(client.invoke(Counter.add(0)).join())).isEqualTo(acknowledged.get());
            assertThat(cluster.replicas())
                    .hasSize(3)
                    .allMatch(replica -> replica.status().faulty().isEmpty());
        }
    }

    private static void disturb(TestCluster cluster, int round, int replica) {
        switch (round % 3) {
            case 0 -> {
                cluster.killAll();
                cluster.startAll();
            }
            case 1 -> cluster.restart(replica);
            default -> cluster.change(change -> change.limit(Limit.MAX_BATCH_REQUESTS, 100 + round));
        }
    }

    private CompletableFuture<Void> write(BftClient client) {
        return client.invoke(Counter.add(1)).thenComposeAsync(result -> {
            acknowledged.incrementAndGet();
            return writing ? write(client) : CompletableFuture.completedFuture(null);
        });
    }
}

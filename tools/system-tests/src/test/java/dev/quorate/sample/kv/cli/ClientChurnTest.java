package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.crypto.Bytes;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Clients come and go on a healthy cluster. Each new session may want to try another primary, and a changing load makes a primary seem
 * slower than the last one. {@code -Dkv.test.churn.seconds=600} covers a whole period of trials.
 */
@Isolated
@Timeout(3600)
@Tag("long")
class ClientChurnTest {
    private static final Duration RUN = Duration.ofSeconds(Experiment.size("kv.test.churn.seconds", 30));
    private static final int CLIENTS = 12;
    private static final long SHORTEST_MILLIS = 200;
    /** Two tenures. */
    private static final long IDLE_MILLIS = 6L * Limit.VIEW_TIMEOUT.defaultValue();

    private final AtomicLong sessions = new AtomicLong();
    private final AtomicLong calls = new AtomicLong();

    /** A session makes {@code pipelined} calls at once, waits for their results, and pauses. */
    private record Habits(int pipelined, int valueBytes, long pauseMillis) {
        static Habits draw(SplittableRandom random) {
            return new Habits(
                    1 << random.nextInt(6),
                    1 << random.nextInt(3, 14),
                    random.nextBoolean() ? 0 : spread(random, 1, 1000));
        }
    }

    @ParameterizedTest
    @EnumSource
    void theViewChangesAtMostFTimesAndNeverWhileIdle(Protocol protocol) throws Exception {
        try (LocalCluster cluster = Experiment.start(Experiment.plan(protocol, Experiment.javaOptions(), CLIENTS));
                KvClient resident = connect(cluster, 0)) {
            Thread.sleep(IDLE_MILLIS);
            assertThat(Experiment.highestView(cluster, resident.bft()))
                    .as("view before the first call")
                    .isZero();

            churn(cluster, resident);
            Thread.sleep(IDLE_MILLIS / 3); // The last calls may have begun a view change.
            long afterLoad = Experiment.highestView(cluster, resident.bft());
            Thread.sleep(IDLE_MILLIS);
            long afterIdling = Experiment.highestView(cluster, resident.bft());

            Experiment.say(
                    "%s, %d s: %d sessions, %d calls/s, %d view changes",
                    protocol, RUN.toSeconds(), sessions.get(), calls.get() / RUN.toSeconds(), afterLoad);
            Experiment.printSuspicions(cluster);
            long periods = 1 + (RUN.toSeconds() - 1) / cluster.config().limits().get(Limit.PRIMARY_TRIAL_SECONDS);
            assertThat(afterLoad)
                    .as("view after the load")
                    .isLessThanOrEqualTo(periods * cluster.config().f());
            assertThat(afterIdling).as("view after idling").isEqualTo(afterLoad);
        }
    }

    /** The resident calls throughout, so it sees every primary and every load. Throws if a call fails. */
    private void churn(LocalCluster cluster, KvClient resident) throws Exception {
        long endMillis = nowMillis() + RUN.toMillis();
        List<Callable<Void>> clients = new ArrayList<>();
        clients.add(() -> call(resident, new Habits(1, 16, 10), endMillis));
        for (int id = 1; id < CLIENTS; id++) {
            int visitor = id;
            clients.add(() -> comeAndGo(cluster, visitor, endMillis));
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<Void> client : threads.invokeAll(clients)) {
                client.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** A client with a higher id may stay longer, and stay away longer. */
    private Void comeAndGo(LocalCluster cluster, int id, long endMillis) throws Exception {
        SplittableRandom random = new SplittableRandom(id);
        long longestMillis = Math.max(2000, RUN.toMillis() * id * id / (CLIENTS * CLIENTS));
        while (true) {
            long awayMillis = 2 * spread(random, SHORTEST_MILLIS, longestMillis);
            if (nowMillis() + awayMillis >= endMillis) {
                return null;
            }
            Thread.sleep(awayMillis);
            try (KvClient client = connect(cluster, id)) {
                call(
                        client,
                        Habits.draw(random),
                        Math.min(endMillis, nowMillis() + spread(random, SHORTEST_MILLIS, longestMillis)));
            }
        }
    }

    private Void call(KvClient client, Habits habits, long endMillis) throws Exception {
        sessions.incrementAndGet();
        Bytes value = Bytes.wrap(new byte[habits.valueBytes()]);
        while (nowMillis() < endMillis) {
            List<Future<Void>> results = new ArrayList<>();
            while (results.size() < habits.pipelined()) {
                results.add(client.put(Writers.text("key-" + calls.incrementAndGet() % 1000), value));
            }
            for (Future<Void> result : results) {
                result.get();
            }
            Thread.sleep(habits.pauseMillis());
        }
        return null;
    }

    private static KvClient connect(LocalCluster cluster, int id) throws IOException {
        return KvClient.connect(cluster.config(), cluster.folder().files().clientIdentity(cluster.config(), id));
    }

    /** A number between the bounds. Each order of magnitude is equally likely. */
    private static long spread(SplittableRandom random, long least, long most) {
        return (long) (least * Math.pow((double) most / least, random.nextDouble()));
    }

    private static long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }
}

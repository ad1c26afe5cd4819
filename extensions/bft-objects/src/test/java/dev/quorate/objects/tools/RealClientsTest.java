package dev.quorate.objects.tools;

import static dev.quorate.objects.tools.Scene.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.OldLevels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Threads that wait for each other through real replicas, in real time. */
@Tag("long")
class RealClientsTest {
    private static final Duration LONG = Duration.ofMinutes(5);
    private static final int CLIENTS = 20;

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(
                    () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll()))
            .clients(CLIENTS + 1)
            .build();

    private final ExecutorService threads = Executors.newCachedThreadPool();

    /** Guarded by the replicated lock alone. */
    private volatile long lastFencing;

    private volatile boolean isInside;

    @AfterEach
    void stop() {
        threads.shutdownNow();
    }

    private Toolbox tools(int client) {
        return Toolbox.of(cluster.client(client), "client " + client);
    }

    private long batches() {
        return cluster.replicas().stream()
                .mapToLong(replica -> replica.status().executed().value())
                .max()
                .orElseThrow();
    }

    /** Four clients wait in each of the five ways. */
    private boolean await(Toolbox tools, int way) throws InterruptedException {
        return switch (way) {
            case 0 -> enter(tools.lock("lock"));
            case 1 -> tools.queue("jobs", String.class).take(LONG).done();
            case 2 -> tools.meet("start", 5, LONG);
            case 3 ->
                tools.group("workers")
                        .await(members -> !members.isEmpty(), LONG)
                        .isPresent();
            default ->
                tools.map("settings", String.class)
                        .awaitChange("colour", 0, LONG)
                        .isPresent();
        };
    }

    private boolean enter(Permits lock) throws InterruptedException {
        try (Lease lease = lock.acquire(LONG)) {
            boolean isAlone = !isInside && lease.fencing() > lastFencing;
            isInside = true;
            lastFencing = lease.fencing();
            isAlone &= lock.holders().size() == 1;
            isInside = false;
            return isAlone;
        }
    }

    @Test
    void twentyClientsWaitWithoutOrderingAnything() throws Exception {
        Toolbox host = tools(CLIENTS);
        Lease lock = host.lock("lock").acquire(LONG);
        List<Future<Boolean>> waiting = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            Toolbox tools = tools(client);
            tools.usage(); // Connects.
            int way = client % 5;
            waiting.add(threads.submit(() -> await(tools, way)));
        }

        // Clients that polled would leave no such silence.
        long[] last = {batches(), System.nanoTime()};
        cluster.await("one and a half seconds without a batch", () -> {
            if (batches() != last[0]) {
                last[0] = batches();
                last[1] = System.nanoTime();
            }
            return System.nanoTime() - last[1] > 1_500_000_000L;
        });
        assertThat(waiting).noneMatch(Future::isDone);

        lock.close();
        IntStream.range(0, 4).forEach(job -> host.queue("jobs", String.class).put("job " + job));
        assertThat(host.meet("start", 5, LONG)).isTrue();
        host.group("workers").acquire(LONG);
        host.map("settings", String.class).put("colour", "red");
        for (Future<Boolean> each : waiting) {
            assertThat(each.get(1, TimeUnit.MINUTES)).isTrue();
        }

        requireAnInterruptToGiveUpThePlace(host, tools(0));
        requireAShortWaitToEndWithoutAQuorum(host);
    }

    @Test
    void aLeaseOutlastsItsHolderByTheMarginOfItsCluster() throws Exception {
        try (TestCluster minBft = OldLevels.open(
                TestCluster.of(() -> Toolbox.service(
                                ToolboxRules.forExistingCluster().openToAll()))
                        .protocol(Protocol.MINBFT)
                        .limit(Limit.MAX_CLOCK_SKEW, 2000)
                        .limit(Limit.MAX_RESULT_BYTES, 50_000),
                8)) {
            Toolbox tools = Toolbox.of(minBft.client(0), "ann");
            tools.usage();
            long start = System.nanoTime();
            tools.lock("leader").acquire(SECOND);

            tools.lock("leader").acquire(SECOND);

            assertThat(Duration.ofNanos(System.nanoTime() - start))
                    .isBetween(Duration.ofSeconds(7), Duration.ofSeconds(20));

            WorkQueue<byte[]> queue = tools.queue("jobs", byte[].class);
            queue.put(new byte[60_000]);
            queue.put(new byte[1]);
            minBft.change(ClusterChange::raiseLevel);
            assertThatThrownBy(() -> queue.put(new byte[60_000])).hasMessageContaining("raise maxResultBytes");
            assertThat(queue.take(LONG).value()).hasSize(1);
            assertThat(queue.rejected()).as("the item that fits into no result").isEqualTo(1);
        }
    }

    private void requireAnInterruptToGiveUpThePlace(Toolbox holder, Toolbox waiter) throws Exception {
        holder.lock("held").acquire(LONG);
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        Future<?> task = threads.submit(
                () -> thrown.complete(catchThrowable(() -> waiter.lock("held").acquire(LONG))));
        cluster.await("a place in line", () -> waiter.usage().leases() == 1);

        task.cancel(true);

        assertThat(thrown.get(1, TimeUnit.MINUTES)).isInstanceOf(InterruptedException.class);
        cluster.await("the place to be given up", () -> waiter.usage().leases() == 0);
    }

    private void requireAShortWaitToEndWithoutAQuorum(Toolbox tools) throws Exception {
        cluster.kill(2);
        cluster.kill(3);
        long start = System.nanoTime();

        assertThat(tools.lock("free").tryAcquire(LONG, Duration.ofMillis(100))).isEmpty();

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(3));
    }
}

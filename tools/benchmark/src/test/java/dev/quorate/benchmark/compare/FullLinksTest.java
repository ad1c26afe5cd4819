package dev.quorate.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Backup;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Real processes with synced stores, on links that clients keep full from start to end. */
@Tag("long")
@Timeout(1200)
@Isolated("Beside a benchmark, the CPU is the bottleneck, and the links never fill")
class FullLinksTest {
    private static final int CLIENTS = 12;
    private static final int VALUE_BYTES = 100 << 10;

    @TempDir
    private Path folder;

    private long phaseBegin;

    @Test
    void pbftLosesNoWrite() throws Exception {
        backUpFailOverAndRestart(Protocol.PBFT);
    }

    @Test
    void minBftLosesNoWrite() throws Exception {
        backUpFailOverAndRestart(Protocol.MINBFT);
    }

    private void backUpFailOverAndRestart(Protocol protocol) throws Exception {
        LocalCluster.Plan plan = LocalCluster.Plan.of(
                protocol, ProtocolName.smallestCluster(protocol), CLIENTS, ReplicaProcess.QUICK_START);
        plan = plan.with(plan.choices()
                .limits()
                .with(Limit.CLIENT_TIMEOUT, Patience.limits().get(Limit.CLIENT_TIMEOUT)));
        try (ShapedLinks links = new ShapedLinks(10, Duration.ofMillis(25));
                LocalCluster processes = LocalCluster.create("full-links-", plan, Ports.next(plan.replicas()));
                QuorateCluster cluster = new QuorateCluster(processes)) {
            if (Boolean.getBoolean("kv.test.keep")) {
                System.out.println("logs are in " + processes.keepFolder());
            }
            cluster.start(links);
            phaseBegin = System.nanoTime();
            try (BackgroundWriters writers =
                    new BackgroundWriters(cluster, new Load(CLIENTS, 1), VALUE_BYTES, Long.MAX_VALUE)) {
                awaitSignsOfFullLink(cluster, processes);
                endPhase(protocol + " fills its links", writers);

                int written = writers.acknowledged().size();
                Path file = folder.resolve("backup");
                cluster.client(0).bft().backUp(file);
                assertThat(Backup.verify(file, processes.config()).entries()).isGreaterThanOrEqualTo(written);
                endPhase("backup", writers);

                ReplicaId killed = cluster.killPrimary();
                endPhase("failover from " + killed, writers);

                // After the killed replica, each restart hits the one that has most likely become the primary.
                for (int step = 0; step < plan.replicas(); step++) {
                    ReplicaId next = new ReplicaId((killed.value() + step) % plan.replicas());
                    cluster.restart(next);
                    awaitHealthy(cluster.client(0).bft());
                    endPhase("restart of " + next, writers);
                }

                writers.drain();
                assertThat(writers.failed()).isZero();
                assertAllStored(writers.acknowledged(), cluster.client(0));
                processes.requireAlive();
            }
        }
    }

    private static void awaitSignsOfFullLink(QuorateCluster cluster, LocalCluster processes) {
        var scraping =
                Patience.eventually().pollInterval(Duration.ofSeconds(1)).ignoreExceptionsInstanceOf(IOException.class);
        scraping.until(() -> Scrape.highest(cluster.metrics(), "quorate_reservations_waiting ") > 0);
        scraping.untilAsserted(() -> {
            List<Scrape> all = cluster.metrics();
            int primary = ((int) Scrape.highest(all, "quorate_view ")) % all.size();
            int backup = (primary + 1) % all.size();
            assertThat(all.get(backup).sum("quorate_link_busy_ratio ")).isGreaterThan(0.6);
            assertThat(all.get(backup).sum("quorate_link_busiest_peer ")).isEqualTo(primary);
            assertThat(all.get(primary).sum("quorate_link_busy_ratio ")).isLessThan(0.6);
            assertThat(processes.all().get(backup).output()).contains("is limited by the link from replica " + primary);
        });
    }

    private static void awaitHealthy(BftClient client) throws InterruptedException {
        ClusterHealth health = ClusterHealth.of(
                client.cluster(),
                StatusProbe.askUntil(client, Patience.LIMIT, now -> now.state() == ClusterHealth.State.HEALTHY));
        assertThat(health.state()).as("%s", health).isEqualTo(ClusterHealth.State.HEALTHY);
    }

    /** Waits for more writes than can be under way now, and prints how the phase went. */
    private void endPhase(String name, BackgroundWriters writers) {
        int before = writers.acknowledged().size();
        Patience.eventually().until(() -> writers.acknowledged().size() > before + CLIENTS);
        BackgroundWriters.Period period = writers.since(phaseBegin);
        System.out.printf(
                Locale.ROOT,
                "%s: %.0f s, %.1f writes/s, longest pause %.1f s, slowest write %.1f s%n",
                name,
                (period.endNanos() - phaseBegin) / 1e9,
                period.writesPerSecond(),
                period.pauseSeconds(),
                period.slowestSeconds());
        phaseBegin = period.endNanos();
    }

    /** Each write has its own key. Deleting a key shows that it was there, and sends no value over the links. */
    private static void assertAllStored(List<BackgroundWriters.Write> writes, KvClient client) {
        List<CompletableFuture<Boolean>> found =
                writes.stream().map(write -> client.delete(write.key())).toList();
        assertThat(found.stream().map(CompletableFuture::join)).containsOnly(true);
    }
}

package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A backup is stopped (SIGSTOP) and goes on, and clients write all the time. It once received fifty times what it had missed,
 * from all peers again and again, and slowed down the whole cluster. {@code -Dkv.test.away.seconds=60} for figures.
 */
@Timeout(900)
@Tag("long")
class LaggardTest {
    private static final String PROPERTY = "kv.test.away.seconds";
    private static final int SECONDS = Experiment.size(PROPERTY, 3);
    /** The replicas' code has to be compiled by the time at which one stops. */
    private static final int WARM_SECONDS = Math.min(SECONDS, 45);

    private static final int BACK_SECONDS = Math.min(SECONDS, 10);

    private static final int CLIENTS = 16;
    private static final int VALUE_BYTES = 1024;
    private static final int KEYS = 5000;
    /** More than what a replica reads beside what it missed: what is ordered meanwhile, and classes. */
    private static final long ALLOWANCE_BYTES = 8 << 20;

    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#minbftOrBoth")
    @DisplayName("C8 a replica that was away catches up while clients write, and receives little more than it missed")
    void c8ItCatchesUpWhileWritesGoOn(Protocol protocol) throws Exception {
        assumeTrue(Files.isReadable(Path.of("/proc/self/io")), "needs Linux to count what a process reads");
        int replicas = ProtocolName.smallestCluster(protocol);
        ReplicaId away = new ReplicaId(replicas - 1);
        ReplicaId other = new ReplicaId(replicas - 2);
        AtomicBoolean writing = new AtomicBoolean(true);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        LocalCluster.Plan plan = LocalCluster.Plan.of(protocol, replicas, CLIENTS, Experiment.javaOptions());
        try (LocalCluster cluster = Experiment.start(plan);
                Load load = Load.connect(cluster, CLIENTS, 1)) {
            Future<?> writers = thread.submit(() -> {
                load.putWhile(writing::get, VALUE_BYTES, KEYS);
                return null;
            });
            count("all are there", load, WARM_SECONDS);
            Experiment.signal(cluster, away, "-STOP");
            long missed = -Experiment.bytesRead(cluster.replica(other).pid());
            count("one is away", load, SECONDS);
            missed += Experiment.bytesRead(cluster.replica(other).pid());

            long received = -Experiment.bytesRead(cluster.replica(away).pid());
            long writes = -load.completed();
            long start = System.nanoTime();
            Experiment.signal(cluster, away, "-CONT");
            awaitCaughtUp(cluster, load.client(0).bft(), away);
            double seconds = (System.nanoTime() - start) / 1e9;
            received += Experiment.bytesRead(cluster.replica(away).pid());
            Experiment.say("%s: has caught up after %.1f s", protocol, seconds);
            Experiment.say("received %d KiB; another one received %d KiB meanwhile", received >> 10, missed >> 10);
            Thread.sleep(Math.max(0, (long) (1000 * (BACK_SECONDS - seconds))));
            writes += load.completed();
            Experiment.say("since it is back: %.0f writes/s", writes * 1e9 / (System.nanoTime() - start));
            writing.set(false);
            writers.get();
            assertThat(received).isLessThan(3 * missed + ALLOWANCE_BYTES);
        } finally {
            writing.set(false);
            thread.shutdownNow();
        }
    }

    private static void count(String when, Load load, int seconds) throws InterruptedException {
        long writes = load.completed();
        long start = System.nanoTime();
        Thread.sleep(seconds * 1000L);
        Experiment.say("%s: %.0f writes/s", when, (load.completed() - writes) * 1e9 / (System.nanoTime() - start));
    }

    /** Waits until the replica has executed what is stable among the others. */
    private static void awaitCaughtUp(LocalCluster cluster, BftClient client, ReplicaId replica)
            throws IOException, InterruptedException {
        boolean hasCaughtUp = false;
        while (!hasCaughtUp) {
            cluster.replica(replica).requireAlive();
            Map<ReplicaId, ReplicaStatus> answers = StatusProbe.ask(client, Duration.ofMillis(500));
            hasCaughtUp = answers.containsKey(replica)
                    && answers.values().stream()
                                    .map(ReplicaStatus::stable)
                                    .max(Comparator.naturalOrder())
                                    .orElseThrow()
                                    .compareTo(answers.get(replica).executed())
                            <= 0;
            Thread.sleep(20);
        }
    }
}

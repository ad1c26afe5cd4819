package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.load.LoadClock;
import dev.quorate.sample.kv.load.LoadLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * How long a killed replica needs until it is ready: it votes, and has executed what the others had a moment ago. Times count from
 * the start of its process.
 *
 * @param restartSeconds with its store, in an idle cluster
 * @param catchUpSeconds with an empty store, under load
 * @param requestsPerSecond the cluster's throughput while the replica caught up
 * @param failed the requests that ended without a result meanwhile
 * @param footprint of the replica that has caught up
 */
record BenchRecovery(
        double restartSeconds, double catchUpSeconds, double requestsPerSecond, long failed, BenchFootprint footprint) {
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final Duration ROUND = Duration.ofMillis(500);
    private static final long POLL_MILLIS = 50;

    static BenchRecovery measure(LocalCluster cluster, BenchLoad load, List<LoadLoop.Caller> senders, Progress progress)
            throws IOException, InterruptedException {
        // The last replica is not the primary, unless many views have ended.
        ReplicaId victim = new ReplicaId(cluster.config().n() - 1);
        progress.say("restarting " + victim);
        kill(cluster, victim);
        double restart = secondsUntilReady(cluster, victim);

        progress.say("starting " + victim + " with an empty store");
        kill(cluster, victim);
        LocalCluster.delete(cluster.folder().files().storeDirectory(victim.value()));
        try (LoadClock clock = new LoadClock()) {
            BenchPeriods periods = new BenchPeriods(clock, Duration.ZERO, LIMIT, 1);
            LoadLoop loop = periods.loop();
            CompletableFuture<Void> end = periods.start(load, senders);
            try {
                double catchUp = secondsUntilReady(cluster, victim);
                return new BenchRecovery(
                        restart, catchUp, loop.answered() / catchUp, loop.failed(), BenchFootprint.of(cluster, victim));
            } finally {
                loop.stop();
                end.join();
            }
        }
    }

    private static void kill(LocalCluster cluster, ReplicaId victim) throws InterruptedException {
        cluster.replica(victim).kill();
        cluster.replica(victim).awaitEnd();
    }

    private static double secondsUntilReady(LocalCluster cluster, ReplicaId victim)
            throws IOException, InterruptedException {
        long start = System.nanoTime();
        cluster.start(victim);
        cluster.replica(victim).awaitListening();
        // A new client, because an old one waits longer and longer before it connects again.
        try (KvClient client = cluster.folder().connect(cluster.config(), 0)) {
            for (long target = Long.MAX_VALUE; System.nanoTime() - start < LIMIT.toNanos(); Thread.sleep(POLL_MILLIS)) {
                cluster.requireAlive();
                Map<ReplicaId, ReplicaStatus> all = StatusProbe.ask(client.bft(), ROUND);
                if (all.size() < cluster.config().n()) {
                    continue;
                }
                ReplicaStatus own = all.get(victim);
                if (own.rejoining().isEmpty()
                        && own.connectedReplicas().size() == all.size() - 1
                        && own.executed().value() >= target) {
                    return (System.nanoTime() - start) / 1e9;
                }
                target = all.values().stream()
                        .mapToLong(status -> status.executed().value())
                        .max()
                        .orElseThrow();
            }
        }
        throw CliException.failure(victim + " is not ready after " + LIMIT.toMinutes() + " minutes");
    }
}

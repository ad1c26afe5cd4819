package dev.quorate.sample.kv.cli.soak;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Puts a cluster through the same hardships round after round. Replica 0 is never killed, so that a leak has time to show. */
record Soak(LocalCluster cluster, KvClient kv, Progress progress) {
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Together more than replicas keep for a laggard, so it has to fetch the state. */
    private static final int BULK_ENTRIES = 1536;

    private static final Bytes BULK_VALUE = Bytes.wrap(new byte[64 << 10]);
    private static final int BULK_AT_ONCE = 16;

    /** For the checkpoint, the collector and the compaction that follow a mass deletion. */
    private static final Duration REST = Duration.ofSeconds(15);

    /** Returns the most that a replica takes at its end. */
    Footprint round(int number) throws IOException, InterruptedException {
        progress.say("round " + number + ": a reconfiguration");
        change();
        progress.say("round " + number + ": writes while a replica is paused");
        ReplicaProcess laggard = cluster.all().get(number % cluster.all().size());
        laggard.pause(true);
        inBulk(key -> kv.put(key, BULK_VALUE));
        laggard.pause(false);
        progress.say("round " + number + ": a backup");
        Path backup = cluster.folder().path().resolve("soak.backup");
        kv.bft().backUp(backup);
        Files.delete(backup);
        progress.say("round " + number + ": a kill, and a mass deletion");
        ReplicaId primary = awaitHealth().get(new ReplicaId(0)).primary();
        ReplicaId victim = primary.value() == 0 ? new ReplicaId(1) : primary;
        cluster.replica(victim).kill();
        cluster.replica(victim).awaitEnd();
        cluster.start(victim);
        inBulk(kv::delete);
        awaitHealth();
        Thread.sleep(REST);
        return measure();
    }

    private void change() throws IOException, InterruptedException {
        ClusterConfig inForce = kv.bft().cluster();
        int depth =
                Limit.PIPELINE_DEPTH.defaultValue() + (int) ((inForce.epoch().number() + 1) % 2);
        ClusterConfig next = ClusterChange.of(inForce)
                .mayBackUp(new ClientId(0), true)
                .limit(Limit.PIPELINE_DEPTH, depth)
                .next();
        KvClient.await(
                kv.bft()
                        .change(SignedChange.of(
                                inForce, next, cluster.folder().files().signers(inForce))),
                PATIENCE);
        awaitHealth();
    }

    private void inBulk(Function<Bytes, CompletableFuture<?>> call) throws InterruptedException {
        for (int first = 0; first < BULK_ENTRIES; first += BULK_AT_ONCE) {
            List<Bytes> keys = IntStream.range(first, first + BULK_AT_ONCE)
                    .mapToObj(number -> text("bulk/" + number))
                    .toList();
            insist(() -> CompletableFuture.allOf(keys.stream().map(call).toArray(CompletableFuture<?>[]::new)));
        }
    }

    private SortedMap<ReplicaId, ReplicaStatus> awaitHealth() throws IOException, InterruptedException {
        int n = cluster.all().size();
        SortedMap<ReplicaId, ReplicaStatus> answers = StatusProbe.askUntil(
                kv.bft(), PATIENCE, health -> health.ready().size() == n);
        cluster.requireAlive();
        if (ClusterHealth.of(kv.bft().cluster(), answers).ready().size() < n) {
            throw CliException.failure("not all replicas are ready after " + Seconds.show(PATIENCE));
        }
        return answers;
    }

    private Footprint measure() throws IOException {
        cluster.requireAlive();
        List<Footprint> all = new ArrayList<>();
        for (ReplicaInfo replica : cluster.config().replicas()) {
            all.add(Footprint.of(
                    cluster.replica(replica.id()), cluster.folder().files().storeDirectory(replica.number())));
        }
        return Footprint.peak(all);
    }

    /** Retries an idempotent call until it has a result. Throws if the cluster does not serve it in time. */
    static <T> T insist(Supplier<CompletableFuture<T>> call) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                return KvClient.await(call.get(), PATIENCE);
            } catch (InvocationException e) {
                if (System.nanoTime() - deadline >= 0) {
                    throw e;
                }
                Thread.sleep(100);
            }
        }
    }

    static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}

package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.operator.cli.Text;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.demo.TamperedReplica.Order;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;

/** The story that {@code kv demo} tells. */
final class Demo {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration GLANCE = Duration.ofMillis(500);
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final int WRITES = 100;
    private static final int WRITES_BETWEEN_GLANCES = 4;
    private static final Pattern DIVERGENCE =
            Pattern.compile("diverged at s=(\\d+): its state is (\\w+), .* had (\\w+)");

    /** With TPMs, each write waits for dozens of their commands. */
    private static final int WRITES_WITH_TPMS = 30;

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private final LocalCluster cluster;
    private final ClusterConfig config;
    private final PrintWriter out;
    private final int writesInAStep;
    /** What the cluster has acknowledged, and so must never lose. */
    private final SortedMap<Bytes, Bytes> acknowledged = new TreeMap<>();

    Demo(LocalCluster cluster, PrintWriter out) {
        this.cluster = cluster;
        this.config = cluster.config();
        this.out = out;
        this.writesInAStep = cluster.plan().hasTpms() ? WRITES_WITH_TPMS : WRITES;
    }

    void run() throws IOException, InterruptedException {
        long start = System.nanoTime();
        say("A key-value store, replicated with %s on %d replicas.", config.protocol(), config.n());
        config.usig().ifPresent(usig -> say("Each has a trusted counter (USIG) of the kind '%s'.", usig.provider()));
        if (cluster.plan().hasTpms()) {
            say("The demo has started a software TPM (swtpm) for each, and does not use this machine's TPM.");
        }
        // Even a software TPM belongs to the replica's user: whoever takes over a replica has its counter, too.
        say(
                config.usig().isEmpty()
                        ? "It tolerates %d faulty replica: crashed, disconnected, or Byzantine."
                        : "These USIGs are software, so %d replica may crash or be disconnected, but none may tamper with its USIG.",
                config.f());

        step("1. Keys and configuration are in %s", cluster.folder().path());
        try (KvClient kv = KvClient.connect(config, cluster.folder().files().clientIdentity(config, 0))) {
            ReplicaId liar = new ReplicaId(config.n() - 1);
            startReplicas(kv.bft(), liar);
            writeAndRead(kv);
            String truth = lie(kv, liar);
            alterState(kv, liar, truth);
            killLiarDuringWrites(kv, liar);
            killPrimaryDuringWrites(kv, restart(kv, liar));
            checkAll(kv);
        }
        cluster.close();
        step("Done after %s. Everything has been removed again.", Seconds.show(since(start)));
        say("To run a cluster yourself: %s trial my-cluster", KvProgram.COMMAND);
    }

    private void startReplicas(BftClient client, ReplicaId liar) throws IOException, InterruptedException {
        step("2. Starting %d replicas, each in its own process", config.n());
        long start = System.nanoTime();
        cluster.setProgram(TamperedReplica.class.getName(), Balance.REPLICA_OPTIONS);
        cluster.start(liar);
        cluster.setProgram(ReplicaProcess.KV_MAIN, Balance.REPLICA_OPTIONS);
        for (int id = 0; id < liar.value(); id++) {
            cluster.start(new ReplicaId(id));
        }
        SortedMap<ReplicaId, ReplicaStatus> answers = cluster.awaitReady(client);
        ReplicaId primary = answers.get(answers.firstKey()).primary();
        for (ClusterConfig.ReplicaInfo replica : config.replicas()) {
            detail(
                    "%s  %s:%d  pid %-7d %s%s",
                    replica.id(),
                    replica.host(),
                    replica.port(),
                    cluster.replica(replica.id()).pid(),
                    replica.id().equals(primary) ? "primary: proposes the order of the requests" : "backup",
                    replica.id().equals(liar) ? "; its owner has tampered with its code" : "");
        }
        detail("All are connected to each other, %s after the start.", Seconds.show(since(start)));
    }

    private void writeAndRead(KvClient kv) throws InterruptedException {
        step("3. Writing and reading, one request at a time");
        detail(
                "The client accepts a result when %d replicas agree on it.",
                config.protocol().quorum(config.n()));
        Histogram writes = latencies();
        for (int i = 0; i < writesInAStep; i++) {
            write(kv, writes);
        }
        detail("%d writes: %s", writesInAStep, show(writes));
        Histogram reads = latencies();
        readAll(kv, reads);
        detail("%d reads:  %s", reads.getTotalCount(), show(reads));
    }

    /** Returns the balance that the client has accepted. */
    private String lie(KvClient kv, ReplicaId liar) throws IOException, InterruptedException {
        step("4. The owner of %s makes it lie about Alice's balance", liar);
        Balance balance = new Balance(kv);
        KvClient.await(balance.open(), TIMEOUT);
        Order.LIE.giveTo(cluster.replica(liar));
        // Its false reply may arrive after the true ones, which the client does not wait for.
        await("the client to notice the lie", () -> {
            KvClient.await(balance.accepted(), TIMEOUT);
            return !kv.bft().contradicted().isEmpty();
        });
        for (ClusterConfig.ReplicaInfo replica : config.replicas()) {
            detail("%s answers %s", replica.id(), KvClient.await(balance.accordingTo(replica.id()), TIMEOUT));
        }
        String accepted = KvClient.await(balance.accepted(), TIMEOUT);
        detail(
                "The client accepts %s, and names the liar: %s.",
                accepted, names(kv.bft().contradicted()));
        Order.TELL_THE_TRUTH.giveTo(cluster.replica(liar));
        await(liar + " to stop lying", () -> answerOf(kv, liar).equals(Optional.of(accepted)));
        return accepted;
    }

    private void alterState(KvClient kv, ReplicaId liar, String truth) throws IOException, InterruptedException {
        step("5. The owner alters the state that %s has stored", liar);
        String[] stored = {truth};
        // Again if a checkpoint is so near that the repair comes before the glance.
        await(liar + " to alter its state", () -> {
            Order.ALTER_THE_STATE.giveTo(cluster.replica(liar));
            writeAFew(kv);
            stored[0] = answerOf(kv, liar).orElse(truth);
            return !stored[0].equals(truth);
        });
        detail("%s has stored %s", liar, stored[0]);
        await(liar + " to be repaired", () -> {
            writeAFew(kv);
            return answerOf(kv, liar).equals(Optional.of(truth));
        });
        Matcher divergence = DIVERGENCE.matcher(cluster.replica(liar).output());
        if (divergence.find()) {
            detail(
                    "At the checkpoint %s, its state has the digest %s, but the quorum's has %s.",
                    divergence.group(1), divergence.group(2), divergence.group(3));
        }
        ReplicaStatus repaired = cluster.awaitReady(kv.bft()).get(liar);
        detail(
                "%s has fetched %d bytes of the true state, and has stored %s again.",
                liar, repaired.map().orElseThrow().fetchedBytes(), truth);
    }

    /** Empty while the replica repairs its state. */
    private static Optional<String> answerOf(KvClient kv, ReplicaId replica) throws InterruptedException {
        try {
            return Optional.of(KvClient.await(new Balance(kv).accordingTo(replica), GLANCE));
        } catch (InvocationException e) {
            return Optional.empty();
        }
    }

    private static String names(List<ReplicaId> replicas) {
        return replicas.stream().map(ReplicaId::toString).collect(Collectors.joining(", "));
    }

    private void writeAFew(KvClient kv) throws InterruptedException {
        for (int i = 0; i < WRITES_BETWEEN_GLANCES; i++) {
            write(kv, latencies());
        }
    }

    private void await(String what, Condition condition) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (!condition.holds()) {
            cluster.requireAlive();
            if (since(start).compareTo(PATIENCE) > 0) {
                throw CliException.failure("waited " + Seconds.show(PATIENCE) + " for " + what);
            }
        }
    }

    private void killLiarDuringWrites(KvClient kv, ReplicaId liar) throws InterruptedException {
        step("6. Killing %s (SIGKILL) while the client writes", liar);
        Histogram writes = writeAndKill(kv, liar);
        int quorum = QuorumSystem.of(config.protocol(), config.n()).certificate();
        detail("%d writes: %s", writes.getTotalCount(), show(writes));
        detail("None failed: a quorum has %d replicas, and %d are left.", quorum, config.n() - 1);
    }

    /** Returns the primary. */
    private ReplicaId restart(KvClient kv, ReplicaId backup) throws IOException, InterruptedException {
        step(
                "7. Starting %s with the genuine code: it loads its store, and fetches what it missed from its peers",
                backup);
        long start = System.nanoTime();
        cluster.start(backup);
        Histogram writes = latencies();
        while (!hasCaughtUp(cluster.awaitReady(kv.bft()), backup)) {
            write(kv, writes);
        }
        detail("It has caught up, %s after its start.", Seconds.show(since(start)));
        return cluster.awaitReady(kv.bft()).get(backup).primary();
    }

    private static boolean hasCaughtUp(SortedMap<ReplicaId, ReplicaStatus> answers, ReplicaId replica) {
        ReplicaStatus status = answers.get(replica);
        return answers.values().stream().allMatch(other -> status.executed().compareTo(other.stable()) >= 0)
                && status.executed().value() > 0;
    }

    private void killPrimaryDuringWrites(KvClient kv, ReplicaId primary) throws InterruptedException {
        step("8. Killing %s, the primary (SIGKILL), while the client writes", primary);
        Histogram writes = writeAndKill(kv, primary);
        detail("%d writes: %s", writes.getTotalCount(), show(writes));
        detail("None failed: the others noticed, agreed on a new primary, and continued where the old one stopped.");
        detail("The slowest write shows how long the service was interrupted.");
    }

    private Histogram writeAndKill(KvClient kv, ReplicaId victim) throws InterruptedException {
        Histogram writes = latencies();
        for (int i = 0; i < writesInAStep; i++) {
            if (i == writesInAStep / 3) {
                cluster.replica(victim).kill();
                detail("%s is dead.", victim);
            }
            write(kv, writes);
        }
        return writes;
    }

    private void checkAll(KvClient kv) throws InterruptedException {
        step("9. Checking that every acknowledged write is there");
        Map<Bytes, CompletableFuture<Optional<Bytes>>> answers = new LinkedHashMap<>();
        acknowledged.keySet().forEach(key -> answers.put(key, kv.get(key)));
        for (Map.Entry<Bytes, CompletableFuture<Optional<Bytes>>> answer : answers.entrySet()) {
            requireAcknowledged(answer.getKey(), KvClient.await(answer.getValue(), TIMEOUT));
        }
        detail("All %d keys have the value that was written last.", acknowledged.size());
        Collection<ReplicaStatus> left = StatusProbe.ask(kv.bft(), GLANCE).values();
        left.forEach(status -> detail(
                "%s: %s, executed up to position %d",
                status.replica(), status.view(), status.executed().value()));
    }

    private void write(KvClient kv, Histogram latencies) throws InterruptedException {
        int number = acknowledged.size();
        Bytes key = Balance.text("key-" + number);
        Bytes value = Balance.text("value-" + number);
        long start = System.nanoTime();
        KvClient.await(kv.put(key, value), TIMEOUT);
        record(latencies, start);
        acknowledged.put(key, value);
    }

    private void readAll(KvClient kv, Histogram latencies) throws InterruptedException {
        for (Map.Entry<Bytes, Bytes> entry : acknowledged.entrySet()) {
            long start = System.nanoTime();
            Optional<Bytes> value = KvClient.await(kv.get(entry.getKey()), TIMEOUT);
            record(latencies, start);
            requireAcknowledged(entry.getKey(), value);
        }
    }

    private void requireAcknowledged(Bytes key, Optional<Bytes> value) {
        if (!value.equals(Optional.of(acknowledged.get(key)))) {
            throw CliException.failure("an acknowledged write is lost: " + Text.escape(key));
        }
    }

    private static Histogram latencies() {
        return new Histogram(TimeUnit.MINUTES.toNanos(1), 3);
    }

    private static void record(Histogram latencies, long start) {
        latencies.recordValue(Math.min(System.nanoTime() - start, latencies.getHighestTrackableValue()));
    }

    private static String show(Histogram latencies) {
        return "half of them within " + Seconds.showMillis(latencies.getValueAtPercentile(50)) + ", the slowest "
                + Seconds.showMillis(latencies.getMaxValue());
    }

    private static Duration since(long start) {
        return Duration.ofMillis(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start) / 100 * 100);
    }

    private void step(String format, Object... arguments) {
        out.println();
        say(format, arguments);
    }

    private void detail(String format, Object... arguments) {
        say("   " + format, arguments);
    }

    private void say(String format, Object... arguments) {
        out.printf(format + "%n", arguments);
    }
}

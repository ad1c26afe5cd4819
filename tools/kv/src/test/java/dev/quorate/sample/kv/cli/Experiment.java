package dev.quorate.sample.kv.cli;

import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What the tests with real processes have in common: how large they are, what they wait for, what they say. */
final class Experiment {
    /** What a replica logs if its state is not the one that it should be. */
    private static final Pattern WRONG_STATE = Pattern.compile("found its state damaged|diverged at");

    private static final Duration ROUND = Duration.ofMillis(500);

    private Experiment() {}

    /** How large a test is: what the system property says, else the size that takes seconds. */
    static int size(String property, int small) {
        return Integer.getInteger(property, small);
    }

    /** For tests that take long and are alike for both protocols: PBFT only, or both where a size was given. */
    static Stream<Protocol> pbftOrBoth() {
        return protocols(Protocol.PBFT);
    }

    /** MinBFT only, or both where a size was given. */
    static Stream<Protocol> minbftOrBoth() {
        return protocols(Protocol.MINBFT);
    }

    private static Stream<Protocol> protocols(Protocol small) {
        return isLarge() ? Stream.of(Protocol.values()) : Stream.of(small);
    }

    /** Whether a size was given for any of the tests. */
    static boolean isLarge() {
        return System.getProperties().stringPropertyNames().stream().anyMatch(name -> name.startsWith("kv.test."));
    }

    /** The replicas' options. The optimising compiler pays off only in large runs. */
    static List<String> javaOptions() {
        return isLarge() ? ReplicaProcess.FULL_SPEED : ReplicaProcess.QUICK_START;
    }

    /** Creates a cluster's folder, with reserved ports and patient clients. Starts nothing. */
    static LocalCluster create(LocalCluster.Plan plan) throws IOException {
        Limits patient = plan.choices()
                .limits()
                .with(Limit.CLIENT_TIMEOUT, Patience.limits().get(Limit.CLIENT_TIMEOUT));
        return LocalCluster.create("kv-test-", plan.with(patient), Ports.next(plan.replicas()));
    }

    /** Leaves the replicas' logs where they are if {@code -Dkv.test.keep=true} asks for that. */
    static void keepIfAsked(LocalCluster cluster) throws InterruptedException {
        if (Boolean.getBoolean("kv.test.keep")) {
            say("logs are in %s", cluster.keepFolder());
        }
    }

    /** The middle of sorted values, or half-way between the two in the middle. */
    static double median(List<Long> sorted) {
        int size = sorted.size();
        return (sorted.get((size - 1) / 2) + sorted.get(size / 2)) / 2.0;
    }

    /** A cluster of four on this machine, all connected. */
    static LocalCluster start(List<String> javaOptions, int clients) throws IOException, InterruptedException {
        return start(javaOptions, clients, OptionalInt.empty());
    }

    /** The same with a store that holds so much. */
    static LocalCluster start(List<String> javaOptions, int clients, OptionalInt storeMib)
            throws IOException, InterruptedException {
        return start(plan(Protocol.PBFT, javaOptions, clients), storeMib);
    }

    /** The smallest cluster that tolerates a fault. {@code -Dkv.test.interval=K} sets its checkpoint interval. */
    static LocalCluster.Plan plan(Protocol protocol, List<String> javaOptions, int clients) {
        int interval = Integer.getInteger("kv.test.interval", Limit.CHECKPOINT_INTERVAL.defaultValue());
        Limits limits = Limits.defaults().with(Limit.WINDOW, 4 * interval).with(Limit.CHECKPOINT_INTERVAL, interval);
        return LocalCluster.Plan.of(protocol, ProtocolName.smallestCluster(protocol), clients, javaOptions)
                .with(limits);
    }

    /** A cluster on this machine, all connected. */
    static LocalCluster start(LocalCluster.Plan plan) throws IOException, InterruptedException {
        return start(plan, OptionalInt.empty());
    }

    private static LocalCluster start(LocalCluster.Plan plan, OptionalInt storeMib)
            throws IOException, InterruptedException {
        LocalCluster cluster = create(plan);
        if (storeMib.isPresent()) {
            cluster.folder().describeNewStore(storeMib.getAsInt());
        }
        cluster.folder().permitFill();
        keepIfAsked(cluster);
        cluster.start();
        try (BftClient client =
                BftClient.connect(cluster.config(), cluster.folder().files().clientIdentity(cluster.config(), 0))) {
            cluster.awaitReady(client);
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    /** Tells whoever runs the experiment; in a build it goes to the test's output. */
    static void say(String format, Object... arguments) {
        System.out.printf(Locale.ROOT, format + "%n", arguments);
    }

    static double millis(long nanos) {
        return nanos / 1e6;
    }

    /** Waits until the replica is connected to all others, in their view, and has executed what is stable there. */
    static void awaitCaughtUp(LocalCluster cluster, BftClient client, ReplicaId replica)
            throws IOException, InterruptedException {
        while (true) {
            cluster.replica(replica).requireAlive();
            Collection<ReplicaStatus> answers = StatusProbe.ask(client, ROUND).values();
            ReplicaStatus own = answers.stream()
                    .filter(status -> status.replica().equals(replica))
                    .findFirst()
                    .orElse(null);
            if (own != null
                    && answers.size() == cluster.config().n()
                    && answers.stream().allMatch(other -> hasCaughtUp(cluster, own, other))) {
                return;
            }
            Thread.sleep(20);
        }
    }

    private static boolean hasCaughtUp(LocalCluster cluster, ReplicaStatus own, ReplicaStatus other) {
        return other.connectedReplicas().size() == cluster.config().n() - 1
                // It may have followed old wishes for a view that the others enter when they need it.
                && own.view().compareTo(other.view()) >= 0
                && own.rejoining().isEmpty()
                && own.executed().compareTo(other.stable()) >= 0
                && own.stable().equals(other.stable());
    }

    /** Waits until most agree on a view whose primary is none of {@code dead}; returns that. */
    static ReplicaId awaitPrimary(LocalCluster cluster, BftClient client, ReplicaId... dead)
            throws InterruptedException {
        while (true) {
            Collection<ReplicaStatus> answers = StatusProbe.ask(client, ROUND).values();
            for (ReplicaStatus status : answers) {
                long same = answers.stream()
                        .filter(other -> other.view().equals(status.view()))
                        .count();
                if (!List.of(dead).contains(status.primary())
                        && same >= cluster.config().n() - cluster.config().f()) {
                    return status.primary();
                }
            }
        }
    }

    /** The lines in which a replica, in any of its runs, has logged that its state was wrong. */
    static List<String> wrongStates(LocalCluster cluster, ReplicaId replica) throws IOException {
        return Files.readAllLines(cluster.log(replica)).stream()
                .filter(WRONG_STATE.asPredicate())
                .toList();
    }

    /** The highest view that any replica is in. */
    static long highestView(LocalCluster cluster, BftClient client) {
        return cluster.config().replicas().stream()
                .mapToLong(replica ->
                        Patience.inspect(client, replica.id().value()).view().number())
                .max()
                .orElseThrow();
    }

    /** Prints and returns the lines in which the replicas have logged why they suspect a primary. */
    static List<String> printSuspicions(LocalCluster cluster) throws IOException {
        List<String> lines = new ArrayList<>();
        for (ReplicaProcess replica : cluster.all()) {
            replica.output().lines().filter(line -> line.contains(" suspects ")).forEach(lines::add);
        }
        lines.stream().sorted().forEach(line -> say("  %s", line));
        return lines;
    }

    /** Memory of a process that is in use, in KiB, as Linux counts it; -1 where it cannot be told. */
    static long residentKib(long pid) throws IOException {
        return memoryKib(pid, "VmRSS:");
    }

    /** What a process has read so far, of sockets and files, as Linux counts it. */
    static long bytesRead(long pid) throws IOException {
        return Files.readAllLines(Path.of("/proc", String.valueOf(pid), "io")).stream()
                .filter(each -> each.startsWith("rchar:"))
                .mapToLong(each -> Long.parseLong(each.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }

    /** Sends a signal, such as {@code -STOP}. */
    static void signal(LocalCluster cluster, ReplicaId replica, String signal)
            throws IOException, InterruptedException {
        long pid = cluster.replica(replica).pid();
        Process kill = new ProcessBuilder("/bin/kill", signal, String.valueOf(pid)).start();
        if (kill.waitFor() != 0) {
            throw new IOException("could not send " + signal + " to process " + pid);
        }
    }

    private static long memoryKib(long pid, String line) throws IOException {
        Path status = Path.of("/proc", String.valueOf(pid), "status");
        if (!Files.isReadable(status)) {
            return -1;
        }
        return Files.readAllLines(status).stream()
                .filter(each -> each.startsWith(line))
                .mapToLong(each -> Long.parseLong(each.replaceAll("\\D", "")))
                .findFirst()
                .orElse(-1);
    }
}

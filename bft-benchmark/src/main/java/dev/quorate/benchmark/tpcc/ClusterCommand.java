package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.CompareCommand;
import dev.quorate.benchmark.compare.Member;
import dev.quorate.core.BftClient;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.objects.ObjectClient;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code tpcc cluster}. */
@Command(
        name = "cluster",
        sortOptions = false,
        description = {
            "Measure the rate, the tail latency and the disk writes of real replicas, with idempotency keys and the journal. Takes about five minutes.",
            "Starts the smallest cluster that tolerates a fault on 127.0.0.1, with synced stores in TMPDIR. Needs Linux."
        })
final class ClusterCommand implements Callable<Integer> {
    private static final String ROW = "%-10s %14s %8s %8s %9s %8s %11s";

    @Spec
    private CommandSpec spec;

    @Mixin
    private Scale scale;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "pbft",
            converter = ProtocolName.class,
            description = "pbft or minbft (default: ${DEFAULT-VALUE}).")
    private Protocol protocol;

    @Option(
            names = "--terminals",
            paramLabel = "N",
            defaultValue = "64",
            description = "The most transactions in flight (default: ${DEFAULT-VALUE}).")
    private int terminalCount;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "100",
            split = ",",
            description =
                    "Fixed rates to measure after the highest, in transactions a second (default: ${DEFAULT-VALUE}).")
    private List<Integer> rates;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "30",
            converter = Seconds.class,
            description = "The length of each measurement (default: ${DEFAULT-VALUE}).")
    private Duration length;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "90",
            converter = Seconds.class,
            description = "How long to warm up (default: ${DEFAULT-VALUE}).")
    private Duration warmup;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "1024",
            description = "The maximum heap per replica (default: ${DEFAULT-VALUE}).")
    private int heapMib;

    private interface Phase {
        Histogram run() throws InterruptedException;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        String fileSystem = CompareCommand.fileSystemOfStores();
        Progress progress = new Progress(spec);
        try (LocalCluster cluster = LocalCluster.create("tpcc-", plan())) {
            progress.say("starting the replicas");
            cluster.setProgram(TpccReplica.class.getName(), List.of());
            cluster.start();
            try (BftClient client = cluster.folder().files().connect(0);
                    Terminals terminals = new Terminals(client, scale, terminalCount)) {
                cluster.awaitReady(client);
                new Population(ObjectClient.of(OrderEntry.class, client), scale).load(progress::say);
                List<String> rows = measureAll(cluster, terminals, progress);
                progress.say("checking the consistency conditions");
                Consistency.require(client, scale.initialOrders() + terminals.placedOrders());
                cluster.requireAlive();
                progress.end();
                print(rows, fileSystem);
            }
        } finally {
            progress.end();
        }
        return 0;
    }

    private void checkOptions() {
        scale.check();
        CliException.requireRange("--terminals", terminalCount, 1, 1024);
        CliException.requireRange("--heap", heapMib, 256, 65_536);
        rates.forEach(rate -> CliException.requireRange("--rate", rate, 1, 100_000));
        if (length.isZero()) {
            throw CliException.mistake("--seconds must be greater than 0");
        }
        Member.requireLinux();
    }

    /** Four replicas that share two cores and compile their code need patient clients. */
    private LocalCluster.Plan plan() {
        List<String> options = new ArrayList<>(ReplicaProcess.FULL_SPEED);
        options.add("-Xmx" + heapMib + "m");
        LocalCluster.Plan usual = LocalCluster.Plan.of(protocol, ProtocolName.smallestCluster(protocol), 1, options);
        return usual.with(usual.choices()
                .limits()
                .with(Limit.CLIENT_TIMEOUT, 60_000)
                .with(Limit.KEYED_CALL_MIB, Limit.KEYED_CALL_MIB.max()));
    }

    private List<String> measureAll(LocalCluster cluster, Terminals terminals, Progress progress)
            throws IOException, InterruptedException {
        progress.say("warming up");
        terminals.runFlatOut(warmup);
        progress.say("measuring the highest rate");
        List<String> rows = new ArrayList<>(List.of(measure("flat out", cluster, () -> terminals.runFlatOut(length))));
        for (int rate : rates) {
            progress.say("measuring at " + rate + " a second");
            rows.add(measure(rate + "/s", cluster, () -> terminals.runAt(rate, length)));
        }
        return rows;
    }

    private static String measure(String load, LocalCluster cluster, Phase phase)
            throws IOException, InterruptedException {
        cluster.requireAlive();
        List<Member> members =
                cluster.all().stream().map(replica -> Member.of(replica.pid())).toList();
        List<Member.Usage> before = Member.usageOf(members);
        long writtenBefore = written(members);
        long began = System.nanoTime();
        Histogram latencies = phase.run();
        double seconds = (System.nanoTime() - began) / 1e9;
        double shares = (double) latencies.getTotalCount() * members.size();
        return String.format(
                ROW,
                load,
                whole(latencies.getTotalCount() / seconds),
                whole(latencies.getValueAtPercentile(50) / 1e6),
                whole(latencies.getValueAtPercentile(99) / 1e6),
                whole(latencies.getValueAtPercentile(99.9) / 1e6),
                whole(Member.nanosBetween(before, Member.usageOf(members)).sum() / 1e3 / shares),
                whole((written(members) - writtenBefore) / 1e3 / shares));
    }

    private static long written(List<Member> members) throws IOException {
        long bytes = 0;
        for (Member member : members) {
            bytes += member.bytesWritten();
        }
        return bytes;
    }

    private static String whole(double value) {
        return String.format(Locale.ROOT, "%.0f", value);
    }

    private void print(List<String> rows, String fileSystem) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "%s, %d replicas, %s, %d terminals. Cores: %d. Stores on %s.%n%n",
                protocol,
                ProtocolName.smallestCluster(protocol),
                scale,
                terminalCount,
                Runtime.getRuntime().availableProcessors(),
                fileSystem);
        out.println(
                String.format(ROW, "load", "transactions/s", "p50 ms", "p99 ms", "p99.9 ms", "CPU us", "KB written"));
        rows.forEach(out::println);
        out.println();
        out.println("CPU time and disk writes are those of one replica for one transaction, without Java's compilers.");
        out.println(TpccCommand.VERDICT);
    }
}

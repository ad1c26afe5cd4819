package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.CompareCommand;
import dev.quorate.benchmark.compare.Member;
import dev.quorate.benchmark.compare.SyncTracer;
import dev.quorate.benchmark.compare.Workspace;
import dev.quorate.benchmark.postgres.PostgresOption;
import dev.quorate.benchmark.postgres.PostgresServers;
import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code breadth}. */
@Command(
        name = "breadth",
        sortOptions = false,
        description = {
            "Compare loading, scans, index lookups, paging, deleting and large values with PostgreSQL, from Java and through the gateway. A wrong answer fails the run. Takes about 15 minutes.",
            "Starts four PBFT replicas with default settings, and PostgreSQL with a synchronous standby, on 127.0.0.1, with synced stores in TMPDIR. JAVA_TOOL_OPTIONS reaches every Java process. Needs Linux."
        })
public final class BreadthCommand implements Callable<Integer> {
    static final String VERDICT = "All answers were right.";

    private static final int REPLICAS = 4;

    private static final String LEGEND = """
        Times are the mean of one call, or the total of loading, paging or deleting. Ratios have 95 % confidence intervals.
        CPU time is the busiest server's, also between its turns, without Java's compilers and the gateway. For loading and deleting,
        it includes a last checkpoint. MiB is the resident memory of the largest server afterwards.
        """;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--parts",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "load,scans,index,paging,gateway-reads,delete,values,gateway-json",
            description =
                    "What to measure, of load, scans, index, paging, gateway-reads, delete, values and gateway-json (default: all). The rows are loaded in any case.")
    private List<String> partNames;

    @Option(
            names = "--rows",
            paramLabel = "N",
            defaultValue = "1000000",
            description =
                    "The size of the table, whose rows have about 100 bytes and one index (default: ${DEFAULT-VALUE}).")
    private int rows;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "40",
            converter = Seconds.class,
            description =
                    "How long to warm the replicas up for each part. PostgreSQL gets a quarter (default: ${DEFAULT-VALUE}).")
    private Duration warmup;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description =
                    "The turns of each system in each measurement. An interval needs 3 (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "0.4",
            converter = Seconds.class,
            description = "For how long a turn repeats its call (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "1024",
            description =
                    "The maximum heap of a replica, and the shared buffers of a PostgreSQL server (default: ${DEFAULT-VALUE}).")
    private int heapMib;

    @Mixin
    private PostgresOption postgresOption;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        CompareCommand.runAndExit(new BreadthCommand(), args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Set<Part> parts = partNames.stream().map(Part::named).collect(Collectors.toSet());
        checkOptions();
        Path programs = postgresOption.find("");
        String fileSystem = CompareCommand.fileSystemOfStores();
        Progress progress = new Progress(spec);
        try (Workspace workspace = new Workspace("breadth-");
                LocalCluster cluster = LocalCluster.create("breadth-", plan())) {
            progress.say("starting the servers");
            cluster.setProgram(ShelfProgram.class.getName(), List.of());
            cluster.start();
            PostgresServers postgres = new PostgresServers(workspace, programs, true);
            postgres.start(heapMib, SyncTracer.OFF);
            try (BftClient client = cluster.folder().files().connect(0);
                    QuorateSide quorate = new QuorateSide(cluster, client)) {
                cluster.awaitReady(client);
                progress.end();
                printSetting(fileSystem, postgres.describe());
                survey(parts, new Rounds(quorate, PostgresSide.create(postgres), rounds, warmup, turn, progress));
            }
        } finally {
            progress.end();
        }
        return 0;
    }

    private void checkOptions() {
        if (partNames.isEmpty()) {
            throw CliException.mistake("--parts needs at least one name");
        }
        CliException.requireRange("--rows", rows, 1000, 20_000_000);
        CliException.requireRange("--rounds", rounds, 1, 100);
        CliException.requireRange("--heap", heapMib, 256, 65_536);
        Member.requireLinux();
    }

    private LocalCluster.Plan plan() {
        List<String> options = new ArrayList<>(ReplicaProcess.FULL_SPEED);
        options.add("-Xmx" + heapMib + "m");
        return LocalCluster.Plan.of(Protocol.PBFT, REPLICAS, 1, options);
    }

    private void printSetting(String fileSystem, String postgres) {
        spec.commandLine()
                .getOut()
                .printf(
                        Locale.ROOT,
                        "%,d rows. Heap: %d MiB. Cores: %d. Stores on %s.%nQuorate: PBFT, %d replicas. %s%n%n%s%n",
                        rows,
                        heapMib,
                        Runtime.getRuntime().availableProcessors(),
                        fileSystem,
                        REPLICAS,
                        postgres,
                        Result.HEADING);
    }

    /** Prints each line at once, so that a failure does not lose it. */
    private void survey(Set<Part> parts, Rounds turns) throws IOException, InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        new Survey(turns, rows, result -> {
                    turns.progress().end();
                    out.println(result.line());
                })
                .run(parts);
        out.printf("%n%s%s%n", LEGEND, VERDICT);
    }
}

package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.CompareCommand;
import dev.quorate.benchmark.compare.Member;
import dev.quorate.benchmark.compare.ReplicaServers;
import dev.quorate.benchmark.compare.SyncTracer;
import dev.quorate.benchmark.compare.Workspace;
import dev.quorate.benchmark.postgres.PostgresOption;
import dev.quorate.benchmark.postgres.PostgresServers;
import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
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
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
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
            "Compare the rate, the latency and the costs of real replicas with PostgreSQL's, with idempotency keys, indexes, fast reads and a journal. Takes about 15 minutes.",
            "Starts the smallest cluster that tolerates a fault, and PostgreSQL with a synchronous standby, on 127.0.0.1, with synced stores in TMPDIR. Needs Linux."
        })
final class ClusterCommand implements Callable<Integer> {
    /** A fixed rate finds most of its code compiled. */
    private static final int LATER_WARMUP_DIVISOR = 6;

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
            names = "--transactions",
            paramLabel = "N",
            defaultValue = "20000",
            description = "How many to measure at each fixed rate (default: ${DEFAULT-VALUE}).")
    private int transactions;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "30",
            converter = Seconds.class,
            description = "How long to measure the highest rate (default: ${DEFAULT-VALUE}).")
    private Duration length;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "The turns into which each measurement is divided (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "90",
            converter = Seconds.class,
            description = "How long to warm each system up (default: ${DEFAULT-VALUE}).")
    private Duration warmup;

    @Option(
            names = "--heap",
            paramLabel = "MIB",
            defaultValue = "1024",
            description =
                    "The maximum heap of a replica, and the shared buffers of a PostgreSQL server (default: ${DEFAULT-VALUE}).")
    private int heapMib;

    @Option(
            names = "--sync-delay",
            paramLabel = "MILLIS",
            description =
                    "Add this many milliseconds to each sync of both systems' servers, as on a cloud disk. Needs strace.")
    private int syncDelayMillis;

    @Option(
            names = "--single",
            description = "Compare one replica with PostgreSQL without a standby. Neither tolerates a fault.")
    private boolean isSingle;

    @Mixin
    private PostgresOption postgresOption;

    @Option(names = "--no-postgres", description = "Measure only the replicas.")
    private boolean isAlone;

    @Override
    public Integer call() throws IOException, InterruptedException {
        checkOptions();
        Optional<Path> programs =
                isAlone ? Optional.empty() : Optional.of(postgresOption.find(", or add --no-postgres"));
        SyncTracer tracer = new SyncTracer(syncDelayMillis > 0, syncDelayMillis);
        tracer.requireProgram();
        String setting = setting();
        Progress progress = new Progress(spec);
        try (Workspace workspace = new Workspace("tpcc-");
                LocalCluster cluster = LocalCluster.create("tpcc-", plan())) {
            progress.say("starting the replicas");
            cluster.setProgram(TpccReplica.class.getName(), List.of());
            for (ReplicaInfo replica : cluster.config().replicas()) {
                cluster.start(replica.id(), cluster.folder(), tracer.prefix());
            }
            try (BftClient client = cluster.folder().files().connect(0);
                    BftClient reader = cluster.folder().files().connect(0)) {
                cluster.awaitReady(client);
                List<Database> databases =
                        new ArrayList<>(List.of(new Replicas(new ReplicaServers(cluster), client, reader)));
                if (programs.isPresent()) {
                    PostgresServers postgres = new PostgresServers(workspace, programs.get(), !isSingle);
                    postgres.start(heapMib, tracer);
                    databases.add(Postgres.load(postgres, scale, text -> progress.say("PostgreSQL: " + text)));
                    setting += " " + postgres.describe();
                }
                new Population(ObjectClient.of(OrderEntry.class, client), scale)
                        .load(text -> progress.say("Quorate: " + text));
                List<String> table = compare(databases, progress);
                progress.end();
                print(setting, table);
            }
        } finally {
            progress.end();
        }
        return 0;
    }

    private String setting() throws IOException {
        return String.format(
                Locale.ROOT,
                "%s, %d terminals. Cores: %d. Stores on %s.%s%nQuorate: %s, %s.",
                scale,
                terminalCount,
                Runtime.getRuntime().availableProcessors(),
                CompareCommand.fileSystemOfStores(),
                syncDelayMillis > 0 ? " Each sync takes " + syncDelayMillis + " ms more." : "",
                protocol,
                isSingle ? "one replica" : replicas() + " replicas");
    }

    private int replicas() {
        return isSingle ? 1 : ProtocolName.smallestCluster(protocol);
    }

    private void checkOptions() {
        scale.check();
        CliException.requireRange("--terminals", terminalCount, 1, 1024);
        CliException.requireRange("--heap", heapMib, 256, 65_536);
        CliException.requireRange("--rounds", rounds, 1, 100);
        CliException.requireRange("--transactions", transactions, rounds, 100_000_000);
        CliException.requireRange("--sync-delay", syncDelayMillis, 0, 100);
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
        LocalCluster.Plan usual = LocalCluster.Plan.of(protocol, replicas(), 1, options);
        return usual.with(usual.choices()
                .limits()
                .with(Limit.CLIENT_TIMEOUT, 60_000)
                .with(Limit.KEYED_CALL_MIB, Limit.KEYED_CALL_MIB.max()));
    }

    private List<String> compare(List<Database> databases, Progress progress) throws IOException, InterruptedException {
        try (Comparison comparison = new Comparison(databases, scale, terminalCount, rounds, progress)) {
            List<String> table = new ArrayList<>(comparison.measure(
                    "flat out",
                    terminals -> terminals.runFlatOut(warmup),
                    terminals -> terminals.runFlatOut(length.dividedBy(rounds))));
            for (int rate : rates) {
                table.addAll(comparison.measure(
                        rate + "/s",
                        terminals -> terminals.runAt(rate, rate * warmup.toSeconds() / LATER_WARMUP_DIVISOR),
                        terminals -> terminals.runAt(rate, Math.ceilDiv(transactions, rounds))));
            }
            comparison.requireConsistency();
            return table;
        }
    }

    private void print(String setting, List<String> table) {
        PrintWriter out = spec.commandLine().getOut();
        out.printf("%s%n%n%s%n", setting, Tally.HEADING);
        table.forEach(out::println);
        out.println();
        out.println(
                "CPU time, without Java's compilers, and memory are those of the busiest server; 'all CPU' is of all servers.");
        out.println(
                "Disk writes are the machine's, divided by the servers. They and CPU time are for one transaction.");
        out.println(TpccCommand.VERDICT);
    }
}

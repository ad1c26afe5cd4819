package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.operator.cli.SignaturesName;
import dev.quorate.operator.cli.UsigChoice;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code kv bench}. */
@Command(
        name = "bench",
        description = {
            "Measure throughput and latency. Each client has its own key and connections, and waits"
                    + " for a result before sending its next request, unless you pass --pipeline or --rate.",
            "Requests are ordered, signed and answered as usual. Without --state they are no-ops: the store"
                    + " ignores the --request bytes and returns --reply zero bytes (its format adds 9 and 5 bytes).",
            "All clients run in one process, which competes for cores with any replicas on the same machine."
        })
public final class BenchCommand implements Callable<Integer> {
    private static final int MAX_RUNS = 100;
    private static final int MAX_REPLICAS = 40;

    @Spec
    private CommandSpec spec;

    @ArgGroup(multiplicity = "1")
    private Target target;

    /** Exactly one of these. */
    static final class Target {
        @Parameters(
                paramLabel = "DIR",
                description = "Measure the running cluster that 'kv init' created in this directory.")
        private Path path;

        @Option(
                names = "--local",
                required = true,
                description = "Start and measure a temporary cluster on this machine.")
        private boolean local;
    }

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            converter = ProtocolName.class,
            description = "With --local. " + ProtocolName.DESCRIPTION)
    private Protocol protocol;

    @Option(
            names = "--counter",
            paramLabel = "MODE",
            description =
                    "With --local --protocol minbft, which has the software USIG ed25519. Where USIGs keep their counter: log (default"
                            + " with --durability sync), synced (a separate file, which each message"
                            + " waits for) or volatile (default otherwise; safe if no replica restarts).")
    private String counter;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "With --local. The number of replicas (default: 4, or 3 with minbft).")
    private Integer replicas;

    @Option(names = "--signatures", paramLabel = "NAME", description = "With --local. " + SignaturesName.DESCRIPTION)
    private String signatures;

    @Option(
            names = "--durability",
            paramLabel = "MODE",
            converter = DurabilityName.class,
            description = "With --local. " + DurabilityName.DESCRIPTION)
    private Durability durability;

    @Option(
            names = "--fast-reads",
            negatable = true,
            description = "With --local. Answer reads without consensus (default: on).")
    private Boolean fastReads;

    @Mixin
    private BenchLoadOptions load;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "10",
            converter = Seconds.class,
            description = "How long to measure (default: ${DEFAULT-VALUE}).")
    private Duration measured;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "5",
            converter = Seconds.class,
            description = "How long to run before measuring (default: ${DEFAULT-VALUE})."
                    + " A newly started cluster takes a minute to reach full speed.")
    private Duration warmup;

    @Option(
            names = "--runs",
            paramLabel = "N",
            defaultValue = "1",
            description = "Measure N times in a row, and show medians and ranges (default: ${DEFAULT-VALUE}).")
    private int runs;

    @Option(
            names = "--request",
            paramLabel = "B",
            defaultValue = "0",
            description = "Bytes per request (default: ${DEFAULT-VALUE}).")
    private int requestBytes;

    @Option(
            names = "--reply",
            paramLabel = "B",
            defaultValue = "0",
            description = "Bytes per reply (default: ${DEFAULT-VALUE}).")
    private int replyBytes;

    @Mixin
    private BenchStateOptions state;

    @Option(
            names = {"--timeout", "--wait"},
            paramLabel = "SECONDS",
            defaultValue = "10",
            converter = Seconds.class,
            description = "How long a client waits for a result (default: ${DEFAULT-VALUE}).")
    private Duration timeout;

    @Option(
            names = "--ramp",
            description = "Show the throughput for each second from the start, to see how a fresh cluster warms up.")
    private boolean ramp;

    @Option(
            names = "--plot",
            paramLabel = "FILE.svg",
            description = "Draw latency against throughput for a list of loads, such as --clients 1,4,16,64,256.")
    private Path plot;

    @Option(names = "--json", description = "Print one line of JSON per load.")
    private boolean json;

    @Override
    public Integer call() throws Exception {
        CliException.requireRange("--runs", runs, 1, MAX_RUNS);
        CliException.requireRange("--request", requestBytes, 0, KvLimits.MAX_VALUE_BYTES);
        CliException.requireRange("--reply", replyBytes, 0, KvLimits.MAX_VALUE_BYTES);
        if (measured.isZero()) {
            throw CliException.mistake("--seconds must be greater than 0");
        }
        state.check(target.local, requestBytes, replyBytes);
        Protocol chosen = protocol == null ? Protocol.PBFT : protocol;
        if (counter != null && (!target.local || chosen != Protocol.MINBFT)) {
            throw new ParameterException(spec.commandLine(), "--counter requires --local --protocol minbft");
        }
        if (!target.local) {
            if (protocol != null) {
                throw new ParameterException(spec.commandLine(), "--protocol requires --local; DIR has its own");
            }
            if (replicas != null || signatures != null || fastReads != null) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--[no-]fast-reads, --replicas and --signatures require --local; DIR has its own");
            }
            if (durability != null) {
                throw new ParameterException(
                        spec.commandLine(), "--durability requires --local; running replicas have their own");
            }
            return measureRunning(new KvFolder(target.path));
        }
        return measureLocal(chosen, durability == null ? Durability.SYNC : durability);
    }

    private Choices choices(Protocol chosen, Durability mode) {
        if (chosen != Protocol.MINBFT) {
            return Choices.of(chosen);
        }
        String usual = mode == Durability.SYNC ? "log" : "volatile";
        return UsigChoice.of(chosen, UsigChoice.ED25519, counter == null ? usual : counter)
                .orElseThrow()
                .addTo(Choices.of(chosen));
    }

    private int measureRunning(KvFolder folder) throws IOException, InterruptedException {
        ClusterConfig config = folder.config();
        List<BenchLoad> loads = loads(config.limits());
        Connections.requireClients(folder, config, mostClients(loads));
        return measure(folder, config, Optional.empty(), Optional.empty(), loads);
    }

    private int measureLocal(Protocol chosen, Durability mode) throws IOException, InterruptedException {
        List<BenchLoad> loads = loads(Limits.defaults());
        int number = replicas == null ? ProtocolName.smallestCluster(chosen) : replicas;
        CliException.requireRange("--replicas", number, 1, MAX_REPLICAS);
        if (state.measuresRecovery()
                && (loads.size() > 1 || mode != Durability.SYNC || number < ProtocolName.smallestCluster(chosen))) {
            throw CliException.mistake(
                    "--recovery requires one load, --durability sync, and enough replicas to tolerate a fault");
        }
        Choices choices = choices(chosen, mode)
                .withFastReads(fastReads == null || fastReads)
                .withSignatures(signatures == null ? SignatureScheme.DEFAULT : SignaturesName.require(signatures));
        LocalCluster.Plan plan = LocalCluster.Plan.of(
                        chosen, number, mostClients(loads) + state.extraClients(), state.javaOptions())
                .with(mode)
                .with(choices);
        try (LocalCluster cluster = LocalCluster.create("kv-bench-", plan)) {
            return measureLocal(cluster, mode, loads);
        }
    }

    private int measureLocal(LocalCluster cluster, Durability mode, List<BenchLoad> loads)
            throws IOException, InterruptedException {
        try {
            KvFolder folder = cluster.folder();
            folder.describeNewStore(KvFolder.MAX_STORE_MIB);
            folder.permitFill();
            cluster.start();
            try (KvClient kv = KvClient.connect(cluster.config(), folder.files().clientIdentity(cluster.config(), 0))) {
                cluster.awaitReady(kv.bft());
            }
            return measure(folder, cluster.config(), Optional.of(mode), Optional.of(cluster), loads);
        } catch (CliException e) {
            throw CliException.failure(e.getMessage() + " (the replicas' logs are in " + cluster.keepFolder() + ")", e);
        }
    }

    private List<BenchLoad> loads(Limits limits) {
        List<BenchLoad> loads = load.loads(limits);
        if (ramp && loads.size() > 1) {
            throw CliException.mistake(
                    "--ramp requires a single load, because only the first one meets a fresh cluster");
        }
        if (plot != null && loads.size() == 1) {
            throw CliException.mistake("--plot draws a curve: give a list of loads, such as --clients 1,4,16,64,256");
        }
        if (plot != null && !Files.isDirectory(plot.toAbsolutePath().getParent())) {
            throw CliException.mistake("there is no directory for --plot " + plot);
        }
        return loads;
    }

    private static int mostClients(List<BenchLoad> loads) {
        return loads.getLast().clients();
    }

    private int measure(
            KvFolder folder,
            ClusterConfig config,
            Optional<Durability> mode,
            Optional<LocalCluster> local,
            List<BenchLoad> loads)
            throws IOException, InterruptedException {
        PrintWriter err = spec.commandLine().getErr();
        Bench bench = new Bench(
                requestBytes, replyBytes, warmup, measured, runs, timeout, state.state(), state.measuresRecovery());
        Bench.Outcome outcome = bench.run(folder, config, local, loads, new Progress(spec));
        List<BenchResult> results = outcome.results();
        BenchReport report = new BenchReport(config, mode, bench);
        print(outcome, report);
        if (plot != null) {
            Files.writeString(plot, BenchPlot.draw(report.subject(), report.manner(loads.get(0)), results));
        }
        results.forEach(result -> result.warning().ifPresent(warning -> err.println("kv: " + warning)));
        for (BenchResult result : results) {
            if (result.failed() > 0) {
                throw CliException.failure(result.failed() + " requests failed; the last: "
                        + result.lastFailure().getMessage());
            }
        }
        return 0;
    }

    private void print(Bench.Outcome outcome, BenchReport report) {
        PrintWriter out = spec.commandLine().getOut();
        List<BenchResult> results = outcome.results();
        if (json) {
            results.forEach(result -> out.println(BenchJson.of(report, result, outcome)));
        } else if (results.size() > 1) {
            report.print(results, out);
            BenchReport.printReplicas(outcome, out);
        } else {
            report.print(results.get(0), out);
            BenchReport.printReplicas(outcome, out);
            if (ramp) {
                BenchReport.printSeconds(results.get(0), out);
            }
        }
    }
}

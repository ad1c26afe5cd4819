package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.ProtocolOption;
import dev.quorate.operator.cli.Seconds;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code compare-etcd}. */
@Command(
        name = "compare-etcd",
        sortOptions = false,
        subcommands = LinksCommand.class,
        description = {
            "Compare durable writes in the sample store and in etcd, with and without TLS. Takes about three minutes.",
            "Starts three clusters on 127.0.0.1 that each tolerate one fault, and loads them in random turns. Their stores are in TMPDIR, and are removed at the end.",
            "Needs Linux, and etcd on the PATH."
        })
public final class CompareCommand implements Callable<Integer> {
    /** etcd itself needs no warm-up, but its client does. */
    private static final int ETCD_WARMUP_DIVISOR = 6;

    /** The warm-up goes through all loads this often, because each makes Java compile other paths. */
    private static final int WARMUP_PASSES = 6;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ProtocolOption protocol;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "7",
            description = "Turns for each cluster and load (default: ${DEFAULT-VALUE}).")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "1",
            converter = Seconds.class,
            description = "The length of a turn (default: ${DEFAULT-VALUE}).")
    private Duration turn;

    @Option(
            names = "--warmup",
            paramLabel = "S",
            defaultValue = "66",
            converter = Seconds.class,
            description = "How long to warm up Quorate (default: ${DEFAULT-VALUE}). Each etcd gets a sixth of that.")
    private Duration warmup;

    @Option(
            names = "--count-syncs",
            description = "Count each member's syncs. Needs strace, which makes each sync a little slower.")
    private boolean countsSyncs;

    @Option(
            names = "--sync-delay",
            paramLabel = "MS",
            description =
                    "Add this many milliseconds to each sync in both systems; 2 resembles a cloud volume. Implies --count-syncs.")
    private int syncDelayMillis;

    @Option(names = "--probe-cost", description = "Also measure a Quorate cluster without probes and metrics.")
    private boolean measuresProbeCost;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        runAndExit(new CompareCommand(), args);
    }

    static void runAndExit(Callable<Integer> program, String[] args) {
        CommandLine command = OneLineErrors.in(new CommandLine(program));
        // An interrupt ends the clusters. The writes that fail then are not worth a message.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> command.setErr(new PrintWriter(Writer.nullWriter()))));
        System.exit(command.execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliException.requireRange("--rounds", rounds, 1, 100);
        CliException.requireRange("--sync-delay", syncDelayMillis, 0, 100);
        if (turn.isZero()) {
            throw CliException.mistake("--seconds must be greater than 0");
        }
        SyncTracer tracer = new SyncTracer(countsSyncs || syncDelayMillis > 0, syncDelayMillis);
        Progress progress = new Progress(spec);
        String setting = checkMachine(tracer);
        try (EtcdCluster plain = new EtcdCluster(3, Contender.CONNECTIONS, false);
                EtcdCluster secure = new EtcdCluster(3, Contender.CONNECTIONS, true);
                QuorateCluster quorate = new QuorateCluster(protocol.get(), true);
                QuorateCluster bare = measuresProbeCost ? new QuorateCluster(protocol.get(), false) : null) {
            progress.say("starting etcd");
            plain.start(tracer);
            secure.start(tracer);
            progress.say("starting Quorate");
            List<QuorateCluster> ours = bare == null ? List.of(quorate) : List.of(quorate, bare);
            for (QuorateCluster cluster : ours) {
                cluster.start(tracer);
            }
            warmUp(ours, warmup, progress);
            warmUp(List.of(secure, plain), warmup.dividedBy(ETCD_WARMUP_DIVISOR), progress);
            List<Contender> contenders = new ArrayList<>(ours);
            contenders.addAll(List.of(plain, secure));
            Results results = measure(contenders, progress);
            progress.end();
            PrintWriter out = spec.commandLine().getOut();
            out.println(setting);
            results.print(out, tracer.isOn());
        } finally {
            progress.end();
        }
        return 0;
    }

    /** Throws if anything is missing. Returns the heading of the results. */
    private String checkMachine(SyncTracer tracer) throws IOException, InterruptedException {
        Member.requireLinux();
        if (tracer.isOn()) {
            version("strace", "strace");
        }
        String fileSystem = fileSystemOfStores();
        return String.format(
                Locale.ROOT,
                "Quorate: %s, %d replicas, TLS, scraped every 5 s, Java %d. %s, 3 members, grpc-java on one event loop.%n"
                        + "Cores: %d. Rounds: %d, with turns of %s. Added to each sync: %d ms. Stores on %s.%n",
                protocol.get(),
                ProtocolName.smallestCluster(protocol.get()),
                Runtime.version().feature(),
                version("etcd", "etcd-server"),
                Runtime.getRuntime().availableProcessors(),
                rounds,
                Seconds.show(turn),
                syncDelayMillis,
                fileSystem);
    }

    /** Throws unless the stores' directory is writable. */
    static String fileSystemOfStores() throws IOException {
        Path stores = Path.of(System.getProperty("java.io.tmpdir"));
        if (!Files.isDirectory(stores) || !Files.isWritable(stores)) {
            throw CliException.mistake("cannot write in " + stores + ": set TMPDIR to a directory on a disk");
        }
        String type = Files.getFileStore(stores).type();
        return type.equals("tmpfs") ? "tmpfs, where syncs are free: set TMPDIR to a directory on a disk" : type;
    }

    static String version(String program, String debianPackage) throws InterruptedException {
        try {
            Process process = new ProcessBuilder(program, "--version")
                    .redirectErrorStream(true)
                    .start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            String firstLine = output.lines().findFirst().orElse(program);
            if (process.waitFor() != 0) {
                throw CliException.failure("'" + program + " --version' failed: " + firstLine);
            }
            return firstLine.replace(" Version:", "");
        } catch (IOException e) {
            throw CliException.mistake(
                    "there is no " + program + " on the PATH: install it, on Debian from the package " + debianPackage,
                    e);
        }
    }

    private static void warmUp(List<? extends Contender> contenders, Duration length, Progress progress)
            throws IOException, InterruptedException {
        for (Contender contender : contenders) {
            progress.say("filling " + contender.name());
            new ClosedLoop(contender).fill();
        }
        for (int pass = 1; pass <= WARMUP_PASSES; pass++) {
            for (Contender contender : contenders) {
                progress.say("warming up " + contender.name() + ": " + pass + " of " + WARMUP_PASSES);
                for (Load load : Load.ALL) {
                    new ClosedLoop(contender).run(load, length.dividedBy((long) WARMUP_PASSES * Load.ALL.size()));
                }
            }
        }
    }

    private Results measure(List<Contender> contenders, Progress progress) throws IOException, InterruptedException {
        Results results = new Results(contenders.stream().map(Contender::name).toList());
        List<Contender> order = new ArrayList<>(contenders);
        for (int round = 1; round <= rounds; round++) {
            progress.say("round " + round + " of " + rounds);
            for (Load load : Load.ALL) {
                Collections.shuffle(order);
                for (Contender contender : order) {
                    results.add(load, contender.name(), new ClosedLoop(contender).run(load, turn));
                }
            }
        }
        return results;
    }
}

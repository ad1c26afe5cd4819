package dev.quorate.benchmark.compare;

import dev.quorate.core.Protocol;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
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
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code compare-etcd}. */
@Command(
        name = "compare-etcd",
        sortOptions = false,
        subcommands = {LinksCommand.class, SiteReadsCommand.class, FeaturesCommand.class, SignersCommand.class},
        description = {
            "Compare durable writes or reads in the sample store and in etcd, with and without TLS. Takes about three minutes for each protocol, and a minute and a half for each further kind of call.",
            "Starts three clusters on 127.0.0.1 that each tolerate one fault, and loads them in random turns. Their stores are in TMPDIR, and are removed at the end.",
            "Needs Linux, and etcd on the PATH."
        })
public final class CompareCommand implements Callable<Integer> {
    /** etcd itself needs no warm-up, but its client does. */
    private static final int ETCD_WARMUP_DIVISOR = 6;

    /** Later kinds of call find most of their code compiled. */
    private static final int LATER_WARMUP_DIVISOR = 4;

    /** The warm-up goes through all loads this often, because each makes Java compile other paths. */
    private static final int WARMUP_PASSES = 6;

    private final Set<Call> warmInEtcd = EnumSet.noneOf(Call.class);

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "pbft",
            split = ",",
            converter = ProtocolName.class,
            description =
                    "The protocols to measure, one after the other: any of pbft,minbft (default: ${DEFAULT-VALUE}).")
    private List<Protocol> protocols;

    @Option(
            names = "--calls",
            paramLabel = "KIND",
            defaultValue = "writes",
            split = ",",
            description =
                    "The calls to measure: any of writes,ordered-reads,fast-reads,local-reads,gateway-reads,mixed-5,mixed-50,hot-5,hot-50 (default: ${DEFAULT-VALUE}). Local reads are compared with fast reads and with etcd's serializable reads, and the others with its linearizable reads. The last four have 5 or 50 %% writes, on uniform keys or mostly on four, and are also compared with ordered reads. Every value is checked.")
    private List<String> callNames;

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
            description =
                    "How long to warm up Quorate (default: ${DEFAULT-VALUE}). Each further kind of call adds a quarter of that. Each etcd gets a sixth as long.")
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
            scope = CommandLine.ScopeType.INHERIT,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        runAndExit(new CompareCommand(), args);
    }

    public static void runAndExit(Callable<Integer> program, String[] args) {
        CommandLine command = OneLineErrors.in(new CommandLine(program));
        // An interrupt ends the clusters. The calls that fail then are not worth a message.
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
        List<Call> calls =
                callNames.stream().map(Call::named).distinct().sorted().toList();
        if (calls.isEmpty() || protocols.isEmpty()) {
            throw CliException.mistake("--calls and --protocol each need at least one name");
        }
        SyncTracer tracer = new SyncTracer(countsSyncs || syncDelayMillis > 0, syncDelayMillis);
        Progress progress = new Progress(spec);
        String setting = checkMachine(tracer);
        try (EtcdCluster plain = new EtcdCluster(3, Contender.CONNECTIONS, false);
                EtcdCluster secure = new EtcdCluster(3, Contender.CONNECTIONS, true)) {
            progress.say("starting etcd");
            plain.start(tracer);
            secure.start(tracer);
            for (Protocol protocol : protocols) {
                compare(protocol, calls, List.of(plain, secure), tracer, progress);
            }
        } finally {
            progress.end();
        }
        PrintWriter out = spec.commandLine().getOut();
        out.println(setting);
        Results.printLegend(out);
        return 0;
    }

    /** Only one protocol runs at a time, because even idle replicas take CPU time from the others. */
    private void compare(
            Protocol protocol, List<Call> calls, List<EtcdCluster> etcds, SyncTracer tracer, Progress progress)
            throws IOException, InterruptedException {
        try (QuorateCluster quorate = new QuorateCluster(protocol, true);
                QuorateCluster bare = measuresProbeCost ? new QuorateCluster(protocol, false) : null) {
            progress.say("starting Quorate with " + protocol);
            List<QuorateCluster> ours = bare == null ? List.of(quorate) : List.of(quorate, bare);
            for (QuorateCluster cluster : ours) {
                cluster.start(tracer);
            }
            List<Contender> contenders = new ArrayList<>(ours);
            contenders.addAll(etcds);
            for (Contender contender : warmInEtcd.isEmpty() ? contenders : ours) {
                progress.say("filling " + contender.name());
                new KeyValueCalls(contender, Call.WRITES).fill();
            }
            for (Call call : calls) {
                prepare(
                        ours,
                        etcds,
                        call,
                        call == calls.get(0) ? warmup : warmup.dividedBy(LATER_WARMUP_DIVISOR),
                        progress);
                double ordered = quorate.ordered();
                long reads = quorate.reads();
                Results results = measure(contenders, call, progress);
                progress.end();
                PrintWriter out = spec.commandLine().getOut();
                out.printf(
                        Locale.ROOT,
                        "%s, %d replicas: %s",
                        protocol,
                        quorate.members().size(),
                        call);
                if (call == Call.FAST_READS || call.isMixed()) {
                    out.printf(
                            Locale.ROOT,
                            call.isMixed()
                                    ? ", in which %.1f %% of the reads had to be ordered"
                                    : ", of which %.1f %% had to be ordered",
                            100 * (quorate.ordered() - ordered) / (quorate.reads() - reads));
                }
                out.printf("%n%n");
                results.print(out, tracer.isOn());
            }
        }
    }

    private void prepare(
            List<QuorateCluster> ours, List<EtcdCluster> etcds, Call call, Duration length, Progress progress)
            throws IOException, InterruptedException {
        if (call == Call.GATEWAY_READS) {
            for (QuorateCluster cluster : ours) {
                cluster.startGateway();
            }
        }
        if (call == Call.LOCAL_READS && !callNames.contains(Call.FAST_READS.toString())) {
            warmUp(ours, Call.FAST_READS, length, progress);
        }
        // A gateway's JVM is still cold.
        warmUp(ours, call, call == Call.GATEWAY_READS ? warmup : length, progress);
        if (warmInEtcd.add(call)) {
            warmUp(etcds, call, length.dividedBy(ETCD_WARMUP_DIVISOR), progress);
        }
    }

    /** Throws if anything is missing. Returns a description of the setting. */
    private String checkMachine(SyncTracer tracer) throws IOException, InterruptedException {
        Member.requireLinux();
        tracer.requireProgram();
        String fileSystem = fileSystemOfStores();
        return String.format(
                Locale.ROOT,
                "Quorate: TLS, scraped every 5 s, Java %d. %s, 3 members, grpc-java on one event loop.%n"
                        + "Cores: %d. Rounds: %d, with turns of %s. Added to each sync: %d ms. Stores on %s.%n",
                Runtime.version().feature(),
                version("etcd", "etcd-server"),
                Runtime.getRuntime().availableProcessors(),
                rounds,
                Seconds.show(turn),
                syncDelayMillis,
                fileSystem);
    }

    /** Throws unless the stores' directory is writable. */
    public static String fileSystemOfStores() throws IOException {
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

    private static void warmUp(List<? extends Contender> contenders, Call call, Duration length, Progress progress)
            throws IOException, InterruptedException {
        for (int pass = 1; pass <= WARMUP_PASSES; pass++) {
            for (Contender contender : contenders) {
                progress.say(call + ": warming up " + contender.name() + ": " + pass + " of " + WARMUP_PASSES);
                for (Load load : Load.ALL) {
                    new KeyValueCalls(contender, call)
                            .run(load, length.dividedBy((long) WARMUP_PASSES * Load.ALL.size()));
                }
            }
        }
    }

    private Results measure(List<Contender> contenders, Call call, Progress progress)
            throws IOException, InterruptedException {
        Map<String, KeyValueCalls> loops = new LinkedHashMap<>();
        contenders.forEach(contender -> loops.put(contender.name(), new KeyValueCalls(contender, call)));
        if (call == Call.LOCAL_READS) {
            loops.put("fast reads", new KeyValueCalls(contenders.get(0), Call.FAST_READS));
        } else if (call.isMixed()) {
            loops.put("ordered", new KeyValueCalls(contenders.get(0), call, Call.ORDERED_READS));
        }
        Results results = new Results(call, List.copyOf(loops.keySet()));
        List<String> order = new ArrayList<>(loops.keySet());
        for (int round = 1; round <= rounds; round++) {
            progress.say(call + ": round " + round + " of " + rounds);
            for (Load load : Load.ALL) {
                Collections.shuffle(order);
                for (String name : order) {
                    results.add(load, name, loops.get(name).run(load, turn));
                }
            }
        }
        return results;
    }
}

package dev.quorate.simulator.cli;

import dev.quorate.core.Protocol;
import dev.quorate.core.runtime.Release;
import dev.quorate.simulatedapp.Shop;
import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.shrink.Shrinker;
import dev.quorate.simulator.steady.SimulatedDigests;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import picocli.CommandLine;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code simulate}. */
@Command(
        name = "simulate",
        mixinStandardHelpOptions = true,
        versionProvider = Main.Version.class,
        sortOptions = false,
        scope = CommandLine.ScopeType.INHERIT,
        subcommands = {
            CampaignCommand.class,
            ExploreCommand.class,
            SitesCommand.class,
            StallsCommand.class,
            SteadyCommand.class
        },
        description = "Runs clusters on virtual time under faults drawn from a seed, and checks every invariant.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every invariant held in every run",
            "1:a run broke an invariant",
            "2:invalid arguments, or the simulator itself failed"
        })
public final class Main implements Callable<Integer> {
    @Option(names = "--protocol", paramLabel = "NAME", defaultValue = "pbft", description = "pbft (default) or minbft.")
    private String protocol;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            converter = SeedRange.Converter.class,
            description = "Run all seeds from A to B (default: 0..99).")
    private SeedRange seeds;

    @Option(names = "--seed", paramLabel = "N", description = "Run one seed.")
    private Long seed;

    @Option(names = "--random", paramLabel = "COUNT", description = "Run COUNT seeds, starting at a random one.")
    private Integer random;

    @Option(names = "--replicas", paramLabel = "N", description = "Number of replicas (default: drawn from the seed).")
    private Integer replicas;

    @Option(names = "--changes", description = "Reconfigure the cluster several times in every run, not only in some.")
    private boolean changes;

    @Option(
            names = "--mild",
            description =
                    "Draw only basic features: no earlier levels, attackers, unusual limits, lasting network faults, service faults, triggered faults, maps, backups or health probes.")
    private boolean mild;

    @Option(names = "--map", description = "Run the service on a map in every run, not only in some.")
    private boolean map;

    @Option(names = "--watches", description = "Like --map, with clients that watch ranges of the map.")
    private boolean watches;

    @Option(
            names = "--application",
            description = "Run an application whose processes use idempotency keys, leases and watches.")
    private boolean application;

    @Option(
            names = "--slowdowns",
            description = "Make Byzantine members keep clients waiting in every run, not only in some.")
    private boolean slowdowns;

    @Option(
            names = "--operators",
            description =
                    "Send a poison request in every run, after which operators restart, recover or restore the cluster.")
    private boolean operators;

    @Option(names = "--thin-links", description = "Give replicas an uplink and a downlink of 1 to 100 Mbit/s.")
    private boolean thinLinks;

    @Option(names = "--slow-machines", description = "Make replicas take up to 2 ms for each incoming frame.")
    private boolean slowMachines;

    @Option(
            names = "--arbitrary-heuristics",
            description = "Make the replicas' heuristics give arbitrary answers in every run.")
    private boolean arbitraryHeuristics;

    @Option(
            names = "--with",
            paramLabel = "FEATURE",
            split = ",",
            description = "Enable these features in every run, such as backups,strategies.")
    private List<String> with = new ArrayList<>();

    @Option(names = "--without", paramLabel = "FEATURE", split = ",", description = "Disable these features.")
    private List<String> without = new ArrayList<>();

    @Option(
            names = "--signatures",
            paramLabel = "SCHEME",
            defaultValue = SimulatedSignatures.NAME,
            description = "The signature scheme: ${DEFAULT-VALUE} (default), or ed25519-bc, which is real and slow.")
    private String signatures;

    @Mixin
    private Jobs jobs;

    @Option(names = "--shrink", description = "Minimise the first failing run.")
    private boolean shrink;

    @Option(
            names = "--trace",
            paramLabel = "FILE.html",
            description = "Write a diagram of the first failing run, or of the first run if none fails.")
    private Path trace;

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "40",
            description = "How many of a failing run's last events to show, up to 400 (default: ${DEFAULT-VALUE}).")
    private int events;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @ArgGroup(exclusive = false, heading = "%nTo omit parts of a seed's run:%n")
    private ReductionOptions reductions = new ReductionOptions();

    @Spec
    private CommandLine.Model.CommandSpec spec;

    /** Runs the command, and ends the process with its exit code. */
    public static void main(String[] arguments) {
        if (arguments.length > 0 && List.of("steady", "sites").contains(arguments[0])) {
            SimulatedDigests.install();
        }
        System.exit(commandLine().execute(arguments));
    }

    static CommandLine commandLine() {
        return new CommandLine(new Main())
                .setExpandAtFiles(false) // The name of a file may begin with @.
                .setExecutionExceptionHandler(Main::explain)
                .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
                .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    }

    private static int explain(Exception e, CommandLine command, CommandLine.ParseResult parsed) throws Exception {
        if (e instanceof IllegalArgumentException
                || e instanceof IllegalStateException
                || e instanceof ArithmeticException) {
            command.getErr().println("simulate: " + e.getMessage());
            return ExitCode.USAGE;
        }
        throw e;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (trace != null) {
            TraceFile.requireWritable(trace);
        }
        return run(range());
    }

    private SeedRange range() {
        if ((seed != null ? 1 : 0) + (seeds != null ? 1 : 0) + (random != null ? 1 : 0) > 1) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "give only one of --seed, --seeds and --random");
        }
        if (seed != null) {
            return new SeedRange(seed, seed);
        }
        if (random != null) {
            // Away from the small numbers that everybody tries.
            long first = ThreadLocalRandom.current().nextLong(1L << 32, 1L << 52);
            return new SeedRange(first, first + Math.max(1, random) - 1);
        }
        return seeds != null ? seeds : new SeedRange(0, 99);
    }

    private int run(SeedRange range) throws IOException, InterruptedException {
        Reduction reduction = reductions.reduction();
        Campaign campaign = new Campaign(() -> simulation(reduction), new Progress());
        jobs.run(range.first(), range.last(), campaign::run);
        endProgress();
        Optional<SimulationResult> first = campaign.failures().values().stream().findFirst();
        if (shrink && first.isPresent()) {
            SimulationResult small = Shrinker.shrink(() -> simulation(Reduction.NONE), first.get());
            campaign.failures().put(small.seed().value(), small);
            first = Optional.of(small);
        }
        print(range, campaign);
        if (trace != null) {
            Reduction traced = first.map(SimulationResult::reduction).orElse(reduction);
            long tracedSeed = first.map(failure -> failure.seed().value()).orElse(range.first());
            TraceFile.write(simulation(traced), tracedSeed, trace);
            spec.commandLine().getErr().println("the diagram of seed " + tracedSeed + " is in " + trace);
        }
        return first.isPresent() ? ExitCode.SOFTWARE : ExitCode.OK;
    }

    private Simulation simulation(Reduction reduction) {
        Simulation simulation = (application ? ofApplication() : Simulation.ofRegisters())
                .protocol(Protocol.named(protocol))
                .signatures(signatures)
                .reduced(reduction);
        if (changes) {
            simulation.manyChanges();
        }
        if (mild) {
            simulation.mild();
        }
        if (map) {
            simulation.onMap();
        }
        if (operators) {
            simulation.withOperators();
        }
        if (slowdowns) {
            simulation.withSlowdowns();
        }
        if (watches) {
            simulation.withWatches();
        }
        if (thinLinks) {
            simulation.with(Feature.THIN_LINKS);
        }
        if (slowMachines) {
            simulation.with(Feature.SLOW_MACHINES);
        }
        if (arbitraryHeuristics) {
            simulation.with(Feature.ARBITRARY_HEURISTICS);
        }
        with.forEach(label -> simulation.with(Feature.labelled(label)));
        without.forEach(label -> simulation.without(Feature.labelled(label)));
        return replicas == null ? simulation : simulation.replicas(replicas);
    }

    static Simulation ofApplication() {
        return Simulation.ofApplication(new Shop());
    }

    private void print(SeedRange range, Campaign campaign) {
        PrintWriter out = spec.commandLine().getOut();
        if (json) {
            out.println(JsonReport.of(protocol, campaign));
            return;
        }
        campaign.failures().values().forEach(failure -> out.println(failure.report(events)));
        out.println("what happened in these runs:");
        campaign.coverage().counts().forEach((what, count) -> out.printf(Locale.ROOT, "%12d  %s%n", count, what));
        out.printf(
                Locale.ROOT,
                "%s, seeds %d..%d: %d runs, %d failures, %d undecided; %d events in %.0f virtual seconds%n",
                protocol,
                range.first(),
                range.last(),
                campaign.runs(),
                campaign.failures().size(),
                campaign.undecided(),
                campaign.events(),
                campaign.virtualSeconds());
        out.printf(
                Locale.ROOT,
                "%.1f s; each second %.1f runs and %.0f virtual seconds; digest %s%n",
                campaign.realSeconds(),
                campaign.runs() / campaign.realSeconds(),
                campaign.virtualSeconds() / campaign.realSeconds(),
                campaign.digest().toHex());
    }

    private static final class Progress implements Consumer<SimulationResult> {
        private final long start = System.nanoTime();
        private long runs;
        private int failures;
        private double virtualSeconds;

        @Override
        public synchronized void accept(SimulationResult result) {
            virtualSeconds += result.virtualSeconds();
            result.violation().ifPresent(violation -> {
                failures++;
                endProgress();
                System.err.println(result.seed() + ": " + violation.invariant() + " is violated");
            });
            if (++runs % 20 == 0) {
                double realSeconds = (System.nanoTime() - start) / 1e9;
                System.err.printf(
                        Locale.ROOT,
                        "\r%d runs, %d failures, %.1f runs/s, %.0f virtual s/s ",
                        runs,
                        failures,
                        runs / realSeconds,
                        virtualSeconds / realSeconds);
            }
        }
    }

    private static void endProgress() {
        System.err.printf("\r%60s\r", "");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"simulate " + Release.number()};
        }
    }
}

package dev.quorate.simulator.cli;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Judgements;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code simulate campaign}. */
@Command(
        name = "campaign",
        description =
                "Runs the standard campaign: each seed in both protocols, with and without --changes. Some seeds also run with --application.",
        exitCodeList = {
            "0:every invariant was judged and held, and every coverage mark was reached",
            "1:a run broke an invariant, an invariant was never judged, or a coverage mark was missed",
            "2:invalid arguments, or the simulator itself failed"
        })
final class CampaignCommand implements Callable<Integer> {
    /** A run with an application takes several times as long as another. */
    private static final int APPLICATION_STRIDE = 20;

    private static final int SHOWN_EVENTS = 40;
    private static final int RUNS_BETWEEN_REPORTS = 20;

    @Option(
            names = "--seeds",
            paramLabel = "A..B",
            defaultValue = "0.." + Campaign.LAST_STANDARD_SEED,
            converter = SeedRange.Converter.class,
            description = "The seeds (default: ${DEFAULT-VALUE}). A short campaign may miss coverage marks.")
    private SeedRange seeds;

    @Option(
            names = "--minutes",
            paramLabel = "M",
            description = "Start no new run after M minutes (default: no limit).")
    private double minutes = Double.POSITIVE_INFINITY;

    @Mixin
    private Jobs jobs;

    @Option(names = "--map", description = "Run the service on a map in every run, not only in some.")
    private boolean map;

    @Spec
    private CommandSpec spec;

    /** @param stride it runs the seeds that are multiples of this */
    private record Part(String name, int stride, Campaign campaign) {
        private long runs(SeedRange seeds) {
            return Math.floorDiv(seeds.last(), stride) - Math.floorDiv(seeds.first() - 1, stride);
        }
    }

    private final List<Part> parts = new ArrayList<>();
    private final SituationReport situations = new SituationReport();
    private final Judgements judgements = new Judgements();
    private long start;
    private long runs;

    @Override
    public Integer call() throws InterruptedException {
        if (!(minutes > 0)) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--minutes must be above 0");
        }
        addParts("", 1, () -> map ? Simulation.ofRegisters().onMap() : Simulation.ofRegisters());
        addParts(" --application", APPLICATION_STRIDE, Main::ofApplication);
        start = System.nanoTime();
        jobs.run(0, Math.multiplyExact(seeds.last() - seeds.first() + 1, parts.size()) - 1, this::run);
        spec.commandLine().getErr().println();
        return summarize(spec.commandLine().getOut()) ? ExitCode.OK : ExitCode.SOFTWARE;
    }

    private void addParts(String option, int stride, Supplier<Simulation> simulations) {
        for (Protocol protocol : Protocol.values()) {
            String name = protocol.configName() + option;
            Supplier<Simulation> plain = () -> simulations.get().protocol(protocol);
            parts.add(new Part(name, stride, new Campaign(plain, this::ran)));
            parts.add(new Part(
                    name + " --changes", stride, new Campaign(() -> plain.get().manyChanges(), this::ran)));
        }
    }

    private long planned() {
        return parts.stream().mapToLong(part -> part.runs(seeds)).sum();
    }

    /** The parts take turns, so that a time limit shortens all alike. */
    private boolean run(long number) {
        Part part = parts.get((int) (number % parts.size()));
        long seed = seeds.first() + number / parts.size();
        return (seed % part.stride() != 0 || part.campaign().run(seed)) && seconds() < minutes * 60;
    }

    private double seconds() {
        return (System.nanoTime() - start) / 1e9;
    }

    private synchronized void ran(SimulationResult result) {
        PrintWriter err = spec.commandLine().getErr();
        situations.add(result.coverage());
        judgements.add(result.coverage().judgements());
        result.violation()
                .ifPresent(violation -> err.printf("%n%s is violated: %s%n", violation.invariant(), result.replay()));
        if (++runs % RUNS_BETWEEN_REPORTS == 0) {
            err.printf(
                    Locale.ROOT,
                    "\r%d of %d runs, %.1f runs/s, %d coverage marks not reached yet ",
                    runs,
                    planned(),
                    runs / seconds(),
                    situations.missed().size());
        }
    }

    /** Returns whether the campaign has passed. */
    private boolean summarize(PrintWriter out) {
        List<SimulationResult> failures = parts.stream()
                .flatMap(part -> part.campaign().failures().values().stream())
                .toList();
        failures.forEach(failure -> out.println(failure.report(SHOWN_EVENTS)));
        situations.print(out);
        printJudgements(out);
        for (Part part : parts) {
            Campaign campaign = part.campaign();
            out.printf(
                    Locale.ROOT,
                    "%s: %d runs, %d failures, %d undecided%n",
                    part.name(),
                    campaign.runs(),
                    campaign.failures().size(),
                    campaign.undecided());
        }
        List<String> missed = situations.missed();
        missed.forEach(situation -> out.println("missed " + situation));
        List<Invariant> unjudged = Stream.of(Invariant.values())
                .filter(invariant -> judgements.runsJudged(invariant) == 0)
                .toList();
        unjudged.forEach(invariant -> out.println("never judged: " + invariant.label()));
        boolean passed = failures.isEmpty() && missed.isEmpty() && unjudged.isEmpty();
        out.printf(
                Locale.ROOT,
                "campaign %s: %d of %d runs in %.0f s, %d failures, %d situations missed%n",
                passed ? "passed" : "failed",
                runs,
                planned(),
                seconds(),
                failures.size(),
                missed.size());
        return passed;
    }

    private void printJudgements(PrintWriter out) {
        out.println("  judged  waived  runs in which this invariant was judged, and in which a part of it was waived:");
        for (Invariant invariant : Invariant.values()) {
            out.printf(
                    "%8s%8s  %s%n",
                    judgements.runsJudged(invariant), judgements.runsWaived(invariant), invariant.label());
        }
        out.println("    runs  with this exemption:");
        for (Exemption exemption : Exemption.values()) {
            List<String> waived =
                    exemption.waived().stream().map(Invariant::label).toList();
            out.printf("%8s  %s %s%n", judgements.runsWith(exemption), exemption.reason(), waived);
        }
    }
}

package dev.quorate.benchmark.compare;

import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The command {@code compare-cost}.
 *
 * <p>On two cores with a load average of 10 to 30, identical builds differed by at most 0.5 %. The errors were 1 to 4 % for CPU
 * time, and under 1 % for allocation. A planted 8 % of CPU time measured 1.089 ± 0.017. On a machine that busy, one load takes up
 * to ten minutes.
 *
 * <p>The method has limits:
 *
 * <ul>
 *   <li>Background work counts, too. A busy machine has more of it per write, which dilutes a difference: there, a planted cost
 *       shrank from 10 % to 8 % as the load rose.
 *   <li>Unlike deployed replicas, these use only the C1 compiler, because C2 needs minutes to warm up. For a change that relies
 *       on inlining, intrinsics or escape analysis, add {@code --c2 --warmup-rounds 200}.
 *   <li>It measures only the normal case. Primary trials are off, and retransmissions and view changes wait 10 s, so that a busy
 *       machine does not trigger them.
 *   <li>It does not count waiting, the JIT compilers, the garbage collector, or threads that start and end within a round.
 *   <li>The interval covers the noise within a run, but not differences between starts of a JVM. Repeat a run that is close to
 *       the limit.
 * </ul>
 */
@Command(
        name = "compare-cost",
        sortOptions = false,
        description = {
            "Compare the CPU time and allocation per write of this checkout with another build. Takes a few minutes, and tolerates a busy machine.",
            "Starts a cluster of each build on 127.0.0.1, with its own clients, and gives both equal work in short turns. Their stores are in TMPDIR, and are removed at the end. Needs Linux."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:PASS: every cost is within the limit, even with its error added",
            "1:A build or a cluster failed",
            "2:Invalid arguments, or the benchmark itself cannot be built or run",
            "3:COSTLIER: a cost exceeds the limit by more than its error",
            "4:UNDECIDED: an error is too large to tell"
        })
public final class CostCommand implements Callable<Integer> {
    private static final int MAX_ROUNDS = 10_000;

    @Spec
    private CommandSpec spec;

    @Parameters(
            paramLabel = "OTHER",
            description =
                    "The baseline: a checkout's folder, or a git commit such as main or HEAD. It is built if necessary.")
    private String other;

    @Mixin
    private ProtocolOption protocol;

    @Option(
            names = "--limit",
            paramLabel = "PERCENT",
            defaultValue = "5",
            description = "How much more a write may cost than in OTHER (default: ${DEFAULT-VALUE}).")
    private int limitPercent;

    @Option(
            names = "--loads",
            paramLabel = "LOAD",
            split = ",",
            defaultValue = "1x1,1x64,64x1",
            description = "Connections x writes in flight on each: 2x64, or any of the default: ${DEFAULT-VALUE}.")
    private List<String> loadNames;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "320",
            description = "The most rounds for each load (default: ${DEFAULT-VALUE}). It starts with "
                    + Lockstep.FIRST_LOOK + ", and doubles them while undecided.")
    private int maxRounds;

    @Option(
            names = "--warmup-rounds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Unmeasured rounds before each load (default: ${DEFAULT-VALUE}).")
    private int warmupRounds;

    @Option(
            names = "--c2",
            description =
                    "Also use Java's optimising compiler, as in production. It needs a long warm-up, such as --warmup-rounds 200.")
    private boolean usesC2;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        CompareCommand.runAndExit(new CostCommand(), args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        CliException.requireRange("--limit", limitPercent, 0, 1000);
        CliException.requireRange("--rounds", maxRounds, 3, MAX_ROUNDS);
        CliException.requireRange("--warmup-rounds", warmupRounds, 1, MAX_ROUNDS);
        // Fewest connections first, because clients stay connected and idle ones cost CPU time.
        List<Load> loads = loadNames.stream()
                .map(Load::named)
                .distinct()
                .sorted(Comparator.comparingInt(Load::connections).thenComparingInt(Load::underWay))
                .toList();
        if (loads.isEmpty()) {
            throw CliException.mistake("--loads is empty: choose from " + Load.ALL);
        } else if (other.isEmpty()) {
            throw CliException.mistake("OTHER is empty: name a checkout's folder or a commit");
        }
        Member.requireLinux();
        String fileSystem = CompareCommand.fileSystemOfStores();
        Progress progress = new Progress(spec);
        Map<Load, Lockstep.Rounds> results;
        try (Workspace workspace = new Workspace("compare-cost-")) {
            results = measure(workspace, loads, progress);
        } finally {
            progress.end();
        }
        PrintWriter out = spec.commandLine().getOut();
        out.printf(
                Locale.ROOT,
                "This checkout against %s: %s, Java %d %s C2. Stores on %s.%n%n",
                other,
                protocol.get(),
                Runtime.version().feature(),
                usesC2 ? "with" : "without",
                fileSystem);
        return new CostReport(out, limitPercent).print(results).exitCode;
    }

    private Map<Load, Lockstep.Rounds> measure(Workspace workspace, List<Load> loads, Progress progress)
            throws IOException, InterruptedException {
        Path checkout = Path.of(System.getProperty("quorate.checkout", "")).toAbsolutePath();
        Build theirs = Build.find(other, checkout, workspace);
        List<Build> builds = List.of(Build.of("this checkout", checkout), theirs);
        for (Build build : builds) {
            progress.say("building " + build.name() + " if necessary");
            build.update(workspace);
        }
        List<WorkerProcess> sides = new ArrayList<>();
        for (Build build : builds) {
            progress.say("starting " + build.name());
            sides.add(new WorkerProcess(
                    workspace, build, protocol.get(), usesC2 ? List.of() : List.of("-XX:TieredStopAtLevel=1")));
        }
        Map<Load, Lockstep.Rounds> results = new LinkedHashMap<>();
        for (Load load : loads) {
            Consumer<String> steps = progress.throttled();
            for (int clients = 1; clients <= load.connections(); clients++) {
                steps.accept(load + ": connecting client " + clients + " of " + load.connections());
                for (WorkerProcess side : sides) {
                    side.connect(clients);
                }
            }
            Lockstep lockstep = new Lockstep(sides.get(0), sides.get(1), load, steps);
            lockstep.warmUp(warmupRounds);
            results.put(load, lockstep.measure(maxRounds, limitPercent));
        }
        return results;
    }
}

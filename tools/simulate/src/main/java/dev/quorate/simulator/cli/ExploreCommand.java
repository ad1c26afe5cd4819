package dev.quorate.simulator.cli;

import dev.quorate.simulator.explore.Counterexample;
import dev.quorate.simulator.explore.Depth;
import dev.quorate.simulator.explore.Exploration;
import dev.quorate.simulator.explore.Search;
import dev.quorate.simulator.explore.SmallWorld;
import dev.quorate.simulator.explore.SmallWorlds;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.trace.JournalTrace;
import dev.quorate.trace.BoundedTrace;
import dev.quorate.trace.HtmlTrace;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate explore}. */
@Command(
        name = "explore",
        description =
                "Model-checks small configurations with one Byzantine replica, for safety and for progress after each history.",
        exitCodeList = {
            "0:every invariant held in every history",
            "1:a history broke an invariant",
            "2:invalid arguments, or the model checker itself failed"
        })
final class ExploreCommand implements Callable<Integer> {
    private static final String ROW = "%-32s %6s %8s %10s %11s %8s  %s%n";
    private static final long PROGRESS_SECONDS = 2;

    @Parameters(
            paramLabel = "WORLD",
            description =
                    "Check only the configurations whose names contain these parts, such as minbft, crash or pbft/epoch/liar-1.")
    private List<String> names = List.of();

    @Option(names = "--list", description = "List the configurations and exit.")
    private boolean list;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description =
                    "Check each configuration as deeply as its share of N minutes allows. Use 30 for a thorough check.")
    private Double minutes;

    @Option(
            names = "--depth",
            paramLabel = "N",
            description = "Disturb at most N rounds of each history (default: 1); 'all' is exhaustive.")
    private String depth;

    @Option(
            names = "--progress-depth",
            paramLabel = "N",
            description =
                    "With --depth: require progress from every final state only up to N disturbed rounds. Much faster.")
    private String progressDepth;

    @Mixin
    private Jobs jobs;

    @Option(
            names = "--traces",
            paramLabel = "DIRECTORY",
            description = "Where to write a diagram of each counterexample (default: the current directory).")
    private Path traces = Path.of("");

    @Option(names = "--undisturbed", description = "Print and draw the undisturbed history, and exit.")
    private boolean undisturbed;

    @Option(
            names = "--events",
            paramLabel = "N",
            defaultValue = "40",
            description = "How many of a history's last events to print (default: ${DEFAULT-VALUE}).")
    private int events;

    @Spec
    private CommandLine.Model.CommandSpec spec;

    private record Timed(Exploration result, double seconds) {}

    private final CoreFactory cores;
    private final List<Search> running = new CopyOnWriteArrayList<>();
    private final AtomicLong finishedHistories = new AtomicLong();
    private final AtomicInteger notBegun = new AtomicInteger();
    private long deadline;

    ExploreCommand() {
        this(CoreFactory.PRODUCTION);
    }

    ExploreCommand(CoreFactory cores) {
        this.cores = cores;
    }

    @Override
    public Integer call() throws InterruptedException {
        List<SmallWorld> worlds = chosen();
        require(events > 0, "--events must be at least 1");
        require(depth == null || minutes == null, "give --depth or --minutes, not both");
        require(minutes == null || minutes > 0, "--minutes must be above 0");
        require(progressDepth == null || depth != null, "--progress-depth needs --depth");
        require(isDepth(depth) && isDepth(progressDepth), "a depth must be a number or 'all'");
        require(Files.isDirectory(traces.toAbsolutePath()), "--traces must name a directory that exists");
        try {
            if (list) {
                worlds.forEach(out()::println);
            } else if (undisturbed) {
                for (SmallWorld world : worlds) {
                    show(world, new Search(world, cores).undisturbed(), Map.of("history", "undisturbed"));
                }
            } else {
                return search(worlds);
            }
            return ExitCode.OK;
        } catch (IOException | ExecutionException e) {
            boolean isFull = e.getCause() instanceof OutOfMemoryError;
            err().println("simulate: " + (isFull ? "out of memory: use fewer --jobs, or a lower --depth" : e));
            return ExitCode.USAGE;
        }
    }

    private List<SmallWorld> chosen() {
        List<SmallWorld> all = SmallWorlds.all();
        for (String name : names) {
            require(
                    all.stream().anyMatch(world -> matches(world, name)),
                    "no configuration is named '" + name + "': see simulate explore --list");
        }
        return all.stream()
                .filter(world -> names.isEmpty() || names.stream().anyMatch(name -> matches(world, name)))
                .toList();
    }

    private static boolean matches(SmallWorld world, String name) {
        return ("/" + world.name() + "/").contains("/" + name + "/");
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandLine.ParameterException(spec.commandLine(), message);
        }
    }

    private static boolean isDepth(String option) {
        return option == null || option.matches("all|[0-9]{1,4}");
    }

    private static int rounds(String depth) {
        return depth.equals("all") ? Depth.ALL : Integer.parseInt(depth);
    }

    // --- searching

    private int search(List<SmallWorld> worlds) throws InterruptedException, ExecutionException, IOException {
        long start = System.nanoTime();
        deadline = minutes == null
                ? start
                : start + (long) (minutes * Duration.ofMinutes(1).toNanos());
        notBegun.set(worlds.size());
        ExecutorService threads = Executors.newFixedThreadPool(jobs.threads());
        try {
            List<Future<Timed>> results = worlds.stream()
                    .map(world -> threads.submit(() -> search(world)))
                    .toList();
            out().printf(ROW, "world", "safety", "progress", "states", "histories", "seconds", "result");
            int failures = 0;
            long states = 0;
            for (Future<Timed> future : results) {
                Timed timed = await(future, results);
                report(timed);
                failures += timed.result().counterexample().isPresent() ? 1 : 0;
                states += timed.result().states();
            }
            out().printf(
                            Locale.ROOT,
                            "%d worlds, %d with a counterexample; %d states, %d histories; %.0f s%n",
                            worlds.size(),
                            failures,
                            states,
                            finishedHistories.get(),
                            (System.nanoTime() - start) / 1e9);
            return failures == 0 ? ExitCode.OK : ExitCode.SOFTWARE;
        } finally {
            threads.shutdownNow();
        }
    }

    private Timed search(SmallWorld world) {
        long start = System.nanoTime();
        Exploration result = minutes == null ? run(world, depth(), () -> false) : inTime(world, start);
        return new Timed(result, (System.nanoTime() - start) / 1e9);
    }

    private Depth depth() {
        return depth == null
                ? Depth.QUICK
                : new Depth(rounds(depth), progressDepth == null ? Depth.ALL : rounds(progressDepth));
    }

    /** Half of the world's time goes to the safety depth, and the rest to the progress depth. Later worlds get what is left. */
    private Exploration inTime(SmallWorld world, long start) {
        int left = notBegun.getAndDecrement();
        long share = (deadline - start) * Math.min(jobs.threads(), left) / left;
        Exploration safety = run(world, new Depth(Depth.ALL, 0), () -> System.nanoTime() - start > share / 2);
        if (safety.counterexample().isPresent()) {
            return safety;
        }
        Exploration progress = run(world, new Depth(Depth.ALL, Depth.ALL), () -> System.nanoTime() - start > share);
        return progress.counterexample().isPresent() ? progress : safety.and(progress);
    }

    private Exploration run(SmallWorld world, Depth limit, BooleanSupplier isLate) {
        Search search = new Search(world, cores);
        running.add(search);
        try {
            return search.run(limit, () -> Thread.currentThread().isInterrupted() || isLate.getAsBoolean());
        } finally {
            running.remove(search);
            finishedHistories.addAndGet(search.histories());
        }
    }

    private Timed await(Future<Timed> future, List<Future<Timed>> all) throws InterruptedException, ExecutionException {
        try {
            while (true) {
                try {
                    return future.get(PROGRESS_SECONDS, TimeUnit.SECONDS);
                } catch (TimeoutException e) {
                    long histories = finishedHistories.get()
                            + running.stream().mapToLong(Search::histories).sum();
                    long done = all.stream().filter(Future::isDone).count();
                    err().printf(Locale.ROOT, "\r%d of %d configurations, %d histories ", done, all.size(), histories);
                }
            }
        } finally {
            err().printf("\r%60s\r", "");
        }
    }

    private void report(Timed timed) throws IOException {
        Exploration result = timed.result();
        Optional<Counterexample> found = result.counterexample();
        out().printf(
                        Locale.ROOT,
                        ROW,
                        result.world(),
                        Depth.words(result.depth().safety()),
                        Depth.words(result.depth().progress()),
                        result.states(),
                        result.histories(),
                        String.format(Locale.ROOT, "%.1f", timed.seconds()),
                        found.map(one -> one.violation().invariant() + " is violated")
                                .orElse("holds"));
        if (found.isPresent()) {
            String command = "simulate explore " + result.world() + " --depth "
                    + result.depth().safety() + " --progress-depth "
                    + result.depth().progress();
            Map<String, String> facts = new LinkedHashMap<>();
            facts.put("result", found.get().violation().invariant());
            facts.put("what was seen", found.get().violation().explanation());
            facts.put("to repeat it", command);
            show(result.world(), found.get().history(), facts);
        }
    }

    private void show(SmallWorld world, Counterexample.Replay history, Map<String, String> facts) throws IOException {
        BoundedTrace recorder = TraceFile.recorder();
        history.play(events, cluster -> JournalTrace.record(cluster, recorder))
                .forEach(event -> out().println("  " + event));
        facts.forEach((name, value) -> out().println("  " + name + ": " + value));
        Path file = traces.resolve(world.name().replace('/', '-') + ".html");
        HtmlTrace.write(recorder.trace("Search, " + world, facts), file);
        out().println("  diagram: " + file);
    }

    private PrintWriter out() {
        return spec.commandLine().getOut();
    }

    private PrintWriter err() {
        return spec.commandLine().getErr();
    }
}

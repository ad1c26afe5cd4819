package dev.quorate.simulator.cli;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.simulator.steady.Measurement;
import dev.quorate.simulator.steady.Setting;
import dev.quorate.simulator.steady.Steady;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate steady}. */
@Command(
        name = "steady",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = "Measures how much throughput correct clients keep while members misbehave, and prints a table.",
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every case met its goal",
            "1:a case missed its goal",
            "2:invalid arguments, or the simulator itself failed"
        })
final class SteadyCommand implements Callable<Integer> {
    private static final String HEAD = """
            | case | protocol | f | link, ms | seconds | calls/s | kept, % | worst client, % | longest wait, ms | failed calls | view changes | goal |
            |---|---|---|---|---|---|---|---|---|---|---|---|""";

    @Parameters(
            arity = "0..1",
            paramLabel = "REGEX",
            description = "Measure the cases whose names contain a match (default: all).")
    private Pattern cases = Pattern.compile("");

    @Option(names = "--list", description = "List the cases and exit.")
    private boolean list;

    @Mixin
    private ClusterOptions clusters;

    @Option(
            names = "--seed",
            paramLabel = "N",
            defaultValue = "1",
            description = "The seed (default: ${DEFAULT-VALUE}).")
    private long seed;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "Virtual seconds for each case (default: its own length). Short runs may miss their goals.")
    private Integer seconds;

    @Option(
            names = "--client-retry",
            paramLabel = "MS",
            description = "The cluster's clientRetryMillis (default: the limit's default).")
    private int retryMillis = Limit.CLIENT_RETRY.defaultValue();

    @Mixin
    private Jobs jobs;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws InterruptedException {
        PrintWriter out = spec.commandLine().getOut();
        if (list) {
            Steady.names().stream().filter(cases.asPredicate()).forEach(out::println);
            return ExitCode.OK;
        }
        try {
            return measure(new Steady(cases, settings()));
        } catch (IllegalArgumentException | IllegalStateException e) {
            spec.commandLine().getErr().println("simulate: " + e.getMessage());
            return ExitCode.USAGE;
        }
    }

    private List<Setting> settings() {
        Limits limits = Limits.defaults().with(Limit.CLIENT_RETRY, retryMillis);
        OptionalInt length = seconds == null ? OptionalInt.empty() : OptionalInt.of(seconds);
        return clusters.all().stream()
                .map(cluster -> new Setting(cluster.protocol(), cluster.f(), seed, length, limits))
                .toList();
    }

    private int measure(Steady table) throws InterruptedException {
        if (table.size() == 0) {
            throw new IllegalArgumentException(
                    "no case of these protocols matches " + cases + ": see simulate steady --list");
        }
        return new GoalTable(spec.commandLine(), table.size()).print(HEAD, jobs, index -> line(table.measure(index)));
    }

    private static GoalTable.Line line(Steady.Row row) {
        Measurement run = row.run();
        String text = String.format(
                Locale.ROOT,
                "| %s | %s | %d | %d | %d | %.1f | %.1f | %.1f | %d | %d | %d | %s%s |",
                row.name(),
                row.setting().protocol().configName(),
                row.setting().f(),
                row.linkMillis(),
                run.seconds(),
                run.callsPerSecond(),
                run.percentOf(row.reference()),
                run.leastPercentOf(row.reference()),
                run.longestWaitMillis(),
                run.failed(),
                run.viewChanges(),
                row.goal(),
                row.isMet() ? "" : ": **missed**");
        return new GoalTable.Line(text, row.isMet());
    }
}

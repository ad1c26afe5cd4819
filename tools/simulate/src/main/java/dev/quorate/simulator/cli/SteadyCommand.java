package dev.quorate.simulator.cli;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.simulator.cli.GoalTable.Column;
import dev.quorate.simulator.steady.AttackSearch;
import dev.quorate.simulator.steady.Figure;
import dev.quorate.simulator.steady.Row;
import dev.quorate.simulator.steady.Setting;
import dev.quorate.simulator.steady.Table;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate steady}. */
@Command(
        name = "steady",
        description = "Measures how much throughput correct clients keep while members misbehave, and prints a table.",
        exitCodeList = {
            "0:every case met its goal",
            "1:a case missed its goal",
            "2:invalid arguments, or the simulator itself failed"
        })
final class SteadyCommand implements Callable<Integer> {
    private static final List<Column> COLUMNS = List.of(
            new Column("f", row -> Integer.toString(row.setting().f())),
            new Column("link, ms", row -> row.cell(Figure.DELAY)),
            Column.of(Figure.SECONDS),
            Column.of(Figure.RATE),
            Column.of(Figure.KEPT),
            Column.of(Figure.KEPT_BY_WORST),
            Column.of(Figure.LONGEST_WAIT),
            new Column("failed calls", row -> row.cell(Figure.FAILED)),
            Column.of(Figure.VIEWS),
            Column.of(Figure.ACTS));

    @Parameters(arity = "0..1", paramLabel = "REGEX", description = SitesCommand.REGEX)
    private Pattern cases = Pattern.compile("");

    @Option(names = "--list", description = "List the cases and exit.")
    private boolean list;

    @Option(
            names = "--search",
            paramLabel = "N",
            description = "Instead, try N combinations of attack and scene in each cluster, and print the worst.")
    private Integer attempts;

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
        return attempts == null
                ? new GoalTable(spec.commandLine(), COLUMNS).print(Table.steady(cases, settings()), cases, list, jobs)
                : search(settings());
    }

    private List<Setting> settings() {
        Limits limits = Limits.defaults().with(Limit.CLIENT_RETRY, retryMillis);
        OptionalInt length = seconds == null ? OptionalInt.empty() : OptionalInt.of(seconds);
        return clusters.all().stream()
                .map(cluster -> new Setting(cluster.protocol(), cluster.f(), seed, length, limits))
                .toList();
    }

    private int search(List<Setting> settings) throws InterruptedException {
        if (attempts < 1 || list || !cases.pattern().isEmpty()) {
            throw new IllegalArgumentException("--search needs at least 1 attempt, and takes no REGEX or --list");
        }
        GoalTable table = new GoalTable(spec.commandLine(), COLUMNS);
        Consumer<Row> progress = row -> spec.commandLine().getErr().println("tried " + table.line(row));
        return table.print(
                settings.size(),
                jobs,
                index -> new AttackSearch(settings.get(index))
                        .run(attempts, progress)
                        .orElseThrow(() ->
                                new IllegalStateException("no attack has acted: allow more attempts or seconds")));
    }
}

package dev.quorate.simulator.cli;

import dev.quorate.core.Limits;
import dev.quorate.simulator.cli.GoalTable.Column;
import dev.quorate.simulator.steady.Deployment;
import dev.quorate.simulator.steady.Figure;
import dev.quorate.simulator.steady.Row;
import dev.quorate.simulator.steady.Setting;
import dev.quorate.simulator.steady.Table;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate sites}. */
@Command(
        name = "sites",
        description = {
            "Measures replicas at separate sites on links of limited bandwidth, and prints a table.",
            "With --replicas or any option listed after it, it measures your deployment instead of the standard cases."
        },
        exitCodeList = {
            "0:every case met its goal",
            "1:a case missed its goal",
            "2:invalid arguments, or the simulator itself failed"
        })
final class SitesCommand implements Callable<Integer> {
    static final String REGEX = "Measure the cases whose names contain a match (default: the standard cases). "
            + "With @, it selects from all crossings of attack and scene, or names any one: PART,PART@SCENE.";

    private static final List<Column> COLUMNS = List.of(
            Column.of(Figure.REPLICAS),
            Column.of(Figure.MBIT),
            Column.of(Figure.DELAY),
            new Column("load", Row::load),
            Column.of(Figure.RATE),
            Column.of(Figure.SHARE),
            Column.of(Figure.WAIT),
            Column.of(Figure.GAP),
            Column.of(Figure.FAILED),
            Column.of(Figure.VIEWS),
            Column.of(Figure.MESSAGES),
            Column.of(Figure.COPIES),
            Column.of(Figure.CATCH_UP),
            Column.of(Figure.KEPT),
            Column.of(Figure.ACTS));

    @Parameters(arity = "0..1", paramLabel = "REGEX", description = REGEX)
    private Pattern names = Pattern.compile("");

    @Option(names = "--list", description = "List the cases and exit.")
    private boolean list;

    @Mixin
    private ClusterOptions clusters;

    @Option(names = "--seed", paramLabel = "N", description = "The seed (default: 1).")
    private long seed = 1;

    @Mixin
    private Jobs jobs;

    /** Null for the standard cases. */
    @ArgGroup(exclusive = false)
    private OwnDeployment own;

    @Spec
    private CommandSpec spec;

    static final class OwnDeployment {
        @Option(names = "--replicas", paramLabel = "N", description = "Your number of replicas (default: 4).")
        private int replicas = 4;

        @Option(
                names = "--mbit",
                paramLabel = "N",
                description = "Each replica's bandwidth in Mbit/s, in each direction (default: 20).")
        private int mbit = 20;

        @Option(names = "--delay", paramLabel = "MS", description = "The delay of each link, one way (default: 25).")
        private int delayMillis = 25;

        @Option(names = "--clients", paramLabel = "N", description = "Number of clients (default: 8).")
        private int clients = 8;

        @Option(names = "--depth", paramLabel = "N", description = "Calls in flight per client (default: 1).")
        private int depth = 1;

        @Option(names = "--request-bytes", paramLabel = "N", description = "The size of a call (default: 1024).")
        private int requestBytes = 1024;

        @Option(names = "--result-bytes", paramLabel = "N", description = "The size of a result (default: 8).")
        private int resultBytes = 8;

        @Option(
                names = "--stripe-bytes",
                paramLabel = "N",
                description = "The limit stripeBytes (default: 0, no stripes).")
        private int stripeBytes;

        @Option(names = "--fast-reads", description = "Make the calls fast reads instead of writes.")
        private boolean fastReads;

        @Option(
                names = "--seconds",
                paramLabel = "S",
                description = "Virtual seconds for each of your cases (default: 15).")
        private int seconds = 15;

        Deployment deployment() {
            return new Deployment(
                    replicas, mbit, delayMillis, clients, depth, requestBytes, resultBytes, stripeBytes, fastReads);
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        List<Setting> settings = clusters.all().stream()
                .map(cluster ->
                        new Setting(cluster.protocol(), cluster.f(), seed, OptionalInt.empty(), Limits.defaults()))
                .toList();
        Table table =
                own == null ? Table.sites(names, settings) : Table.of(own.deployment(), own.seconds, names, settings);
        return new GoalTable(spec.commandLine(), COLUMNS).print(table, names, list, jobs);
    }
}

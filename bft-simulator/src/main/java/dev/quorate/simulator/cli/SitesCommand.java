package dev.quorate.simulator.cli;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.steady.Deployment;
import dev.quorate.simulator.steady.SiteCase;
import dev.quorate.simulator.steady.SiteCases;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The command {@code simulate sites}. */
@Command(
        name = "sites",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Measures replicas at separate sites on links of limited bandwidth, and prints a table.",
            "With --replicas or any option listed after it, it measures your deployment instead of the standard cases."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:every case met its goal",
            "1:a case missed its goal",
            "2:invalid arguments, or the simulator itself failed"
        })
final class SitesCommand implements Callable<Integer> {
    @Parameters(
            arity = "0..1",
            paramLabel = "REGEX",
            description = "Measure the cases whose names contain a match (default: all).")
    private Pattern names = Pattern.compile("");

    @Option(names = "--list", description = "List the cases and exit.")
    private boolean list;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            split = ",",
            defaultValue = "pbft,minbft",
            description = "pbft or minbft (default: both).")
    private List<String> protocols;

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

        @Option(
                names = "--seconds",
                paramLabel = "S",
                description = "Virtual seconds for each of your cases (default: 15).")
        private int seconds = 15;

        List<SiteCase> cases() {
            return SiteCases.of(
                    new Deployment(replicas, mbit, delayMillis, clients, depth, requestBytes, resultBytes, stripeBytes),
                    seconds);
        }
    }

    @Override
    public Integer call() throws InterruptedException {
        try {
            List<SiteCase> all = own == null ? SiteCases.standard() : own.cases();
            List<SiteCase> cases =
                    all.stream().filter(one -> names.matcher(one.name()).find()).toList();
            if (list) {
                cases.forEach(one -> spec.commandLine().getOut().println(one.name()));
                return ExitCode.OK;
            }
            return measure(cases, protocols.stream().map(Protocol::named).toList());
        } catch (IllegalArgumentException | IllegalStateException e) {
            spec.commandLine().getErr().println("simulate: " + e.getMessage());
            return ExitCode.USAGE;
        }
    }

    private int measure(List<SiteCase> cases, List<Protocol> chosen) throws InterruptedException {
        if (cases.isEmpty()) {
            throw new IllegalArgumentException("no case matches " + names + ": see simulate sites --list");
        }
        String head = line(SiteCase.columns()) + System.lineSeparator()
                + "|---".repeat(SiteCase.columns().size()) + "|";
        return new GoalTable(spec.commandLine(), cases.size() * chosen.size()).print(head, jobs, index -> {
            SiteCase.Row row = cases.get(index / chosen.size()).measure(chosen.get(index % chosen.size()), seed);
            return new GoalTable.Line(line(row.cells()), row.isMet());
        });
    }

    private static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |";
    }
}

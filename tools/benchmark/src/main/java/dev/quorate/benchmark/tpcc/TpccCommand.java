package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.CompareCommand;
import dev.quorate.operator.cli.CliException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/** {@code tpcc}. */
@Command(
        name = "tpcc",
        subcommands = {AloneCommand.class, ClusterCommand.class},
        description =
                "Measure an order-entry application, and check that its tables stay consistent. " + TpccCommand.LABEL)
public final class TpccCommand implements Callable<Integer> {
    static final String LABEL = "Derived from TPC-C, and not comparable with official TPC-C results.";
    static final String VERDICT = "The consistency conditions hold. " + LABEL;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "Show this help.")
    boolean help;

    public static void main(String[] args) {
        CompareCommand.runAndExit(new TpccCommand(), args);
    }

    @Override
    public Integer call() {
        throw CliException.mistake("choose 'alone' or 'cluster'");
    }
}

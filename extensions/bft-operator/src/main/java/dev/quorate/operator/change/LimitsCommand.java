package dev.quorate.operator.change;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.FolderToShow;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code limits}: what bounds a cluster. */
@Command(
        name = "limits",
        description = "List or change the limits of a running cluster.",
        subcommands = LimitsCommand.Set.class)
public final class LimitsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Mixin
    private FolderToShow shown;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Limits limits = shown.inForce(spec).limits();
        for (Limit limit : Limit.values()) {
            spec.commandLine()
                    .getOut()
                    .printf(
                            "%-24s %10d %-8s %s%n",
                            limit.configName(), limits.get(limit), limit.unit(), limit.meaning());
        }
        return 0;
    }

    /** {@code limits set}. */
    @Command(name = "set", description = "Change limits. Set limits that depend on each other in one command.")
    static final class Set implements Callable<Integer> {
        /** A client keeps its own timeouts, and a gateway sizes its buffers once. */
        private static final List<Limit> READ_AT_START = List.of(
                Limit.CLIENT_TIMEOUT, Limit.CLIENT_RETRY, Limit.MAX_OPERATION_BYTES, Limit.REQUESTS_PER_SESSION);

        @Spec
        private CommandSpec spec;

        @Mixin
        private ChangeOptions options;

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "NAME=VALUE",
                description = "A limit listed by '${ROOT-COMMAND-NAME} limits DIR', and its new value.")
        private Map<String, Integer> values;

        @Override
        public Integer call() throws IOException, InterruptedException {
            Reconfiguration.run(
                    options,
                    pending -> values.forEach((name, value) -> pending.change().limit(named(name), value)));
            if (values.keySet().stream().map(Set::named).anyMatch(READ_AT_START::contains)) {
                spec.commandLine()
                        .getOut()
                        .println(
                                "once it is in force, restart clients and gateways: they read this limit only when they start");
            }
            return 0;
        }

        private static Limit named(String name) {
            return Arrays.stream(Limit.values())
                    .filter(limit -> limit.configName().equals(name))
                    .findFirst()
                    .orElseThrow(
                            () -> CliException.mistake(
                                    "there is no limit " + name
                                            + "; 'limits DIR' lists them, and 'protocol DIR minbft --usig-setting' changes a setting of the USIGs"));
        }
    }
}

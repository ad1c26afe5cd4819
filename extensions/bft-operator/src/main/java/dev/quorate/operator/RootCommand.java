package dev.quorate.operator;

import dev.quorate.core.runtime.Release;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@link OperatorCommand} without its subcommands, all of which picocli would build at every start. */
@Command(
        name = "quorate",
        description = "Create, monitor and reconfigure clusters of any service.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = RootCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        usageHelpAutoWidth = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failure, for example because too few replicas answer",
            "2:invalid arguments or input file"
        })
class RootCommand implements Runnable {
    @Spec
    private CommandSpec spec;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Print a stack trace with errors.")
    @SuppressWarnings("UnusedVariable") // OneLineErrors looks at the option.
    private boolean verbose;

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"quorate " + Release.number()};
        }
    }
}

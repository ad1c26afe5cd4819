package dev.quorate.sample.kv.cli;

import dev.quorate.core.runtime.Release;
import dev.quorate.operator.OperatorCommand;
import dev.quorate.operator.cli.CommandGroups;
import dev.quorate.operator.cli.CommandGroups.Group;
import dev.quorate.operator.found.FoundCommand;
import dev.quorate.operator.found.InitCommand;
import dev.quorate.operator.inspect.CheckProofCommand;
import dev.quorate.operator.inspect.CheckReceiptCommand;
import dev.quorate.operator.trial.TrialCommand;
import dev.quorate.sample.kv.cli.bench.BenchCommand;
import dev.quorate.sample.kv.cli.demo.DemoCommand;
import dev.quorate.sample.kv.cli.demo.PlayCommand;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/** {@code kv} itself. */
@Command(
        name = "kv",
        description = "A replicated key-value store that tolerates Byzantine faults.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = KvCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        usageHelpAutoWidth = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:success",
            "1:failure, for example because too few replicas answer",
            "2:invalid arguments or input file",
            "3:only from get, delete, cas and check-proof: the key is absent, or the comparison failed"
        })
final class KvCommand extends KvProgram implements Runnable {
    /** The operators' commands that the store extends. */
    private static final Map<Class<?>, Class<?>> EXTENDED = Map.of(
            InitCommand.class,
            KvInitCommand.class,
            FoundCommand.class,
            KvFoundCommand.class,
            CheckProofCommand.class,
            KvCheckProofCommand.class,
            CheckReceiptCommand.class,
            KvCheckReceiptCommand.class);

    /** All commands. */
    static final List<Class<?>> COMMANDS = Stream.<Stream<Class<?>>>of(
                    Stream.of(DemoCommand.class, PlayCommand.class, TrialCommand.class, KvReplicaCommand.class),
                    Stream.of(OperatorCommand.class.getAnnotation(Command.class).subcommands())
                            .map(command -> EXTENDED.getOrDefault(command, command)),
                    Stream.of(
                            MigrateCommand.class,
                            PutCommand.class,
                            GetCommand.class,
                            DeleteCommand.class,
                            CasCommand.class,
                            ScanCommand.class,
                            WatchCommand.class,
                            SizeCommand.class,
                            ShellCommand.class,
                            KvGatewayCommand.class,
                            BenchCommand.class,
                            WorkloadCommand.class))
            .flatMap(commands -> commands)
            .toList();

    static final List<Group> GROUPS = Stream.of(
                    List.of(
                            new Group("Try it out", "demo", "play"),
                            new Group(
                                    "Use the store", "put", "get", "delete", "cas", "scan", "watch", "size", "shell")),
                    CommandGroups.OF_OPERATORS,
                    List.of(
                            new Group("Measure and test", "bench", "workload"),
                            new Group("Convert a store from an earlier release", "migrate")))
            .flatMap(List::stream)
            .toList();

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
            return new String[] {"kv " + Release.number()};
        }
    }
}

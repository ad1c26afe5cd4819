package dev.quorate.sample.kv.cli;

import dev.quorate.operator.backup.BackupCommand;
import dev.quorate.operator.backup.RestoreCommand;
import dev.quorate.operator.backup.SeedCommand;
import dev.quorate.operator.backup.VerifyBackupCommand;
import dev.quorate.operator.backup.VerifyCommand;
import dev.quorate.operator.change.AdminsCommand;
import dev.quorate.operator.change.ApplyCommand;
import dev.quorate.operator.change.ClientsCommand;
import dev.quorate.operator.change.KeysCommand;
import dev.quorate.operator.change.LimitsCommand;
import dev.quorate.operator.change.MembersCommand;
import dev.quorate.operator.change.ProtocolCommand;
import dev.quorate.operator.change.SignCommand;
import dev.quorate.operator.change.UpgradeCommand;
import dev.quorate.operator.found.CardCommand;
import dev.quorate.operator.found.FingerprintCommand;
import dev.quorate.operator.found.JoinCommand;
import dev.quorate.operator.status.DashCommand;
import dev.quorate.operator.status.MayStopCommand;
import dev.quorate.operator.status.StatusCommand;
import dev.quorate.operator.status.TopCommand;
import dev.quorate.operator.usig.UsigCommand;
import dev.quorate.sample.kv.cli.bench.BenchCommand;
import dev.quorate.sample.kv.cli.demo.DemoCommand;
import dev.quorate.sample.kv.cli.demo.PlayCommand;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import java.util.List;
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
        description = "A key-value store, replicated so that it tolerates replicas that fail in any way.",
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        versionProvider = KvCommand.Version.class,
        synopsisSubcommandLabel = "COMMAND",
        usageHelpAutoWidth = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:done",
            "1:it did not work, for example because too few replicas answer",
            "2:invalid arguments or input file",
            "3:the key is not there, or the condition of cas did not hold"
        })
final class KvCommand extends KvProgram implements Runnable {
    /** All commands, in the order of the help. */
    static final List<Class<?>> COMMANDS = List.of(
            DemoCommand.class,
            PlayCommand.class,
            KvInitCommand.class,
            CardCommand.class,
            KvFoundCommand.class,
            FingerprintCommand.class,
            JoinCommand.class,
            UsigCommand.class,
            ReplicaCommand.class,
            StatusCommand.class,
            MayStopCommand.class,
            MembersCommand.class,
            ClientsCommand.class,
            KeysCommand.class,
            LimitsCommand.class,
            ProtocolCommand.class,
            UpgradeCommand.class,
            AdminsCommand.class,
            SignCommand.class,
            ApplyCommand.class,
            TopCommand.class,
            DashCommand.class,
            VerifyCommand.class,
            BackupCommand.class,
            VerifyBackupCommand.class,
            RestoreCommand.class,
            SeedCommand.class,
            MigrateCommand.class,
            PutCommand.class,
            GetCommand.class,
            DeleteCommand.class,
            CasCommand.class,
            ScanCommand.class,
            WatchCommand.class,
            CheckProofCommand.class,
            SizeCommand.class,
            ShellCommand.class,
            BenchCommand.class,
            WorkloadCommand.class);

    @Spec
    private CommandSpec spec;

    @Option(names = "--verbose", scope = ScopeType.INHERIT, description = "Show where in the program an error arose.")
    @SuppressWarnings("UnusedVariable") // OneLineErrors looks at the option.
    private boolean verbose;

    static String nameOf(Class<?> command) {
        return command.getAnnotation(Command.class).name();
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }

    /** What the jar says that it is. */
    static final class Version implements IVersionProvider {
        @Override
        public String[] getVersion() {
            String version = KvCommand.class.getPackage().getImplementationVersion();
            return new String[] {"kv " + (version == null ? "(not packaged)" : version)};
        }
    }
}

package dev.quorate.operator;

import dev.quorate.core.HostNames;
import dev.quorate.core.ReplicatedService;
import dev.quorate.operator.backup.BackupCommand;
import dev.quorate.operator.backup.DumpBackupCommand;
import dev.quorate.operator.backup.RecoverCommand;
import dev.quorate.operator.backup.RestoreCommand;
import dev.quorate.operator.backup.SeedCommand;
import dev.quorate.operator.backup.VerifyBackupCommand;
import dev.quorate.operator.backup.VerifyCommand;
import dev.quorate.operator.change.AdminsCommand;
import dev.quorate.operator.change.ApplyCommand;
import dev.quorate.operator.change.ClientsCommand;
import dev.quorate.operator.change.FastReadsCommand;
import dev.quorate.operator.change.KeysCommand;
import dev.quorate.operator.change.LimitsCommand;
import dev.quorate.operator.change.MembersCommand;
import dev.quorate.operator.change.ProtocolCommand;
import dev.quorate.operator.change.SignCommand;
import dev.quorate.operator.change.UpgradeCommand;
import dev.quorate.operator.cli.CommandGroups;
import dev.quorate.operator.cli.KnownService;
import dev.quorate.operator.cli.OneLineErrors;
import dev.quorate.operator.cli.Startup;
import dev.quorate.operator.data.CallCommand;
import dev.quorate.operator.data.GetCommand;
import dev.quorate.operator.data.LoadCommand;
import dev.quorate.operator.data.ScanCommand;
import dev.quorate.operator.found.CardCommand;
import dev.quorate.operator.found.FingerprintCommand;
import dev.quorate.operator.found.FoundCommand;
import dev.quorate.operator.found.InitCommand;
import dev.quorate.operator.found.JoinCommand;
import dev.quorate.operator.inspect.CheckJournalCommand;
import dev.quorate.operator.inspect.CheckProofCommand;
import dev.quorate.operator.inspect.CheckReceiptCommand;
import dev.quorate.operator.inspect.ExportJournalCommand;
import dev.quorate.operator.inspect.RedactJournalCommand;
import dev.quorate.operator.replica.ReplicaCommand;
import dev.quorate.operator.status.DashCommand;
import dev.quorate.operator.status.MayStopCommand;
import dev.quorate.operator.status.StatusCommand;
import dev.quorate.operator.status.TopCommand;
import dev.quorate.operator.trial.TrialCommand;
import dev.quorate.operator.usig.UsigCommand;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IFactory;

/**
 * The operator commands, as a standalone program or as part of yours. To add them to a picocli program:
 *
 * <pre>{@code
 * CommandLine seats = OperatorCommand.addTo(new CommandLine(new Seats()));
 * System.exit(OneLineErrors.in(seats).execute(args));
 * }</pre>
 *
 * <p>Help and messages name the program after its top-level command. If that implements {@link
 * dev.quorate.operator.cli.Program}, it can customise them further.
 */
@Command(
        subcommands = {
            InitCommand.class,
            CardCommand.class,
            FoundCommand.class,
            FingerprintCommand.class,
            JoinCommand.class,
            UsigCommand.class,
            StatusCommand.class,
            MayStopCommand.class,
            MembersCommand.class,
            ClientsCommand.class,
            KeysCommand.class,
            LimitsCommand.class,
            FastReadsCommand.class,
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
            RecoverCommand.class,
            SeedCommand.class,
            DumpBackupCommand.class,
            CheckReceiptCommand.class,
            CheckProofCommand.class,
            ExportJournalCommand.class,
            RedactJournalCommand.class,
            CheckJournalCommand.class
        })
public final class OperatorCommand extends RootCommand {
    /** The commands that exist only if the program has a service. */
    private static final List<Class<?>> OF_SERVICES =
            List.of(TrialCommand.class, GetCommand.class, ScanCommand.class, CallCommand.class, LoadCommand.class);

    /** Runs one command, and exits the process with its exit code. */
    public static void main(String[] args) {
        HostNames.cacheBriefly();
        System.exit(commandLine(args).execute(args));
    }

    /**
     * Runs one command for the given service, and returns the exit code. The caller need not use picocli. Call this first in
     * {@code main}, because it also has Java {@linkplain HostNames#cacheBriefly cache host names briefly}.
     *
     * @param name the program's name, for help and error messages
     * @param service creates the service in its initial state, for commands such as {@code replica}, {@code restore} and {@code call}
     */
    public static int execute(String name, Supplier<? extends ReplicatedService> service, String... args) {
        return execute(name, service, List.of(), args);
    }

    /**
     * Runs one command in a program with additional commands, and returns the exit code.
     *
     * @param more objects annotated with picocli's {@code @Command}, such as {@code GatewayCommand} from {@code bft-gateway}
     */
    public static int execute(
            String name, Supplier<? extends ReplicatedService> service, List<?> more, String... args) {
        HostNames.cacheBriefly();
        IFactory factory = knowing(service);
        CommandLine program = withOperators(factory, more, args);
        new KnownService(service).attachTo(program);
        Startup.needed(OF_SERVICES, args).forEach(command -> offer(program, command, factory));
        return configured(offer(program, ReplicaCommand.class, factory))
                .setCommandName(name)
                .execute(args);
    }

    private static IFactory knowing(Supplier<? extends ReplicatedService> service) {
        Map<Class<?>, Supplier<?>> makers = Map.of(
                InitCommand.class, () -> new InitCommand(service),
                FoundCommand.class, () -> new FoundCommand(service),
                ReplicaCommand.class, () -> new ReplicaCommand(service),
                RecoverCommand.class, () -> new RecoverCommand(service),
                RestoreCommand.class, () -> new RestoreCommand(service),
                CheckReceiptCommand.class, () -> new CheckReceiptCommand(service),
                CheckProofCommand.class, () -> new CheckProofCommand(service),
                ExportJournalCommand.class, () -> new ExportJournalCommand(service));
        return new IFactory() {
            @Override
            public <K> K create(Class<K> type) throws Exception {
                return makers.containsKey(type)
                        ? type.cast(makers.get(type).get())
                        : CommandLine.defaultFactory().create(type);
            }
        };
    }

    static CommandLine commandLine(String... args) {
        return configured(withOperators(CommandLine.defaultFactory(), List.of(), args));
    }

    private static CommandLine withOperators(IFactory factory, List<?> more, String... args) {
        Startup.preloadTls(args);
        CommandLine program = new CommandLine(new RootCommand(), factory);
        Startup.needed(commands(), args).forEach(program::addSubcommand);
        for (Object command : more) {
            program.addSubcommand(command instanceof CommandLine made ? made : new CommandLine(command, factory));
        }
        return program;
    }

    private static CommandLine configured(CommandLine program) {
        CommandGroups.in(program, CommandGroups.WITH_SERVICE);
        // The name of a directory may begin with @.
        return OneLineErrors.in(program.setExpandAtFiles(false));
    }

    private static List<Class<?>> commands() {
        return List.of(OperatorCommand.class.getAnnotation(Command.class).subcommands());
    }

    /** Adds the operator commands to a program, except those whose names it already uses. Returns the program. */
    public static CommandLine addTo(CommandLine program) {
        return addAll(program, CommandLine.defaultFactory());
    }

    /**
     * Adds the operator commands for the given service. Returns the program.
     *
     * @param service creates the service in its initial state, for commands such as {@code replica}, {@code restore} and {@code call}
     */
    public static CommandLine addTo(CommandLine program, Supplier<? extends ReplicatedService> service) {
        if (!program.getSubcommands().containsKey("recover")) {
            program.addSubcommand(new RecoverCommand(service));
        }
        IFactory factory = knowing(service);
        new KnownService(service).attachTo(program);
        OF_SERVICES.forEach(command -> offer(program, command, factory));
        return offer(
                addAll(program.addSubcommand(new RestoreCommand(service)), factory), ReplicaCommand.class, factory);
    }

    private static CommandLine addAll(CommandLine program, IFactory factory) {
        for (Class<?> command : commands()) {
            offer(program, command, factory);
        }
        return CommandGroups.in(program, CommandGroups.WITH_SERVICE);
    }

    /** Adds a command unless the program has its own of that name. */
    private static CommandLine offer(CommandLine program, Class<?> command, IFactory factory) {
        if (!program.getSubcommands().containsKey(Startup.nameOf(command))) {
            program.addSubcommand(new CommandLine(command, factory));
        }
        return program;
    }
}

package dev.quorate.operator.replica;

import dev.quorate.core.Address;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Party;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.operator.backup.RecoverCommand;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.operator.cli.EndOfInput;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.ForceOption;
import dev.quorate.operator.cli.HttpAddress;
import dev.quorate.operator.cli.LogLevel;
import dev.quorate.operator.cli.Program;
import dev.quorate.operator.cli.ReplicaChoice;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.found.JoinCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code replica}: one replica, in the foreground. The exit code tells a supervisor whether to start it again. */
@Command(
        name = "replica",
        description = "Run one replica in the foreground, until Ctrl-C or SIGTERM.",
        mixinStandardHelpOptions = true,
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            "0:the replica was removed from the cluster",
            "1:the replica failed; a restart may help",
            "2:invalid arguments or input file",
            "143:graceful shutdown after SIGTERM"
        })
public class ReplicaCommand implements Callable<Integer> {
    protected static final long CHECK_MILLIS = 200;

    private final Optional<Supplier<? extends ReplicatedService>> service;

    @Spec
    protected CommandSpec spec;

    @Mixin
    protected ReplicaChoice choice;

    @Option(
            names = "--fingerprint",
            paramLabel = "X",
            converter = FingerprintArgument.class,
            preprocessor = FingerprintArgument.Groups.class,
            description = FingerprintArgument.DESCRIPTION)
    private Fingerprint fingerprint;

    @Option(
            names = "--durability",
            paramLabel = "MODE",
            defaultValue = "sync",
            converter = DurabilityName.class,
            description = DurabilityName.DESCRIPTION)
    private Durability durability;

    @Option(
            names = "--accept-changed-results",
            description = "Continue even if replaying the log changes results that clients may have received.")
    private boolean acceptChangedResults;

    @Option(
            names = "--recover",
            arity = "1..*",
            paramLabel = "FILE",
            description =
                    "Apply a recovery decision before starting. Pass the backups and the signed files from 'recover'.")
    private List<Path> recovery = List.of();

    @Option(
            names = "--bootstrap",
            description = "Declare that this replica has never run, even though the file"
                    + " replica-ID.new is missing. Never use this after losing a store.")
    private boolean bootstrap;

    @Option(
            names = "--http",
            paramLabel = HttpAddress.LABEL,
            converter = HttpAddress.class,
            description = "Serve /metrics (for Prometheus) and the probes /live, /ready and"
                    + " /may-stop at this address. Without HOST, only this machine can connect.")
    private InetSocketAddress http;

    @Option(
            names = "--local-reader",
            paramLabel = "CLIENT",
            description = "Let this client read from this replica alone. List only your own. Repeatable.")
    private List<Integer> localReaders = List.of();

    @Mixin
    private ForceOption force;

    @Mixin
    private EndOfInput endOfInput;

    /** Takes the service from the {@link Program}. */
    protected ReplicaCommand() {
        this.service = Optional.empty();
    }

    public ReplicaCommand(Supplier<? extends ReplicatedService> service) {
        this.service = Optional.of(service);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        LogLevel.onServing();
        endOfInput.watch();
        // Probes get their answer during a long recovery, too.
        Optional<ReplicaEndpoint> endpoint = Optional.ofNullable(http).map(this::listen);
        try {
            if (fingerprint != null) {
                if (!bootstrap && new Party(choice.path()).needsBootstrap()) {
                    throw CliException.mistake(
                            "the replica's key is external. If it has never run in this cluster, add --bootstrap for this start. After a lost disk, run 'join' first instead");
                }
                JoinCommand.join(spec, choice.path(), fingerprint, force.isSet());
            }
            if (!recovery.isEmpty()) {
                service.map(RecoverCommand::new).orElseGet(RecoverCommand::new).carryOut(spec, choice.path(), recovery);
            }
            ClusterConfig config = Program.of(spec).config(choice.path());
            Address address = Address.of(ClusterFolder.replica(config, choice.id()));
            ReplicatedService code = newService();
            try (Replica replica = start(code, endpoint)) {
                endpoint.ifPresent(to -> to.watch(replica));
                return serve(replica, code, address, endpoint);
            }
        } finally {
            endpoint.ifPresent(ReplicaEndpoint::close);
        }
    }

    /** Makes the service in its initial state. */
    protected ReplicatedService newService() throws IOException {
        try {
            return service.isPresent()
                    ? service.get().get()
                    : Program.of(spec).service(choice.path()).orElseThrow();
        } catch (ConfigException | IllegalArgumentException e) {
            // The message may list several mistakes in the service's classes, each on a line.
            throw CliException.mistake(Text.oneLine(String.valueOf(e.getMessage())), e);
        }
    }

    /** Ends the command if the replica cannot open its store, its USIG or its ports. Each may be available again later. */
    protected CliException cannotStart(IOException e) {
        return CliException.failure(PrivateFiles.explain(e), e);
    }

    /** Called once the replica listens. Has to return when the replica stops. */
    protected void onStarted(Replica replica, ReplicatedService code) throws InterruptedException {}

    /** Called in the shutdown hook, after the replica has been closed. */
    protected void onShutdown() {}

    private ReplicaEndpoint listen(InetSocketAddress address) {
        try {
            return ReplicaEndpoint.start(address);
        } catch (IOException e) {
            throw cannotStart(e);
        }
    }

    private Replica start(ReplicatedService code, Optional<ReplicaEndpoint> endpoint) {
        StoreProvider store = FileStore.in(storeDirectory(), durability);
        try {
            return new ClusterFolder(choice.path()).start(choice.id(), code, builder -> {
                builder.acceptChangedResults(acceptChangedResults).storage(store);
                builder.localReaders(localReaders.stream().map(ClientId::new).collect(Collectors.toSet()));
                if (bootstrap) {
                    builder.bootstrap(true);
                }
                endpoint.ifPresent(to -> builder.listener(to.listener()).storage(to.timed(store)));
            });
        } catch (IllegalArgumentException e) {
            throw CliException.mistake(e.getMessage(), e);
        } catch (IOException e) {
            throw cannotStart(e);
        }
    }

    private Path storeDirectory() {
        return new ClusterFolder(choice.path()).storeDirectory(choice.id());
    }

    private int serve(Replica replica, ReplicatedService code, Address address, Optional<ReplicaEndpoint> endpoint)
            throws InterruptedException {
        Thread stop = new Thread(() -> {
            replica.close();
            onShutdown();
        });
        Runtime.getRuntime().addShutdownHook(stop);
        PrintWriter out = spec.commandLine().getOut();
        boolean isShuttingDown;
        try {
            // Scripts and other releases parse these two lines.
            endpoint.ifPresent(at -> out.println("probes and metrics are at " + HttpAddress.url(at.address())));
            out.println("replica " + choice.id() + " listens on " + address);
            out.flush();
            onStarted(replica, code);
            while (replica.isRunning()) {
                Thread.sleep(CHECK_MILLIS);
            }
        } finally {
            isShuttingDown = !remove(stop);
        }
        if (isShuttingDown) {
            stop.join();
        } else if (replica.isRemoved()) {
            out.println("replica " + choice.id() + " is no member of the cluster any more; its files and "
                    + storeDirectory() + " can be deleted once the others have the state (see '"
                    + spec.root().name() + " members')");
        } else {
            throw CliException.failure("replica " + choice.id() + " has stopped by itself; its log says why");
        }
        return 0;
    }

    /** Returns false if the process is ending already. */
    private static boolean remove(Thread hook) {
        try {
            return Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            return false;
        }
    }
}

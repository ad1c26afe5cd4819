package dev.quorate.sample.kv.cli;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.monitor.ReplicaEndpoint;
import dev.quorate.operator.backup.RecoverCommand;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.operator.cli.FingerprintArgument;
import dev.quorate.operator.cli.HttpAddress;
import dev.quorate.operator.cli.ReplicaChoice;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.found.JoinCommand;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import dev.quorate.transport.NettyRuntime;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv replica}: one replica, in the foreground. */
@Command(
        name = "replica",
        description = {
            "Run one replica in the foreground, until Ctrl-C or SIGTERM.",
            "Logs go to standard error; the environment variable KV_LOG sets their level (default: INFO)."
        })
final class ReplicaCommand implements Callable<Integer> {
    private static final long CHECK_MILLIS = 200;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ReplicaChoice choice;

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
            description = "Go on even if replaying the log gives other results than clients may have been told.")
    private boolean acceptChangedResults;

    @Option(
            names = "--recover",
            arity = "1..*",
            paramLabel = "FILE",
            description =
                    "First carry out the administrators' decision: name the backups and the signed files of 'recover'.")
    private List<Path> recovery = List.of();

    @Option(
            names = "--bootstrap",
            description = "This replica never ran before, although replica-ID.new, which says so, is not there.")
    private boolean bootstrap;

    @Option(
            names = "--http",
            paramLabel = HttpAddress.LABEL,
            converter = HttpAddress.class,
            description =
                    "Answer GET /metrics (for Prometheus), /live and /ready (for probes) there; only on this machine "
                            + "unless HOST says otherwise.")
    private InetSocketAddress http;

    /** Whoever started this process is gone at the end of its input, and asks for its traffic with a line of it. */
    @Option(names = "--until-end-of-input", hidden = true)
    private boolean untilEndOfInput;

    @Override
    public Integer call() throws Exception {
        LogLevel.choose("INFO");
        KvFolder folder = new KvFolder(choice.path());
        if (fingerprint != null) {
            JoinCommand.join(spec, folder.path(), fingerprint);
        }
        if (!recovery.isEmpty()) {
            RecoverCommand.carryOut(spec, folder.path(), recovery);
        }
        ClusterConfig config = folder.config();
        int id = choice.id();
        String address = Address.of(ClusterFolder.replica(config, id)).toString();
        ClusterFolder files = folder.files();
        StoreProvider store = FileStore.in(files.storeDirectory(id), durability);
        KeyValueStore service = folder.store();
        folder.warnings().forEach(spec.commandLine().getErr()::println);
        Optional<ReplicaEndpoint> endpoint = http == null ? Optional.empty() : Optional.of(endpoint());
        Replica replica = start(files, service, builder -> {
            builder.acceptChangedResults(acceptChangedResults).storage(store);
            if (bootstrap) {
                builder.bootstrap(true);
            }
            endpoint.ifPresent(to -> builder.listener(to.listener()).storage(to.timed(store)));
        });
        endpoint.ifPresent(to -> to.watch(replica));
        return serve(replica, service, address);
    }

    private ReplicaEndpoint endpoint() {
        try {
            return ReplicaEndpoint.start(http);
        } catch (IOException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
    }

    private Replica start(ClusterFolder files, KeyValueStore service, Consumer<Replica.Builder> options)
            throws IOException {
        try {
            return files.start(choice.id(), service, options);
        } catch (FileSystemException e) {
            throw e; // It names its file.
        } catch (UsigStateException e) {
            throw CliException.mistake(e.getMessage(), e);
        } catch (StoreException e) {
            throw e.reason() == StoreException.Reason.FAILED
                    ? CliException.failure(e.getMessage(), e)
                    : CliException.mistake(e.getMessage(), e);
        } catch (IOException e) {
            String advice =
                    " (does it run already, or another cluster? 'kv init --base-port' makes one with other ports)";
            throw CliException.mistake(e.getMessage() + advice, e);
        }
    }

    private int serve(Replica replica, KeyValueStore service, String address) throws InterruptedException {
        Thread stop = new Thread(() -> {
            replica.close();
            // The exit code of a signal would say that something went wrong.
            Runtime.getRuntime().halt(0);
        });
        Runtime.getRuntime().addShutdownHook(stop);
        if (untilEndOfInput) {
            answerUntilEndOfInput(replica);
        }
        spec.commandLine().getOut().println("replica " + choice.id() + " listens on " + address);
        if (!service.isMigrated() && awaitState(replica) && !service.isMigrated()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "this store keeps its entries in the heap; once all replicas run this release, move them to disk: "
                                    + KvProgram.COMMAND + " migrate " + Text.quote(choice.path()));
        }
        while (replica.isRunning()) {
            Thread.sleep(CHECK_MILLIS);
        }
        try {
            Runtime.getRuntime().removeShutdownHook(stop);
        } catch (IllegalStateException e) {
            // It does not run because the process is ending already, as it should.
            stop.join();
        }
        replica.close();
        if (replica.isRemoved()) {
            spec.commandLine()
                    .getOut()
                    .println("replica " + choice.id() + " is no member of the cluster any more; its files and "
                            + new KvFolder(choice.path()).files().storeDirectory(choice.id())
                            + " can be deleted once the others have the state (see 'kv members')");
            return 0;
        }
        throw CliException.failure("replica " + choice.id() + " has stopped by itself; its log says why");
    }

    /** Waits until the replica has restored or fetched its state, and replayed its log. Returns false if it stops first. */
    private static boolean awaitState(Replica replica) throws InterruptedException {
        SequenceNumber logged = replica.status().ordered();
        while (replica.isRunning()) {
            ReplicaStatus status = replica.status();
            if (status.rejoining().isEmpty()
                    && status.executed().value()
                            >= Math.max(logged.value(), status.stable().value())) {
                return true;
            }
            Thread.sleep(CHECK_MILLIS);
        }
        return false;
    }

    private void answerUntilEndOfInput(Replica replica) {
        PrintWriter out = spec.commandLine().getOut();
        Thread watch = new Thread(
                () -> {
                    try {
                        for (int read = System.in.read(); read >= 0; read = System.in.read()) {
                            if (read == '\n') {
                                out.println(ReplicaTraffic.of(NettyRuntime.metrics(replica)));
                            }
                        }
                    } catch (IOException e) {
                        // Whoever started this process is gone all the same.
                    }
                    System.exit(0);
                },
                "end-of-input");
        watch.setDaemon(true);
        watch.start();
    }
}

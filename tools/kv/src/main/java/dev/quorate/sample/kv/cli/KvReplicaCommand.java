package dev.quorate.sample.kv.cli;

import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.storage.StoreException;
import dev.quorate.crypto.files.PrivateFiles;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Text;
import dev.quorate.operator.replica.ReplicaCommand;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.cli.shared.KvProgram;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.FileSystemException;
import picocli.CommandLine.Command;

/** {@code kv replica}: adds the store's warnings and its own exit codes to the command of every service. */
@Command(
        name = "replica",
        description = {
            "Run one replica in the foreground, until Ctrl-C or SIGTERM.",
            "Logs go to standard error; the environment variable KV_LOG sets their level (default: INFO)."
        },
        exitCodeList = {
            "0:graceful shutdown after Ctrl-C or SIGTERM, or the replica was removed from the cluster",
            "1:the replica failed; a restart may help",
            "2:invalid arguments or input file, or the port, store or USIG is unavailable"
        })
final class KvReplicaCommand extends ReplicaCommand {
    @Override
    protected ReplicatedService newService() throws IOException {
        ReplicatedService store = super.newService();
        new KvFolder(choice.path()).warnings().forEach(spec.commandLine().getErr()::println);
        return store;
    }

    @Override
    protected CliException cannotStart(IOException e) {
        if (e instanceof StoreException store && store.reason() == StoreException.Reason.FAILED) {
            return super.cannotStart(e);
        } else if (e instanceof StoreException
                || e instanceof UsigStateException
                || e instanceof BindException
                || e instanceof FileSystemException) {
            return CliException.mistake(PrivateFiles.explain(e), e);
        }
        String advice = " (does it run already, or another cluster? 'kv init --base-port' makes one with other ports)";
        return CliException.mistake(e.getMessage() + advice, e);
    }

    @Override
    protected void onStarted(Replica replica, ReplicatedService code) throws InterruptedException {
        KeyValueStore service = (KeyValueStore) code;
        if (!service.isMigrated() && awaitState(replica) && !service.isMigrated()) {
            spec.commandLine()
                    .getErr()
                    .println(
                            "this store keeps its entries in the heap; once all replicas run this release, move them to disk: "
                                    + KvProgram.COMMAND + " migrate " + Text.quote(choice.path()));
        }
    }

    @Override
    protected void onShutdown() {
        // The exit code of a signal would say that something went wrong.
        Runtime.getRuntime().halt(0);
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
}

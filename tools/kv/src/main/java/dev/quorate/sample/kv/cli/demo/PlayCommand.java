package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.BftClient;
import dev.quorate.core.ReplicaId;
import dev.quorate.monitor.Dashboard;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.HttpAddress;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.operator.cli.ProtocolOption;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wiring;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv play}: a cluster whose replicas people can kill with a click. */
@Command(
        name = "play",
        description = {
            "Kill, pause and isolate replicas from a web page, make them lie or corrupt their state, and watch the cluster react.",
            "Runs a cluster of processes on this machine, and a client that"
                    + " writes continuously, until Ctrl-C. Leaves nothing behind."
        })
public final class PlayCommand implements Callable<Integer> {
    private static final long PAUSE_MILLIS = 10;
    private static final int KEYS = 1000;
    private static final int CALLS_PER_READ = 8;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ProtocolOption protocol;

    @Option(
            names = "--http",
            paramLabel = "PORT",
            defaultValue = "8080",
            converter = HttpAddress.class,
            description = "Where to serve the page (default: ${DEFAULT-VALUE}).")
    private InetSocketAddress address;

    @Override
    public Integer call() throws IOException, InterruptedException {
        int replicas = ProtocolName.smallestCluster(protocol.get());
        try (LocalCluster cluster =
                        LocalCluster.create("kv-play-", protocol.get(), replicas, 2, ReplicaProcess.QUICK_START);
                Wiring wiring = new Wiring(cluster.folder());
                BftClient watcher = BftClient.connect(
                        cluster.config(), cluster.folder().files().clientIdentity(cluster.config(), 1))) {
            cluster.explainUsig(spec.commandLine().getOut());
            play(cluster, new Faults(cluster, wiring), watcher);
        } catch (BindException e) {
            throw CliException.mistake(e.getMessage(), e);
        }
        return 0;
    }

    private void play(LocalCluster cluster, Faults faults, BftClient watcher) throws IOException, InterruptedException {
        try (Dashboard dashboard = Dashboard.start(address, watcher, faults.actions(), faults::conditions)) {
            Progress progress = new Progress(spec);
            progress.say("starting " + cluster.config().n() + " replicas");
            cluster.setProgram(TamperedReplica.class.getName(), Balance.REPLICA_OPTIONS);
            cluster.config().replicas().forEach(replica -> faults.start(replica.id()));
            cluster.awaitReady(watcher);
            try (KvClient kv = cluster.folder().connect(cluster.config(), 0);
                    KvClient auditor = cluster.folder().connect(cluster.config(), 0)) {
                new Balance(kv).open().join();
                faults.enable();
                progress.end();
                spec.commandLine()
                        .getOut()
                        .println("Open " + HttpAddress.url(dashboard.address()) + " and press the buttons");
                call(kv, new Balance(auditor), faults.tampering(), dashboard::report);
            }
        }
    }

    /**
     * Makes one call after the other, whatever becomes of it, and questions the replica that was tampered with. Each has a connection of
     * its own, and neither waits for the other.
     */
    private static void call(KvClient kv, Balance audited, Tampering tampering, Consumer<String> log)
            throws InterruptedException {
        CompletableFuture<?> call = CompletableFuture.completedFuture(null);
        CompletableFuture<?> questions = call;
        for (long calls = 0; ; Thread.sleep(PAUSE_MILLIS)) {
            if (call.isDone()) {
                call = ++calls % CALLS_PER_READ == 0
                        ? new Balance(kv).accepted()
                        : kv.put(Balance.text("key-" + calls % KEYS), Balance.text("value-" + calls));
            }
            Optional<ReplicaId> suspect = tampering.replica();
            if (questions.isDone() && suspect.isPresent()) {
                ReplicaId id = suspect.get();
                questions = audited.accordingTo(id)
                        .thenAccept(answer -> tampering.onAnswer(id, answer, log))
                        .thenCompose(_ -> audited.ordersUndoneBy(id))
                        .thenAccept(undone -> undone.ifPresent(orders -> tampering.onUndone(id, orders, log)));
            }
        }
    }
}

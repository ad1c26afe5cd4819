package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.BftClient;
import dev.quorate.crypto.Bytes;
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
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv play}: a cluster whose replicas people can kill with a click. */
@Command(
        name = "play",
        description = {
            "Kill, pause, isolate and restart replicas from a web page, and watch the cluster react.",
            "Runs a cluster of processes on this machine, and a client that"
                    + " writes continuously, until Ctrl-C. Leaves nothing behind."
        })
public final class PlayCommand implements Callable<Integer> {
    private static final long PAUSE_MILLIS = 10;
    private static final int KEYS = 1000;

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
            cluster.config().replicas().forEach(replica -> faults.start(replica.id()));
            cluster.awaitReady(watcher);
            faults.enable();
            progress.end();
            spec.commandLine()
                    .getOut()
                    .println("Open " + HttpAddress.url(dashboard.address()) + " and press the buttons");
            write(cluster);
        }
    }

    /** One write after the other, whatever becomes of it. */
    private static void write(LocalCluster cluster) throws IOException, InterruptedException {
        try (KvClient kv =
                KvClient.connect(cluster.config(), cluster.folder().files().clientIdentity(cluster.config(), 0))) {
            for (long i = 0; ; i++) {
                try {
                    kv.put(text("key-" + i % KEYS), text("value-" + i)).join();
                } catch (CompletionException e) {
                    // Too many replicas are down: that is what this is for.
                }
                Thread.sleep(PAUSE_MILLIS);
            }
        }
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }
}

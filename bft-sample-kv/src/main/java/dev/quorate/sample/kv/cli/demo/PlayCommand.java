package dev.quorate.sample.kv.cli.demo;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;
import dev.quorate.monitor.Dashboard;
import dev.quorate.monitor.Dashboard.Action;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.HttpAddress;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.local.Wiring;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code kv play}: a cluster whose replicas people can kill with a click. */
@Command(
        name = "play",
        description = {
            "Kill, pause, isolate and restart replicas on a web page, and see what the cluster makes of it.",
            "Runs a cluster of processes on this machine, and a client that writes all the time, until Ctrl-C. Leaves "
                    + "nothing behind."
        })
public final class PlayCommand implements Callable<Integer> {
    private static final long PAUSE_MILLIS = 10;
    private static final int KEYS = 1000;

    @Spec
    private CommandSpec spec;

    @Option(
            names = "--protocol",
            paramLabel = "NAME",
            defaultValue = "pbft",
            converter = ProtocolName.class,
            description = ProtocolName.DESCRIPTION)
    private Protocol protocol;

    @Option(
            names = "--http",
            paramLabel = "PORT",
            defaultValue = "8080",
            converter = HttpAddress.class,
            description = "Where to serve the page (default: ${DEFAULT-VALUE}).")
    private InetSocketAddress address;

    @Override
    public Integer call() throws IOException, InterruptedException {
        int replicas = ProtocolName.smallestCluster(protocol);
        try (LocalCluster cluster = LocalCluster.create("kv-play-", protocol, replicas, 2, ReplicaProcess.QUICK_START);
                Wiring wiring = new Wiring(cluster.folder());
                BftClient watcher =
                        BftClient.connect(cluster.config(), cluster.folder().clientIdentity(cluster.config(), 1));
                Dashboard dashboard = Dashboard.start(address, watcher, actions(cluster, wiring))) {
            for (ReplicaInfo replica : cluster.config().replicas()) {
                start(cluster, wiring, replica.id());
            }
            spec.commandLine()
                    .getOut()
                    .println("Open http://127.0.0.1:" + dashboard.address().getPort() + "/ and press the buttons");
            write(cluster);
        } catch (BindException e) {
            throw CliException.mistake("cannot listen at " + address + ": " + e.getMessage(), e);
        }
        return 0;
    }

    private static List<Action> actions(LocalCluster cluster, Wiring wiring) {
        return List.of(
                new Action("kill", id -> cluster.replica(id).kill()),
                new Action("pause", id -> pause(cluster, id, true)),
                new Action("resume", id -> pause(cluster, id, false)),
                new Action("isolate", id -> wiring.isolate(id, true)),
                new Action("reconnect", id -> wiring.isolate(id, false)),
                new Action("start", id -> start(cluster, wiring, id)));
    }

    private static void pause(LocalCluster cluster, ReplicaId id, boolean isPaused) {
        try {
            cluster.replica(id).pause(isPaused);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void start(LocalCluster cluster, Wiring wiring, ReplicaId id) {
        ReplicaProcess before = cluster.replica(id);
        if (before != null && before.isAlive()) {
            throw new IllegalStateException(id + " runs already");
        }
        try {
            cluster.start(id, wiring.folder(id.value()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** One write after the other, whatever becomes of it. */
    private static void write(LocalCluster cluster) throws IOException, InterruptedException {
        try (KvClient kv = KvClient.connect(cluster.config(), cluster.folder().clientIdentity(cluster.config(), 0))) {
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

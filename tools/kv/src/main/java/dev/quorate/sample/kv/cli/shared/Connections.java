package dev.quorate.sample.kv.cli.shared;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.InvocationException;
import dev.quorate.core.Limit;
import dev.quorate.core.client.Failures;
import dev.quorate.crypto.Bytes;
import dev.quorate.operator.cli.CliException;
import dev.quorate.operator.cli.Progress;
import dev.quorate.operator.cli.Seconds;
import dev.quorate.sample.kv.KvClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Connects clients with the timeout that the user chose, and explains why they got no result. */
public final class Connections {
    private static final int AT_ONCE = 16;

    private Connections() {}

    /** Throws if the cluster has too few clients. */
    public static void requireClients(KvFolder folder, ClusterConfig config, int clients) {
        if (config.clients().size() < clients) {
            throw CliException.mistake(folder.path() + " has keys for "
                    + config.clients().size() + " clients, not for " + clients + "; to create a cluster with enough: "
                    + KvProgram.COMMAND + " init OTHER-DIR --clients " + clients);
        }
    }

    /**
     * Connects clients 0, 1, and so on, each with its own key, and has each ask for something. A load does this
     * before it measures, because handshakes cost far more than requests.
     *
     * @param timeout how long each goes on trying, now and later
     * @param connected where they are added at once, so that the caller can close them whatever happens
     */
    public static void open(
            int clients,
            KvFolder folder,
            ClusterConfig config,
            Duration timeout,
            List<KvClient> connected,
            Progress progress)
            throws IOException, InterruptedException {
        ClusterConfig patient = withTimeout(config, timeout);
        while (connected.size() < clients) {
            // The first one by itself: it tells whether there is a quorum at all.
            int some = connected.isEmpty() ? 1 : Math.min(AT_ONCE, clients - connected.size());
            List<CompletableFuture<Void>> first = new ArrayList<>();
            for (int i = 0; i < some; i++) {
                KvClient client = folder.connect(patient, connected.size());
                connected.add(client);
                first.add(client.noop(Bytes.EMPTY, 0));
            }
            for (CompletableFuture<Void> result : first) {
                requireResult(result, timeout);
            }
            progress.say(connected.size() + " of " + clients + " clients are connected");
        }
    }

    /** If replicas refuse the client or disagree, the failure says so. */
    public static String noResult(Duration timeout, InvocationException failure) {
        return "no result within " + Seconds.show(timeout) + ": "
                + (Failures.isExplained(failure) ? failure.getMessage() : "too few replicas answer")
                + (failure.getCause() instanceof ConfigException refusals ? " (" + refusals.getMessage() + ")" : "");
    }

    /** The configuration for a client that goes on trying for that long. */
    public static ClusterConfig withTimeout(ClusterConfig config, Duration timeout) {
        Limit limit = Limit.CLIENT_TIMEOUT;
        int millis = Math.clamp(timeout.toMillis(), limit.min(), limit.max());
        return config.withLimits(config.limits().with(limit, millis));
    }

    private static void requireResult(CompletableFuture<Void> result, Duration timeout) throws InterruptedException {
        try {
            KvClient.await(result, timeout);
        } catch (InvocationException e) {
            throw CliException.failure(noResult(timeout, e), e);
        }
    }
}

package dev.quorate.core;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Reconfigures a running cluster: its replicas, clients, keys, limits and administrators. Clients keep working meanwhile.
 *
 * <pre>{@code
 * try (ClusterAdmin admin = ClusterAdmin.connect(cluster, client, administrators)) {
 *     ClusterChange change = ClusterChange.of(admin.cluster()).addReplica("10.0.0.5", 7000, key);
 *     ClusterConfig next = admin.change(change).get();
 *     DurableWrite.FOLDER_FILE.replace(Path.of("cluster.yaml"), next.toYaml());
 * }
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class ClusterAdmin implements AutoCloseable {
    private final BftClient client;
    private final List<Identity> administrators;

    private ClusterAdmin(BftClient client, List<Identity> administrators) {
        this.client = client;
        this.administrators = List.copyOf(administrators);
    }

    /**
     * Connects as a client.
     *
     * @param client the key of any client, used only to submit reconfigurations. Reconnect after rotating this key
     * @param administrators the signing keys, at least {@link SignedChange#needed} of them. In a cluster without administrators
     *     these are replica keys
     * @throws ConfigException if the client's key is not one of the cluster's clients
     */
    public static ClusterAdmin connect(ClusterConfig cluster, Identity client, List<Identity> administrators) {
        return new ClusterAdmin(BftClient.connect(cluster, client), administrators);
    }

    /** Returns the latest configuration known to this client. Base the next reconfiguration on it, or write it to a file. */
    public ClusterConfig cluster() {
        return client.cluster();
    }

    /**
     * Signs and submits a reconfiguration. The future completes with the new configuration once it is in effect. Unlike the
     * commands, this accepts a configuration that tolerates no fault, and logs a warning.
     *
     * <p>On failure, it completes with an {@link InvocationException}. {@link InvocationException.Reason#REFUSED} means that the
     * replicas refused the reconfiguration, and the message says why. After {@link InvocationException.Reason#TIMEOUT}, it may
     * still take effect.
     *
     * @throws IllegalArgumentException if the resulting configuration is invalid; the message says why
     * @throws ConfigException if one of the keys is not an administrator's
     */
    public CompletableFuture<ClusterConfig> change(ClusterChange change) {
        return change(SignedChange.of(change.inForce(), change.next(), administrators));
    }

    /** Submits a reconfiguration that was signed elsewhere. */
    public CompletableFuture<ClusterConfig> change(SignedChange change) {
        if (losesTolerance(change)) {
            LoggerFactory.getLogger(ClusterAdmin.class)
                    .warn(
                            "The next epoch tolerates no fault (f = 0), so one replica's key can forge its results and receipts."
                                    + " Add a successor before removing a replica");
        }
        return client.change(change);
    }

    private boolean losesTolerance(SignedChange change) {
        try {
            return cluster().f() > 0 && change.next(cluster()).f() == 0;
        } catch (IllegalArgumentException | ConfigException e) {
            return false; // The future reports why the change is refused.
        }
    }

    @Override
    public void close() {
        client.close();
    }
}

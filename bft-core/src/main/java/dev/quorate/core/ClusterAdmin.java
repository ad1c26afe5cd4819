package dev.quorate.core;

import java.util.List;
import java.util.concurrent.CompletableFuture;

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
    private volatile boolean noFaultToleranceAllowed;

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
     * Signs and submits a reconfiguration. The future completes with the new configuration once it is in effect.
     *
     * <p>On failure, it completes with an {@link InvocationException}. {@link InvocationException.Reason#REFUSED} means that the
     * replicas refused the reconfiguration, and the message says why. After {@link InvocationException.Reason#TIMEOUT}, it may
     * still take effect.
     *
     * @throws IllegalArgumentException if the resulting configuration is invalid, or
     *     {@linkplain #allowNoFaultTolerance tolerates no fault} any more; the message says why
     * @throws ConfigException if one of the keys is not an administrator's
     */
    public CompletableFuture<ClusterConfig> change(ClusterChange change) {
        return change(SignedChange.of(change.inForce(), change.next(), administrators));
    }

    /** Submits a reconfiguration that was signed elsewhere. */
    public CompletableFuture<ClusterConfig> change(SignedChange change) {
        return client.change(change, noFaultToleranceAllowed);
    }

    /**
     * Accepts reconfigurations that leave too few replicas to tolerate a fault. One replica's key can then forge results and receipts.
     *
     * @since 2.0
     */
    public ClusterAdmin allowNoFaultTolerance() {
        noFaultToleranceAllowed = true;
        return this;
    }

    @Override
    public void close() {
        client.close();
    }
}

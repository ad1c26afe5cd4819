package dev.quorate.core;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Changes a running cluster: its replicas, clients, keys, limits and administrators. Clients keep working meanwhile.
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
     * @param client the key of any client of the cluster: it only submits the changes. After a change that replaces
     *     this key, connect anew
     * @param administrators the keys that sign them: as many as {@link SignedChange#needed} says. In a cluster without
     *     administrators these are keys of replicas
     * @throws ConfigException if the client's key is not one of the cluster's clients
     */
    public static ClusterAdmin connect(ClusterConfig cluster, Identity client, List<Identity> administrators) {
        return new ClusterAdmin(BftClient.connect(cluster, client), administrators);
    }

    /** The configuration in force, as far as this client knows. Base the next change on it, or write it to a file. */
    public ClusterConfig cluster() {
        return client.cluster();
    }

    /**
     * Changes the cluster. Completes with the new configuration once it is in force.
     *
     * <p>It completes exceptionally with an {@link InvocationException}: with
     * {@link InvocationException.Reason#REFUSED} if the replicas refuse the change, and the message says why; with
     * {@link InvocationException.Reason#TIMEOUT} if it is not in force in time, though it may still take effect later.
     *
     * @throws IllegalArgumentException if the resulting configuration is invalid; the message says why
     * @throws ConfigException if one of the keys is not an administrator's
     */
    public CompletableFuture<ClusterConfig> change(ClusterChange change) {
        return client.change(SignedChange.of(change.inForce(), change.next(), administrators));
    }

    /** Changes the cluster by a change that was signed elsewhere. */
    public CompletableFuture<ClusterConfig> change(SignedChange change) {
        return client.change(change);
    }

    @Override
    public void close() {
        client.close();
    }
}

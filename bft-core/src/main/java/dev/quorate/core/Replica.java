package dev.quorate.core;

import dev.quorate.core.backup.EarlierCalls;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.RuntimeProvider;
import dev.quorate.core.storage.StoreProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;

/**
 * A running replica of one cluster. Thread-safe.
 *
 * <p>It takes part from the moment that {@link Builder#start()} returns, whether or not its peers can be reached yet.
 * It keeps its process alive until it is closed or has stopped, unless the process is terminated explicitly.
 */
public interface Replica extends AutoCloseable {
    /** This replica's id. It may change when the cluster's configuration changes. */
    ReplicaId id();

    /** The configuration in force, as far as this replica knows. */
    default ClusterConfig cluster() {
        throw new UnsupportedOperationException("this runtime does not expose the configuration");
    }

    /** Whether the replica has stopped because it is no longer a member of the cluster. */
    default boolean isRemoved() {
        return false;
    }

    /**
     * The current status, or the last known one if the replica does not answer within a second, as after it has
     * stopped.
     */
    ReplicaStatus status();

    /**
     * The status without waiting for the replica, for probes and metrics. Its positions are at most about a second old, unless its
     * {@linkplain ReplicaStatus#health health} says that the replica is blocked or has stopped.
     */
    default ReplicaStatus recentStatus() {
        return status();
    }

    /**
     * Whether it still runs. A replica stops by itself if it finds that its own state is wrong, or if it can no longer
     * store its binding records; the log says why.
     */
    boolean isRunning();

    /**
     * Stops the replica. It first waits up to 10 seconds for a checkpoint, if a quorum is connected and the calling
     * thread is not interrupted, so that its next start
     * has nothing to replay. Then it waits up to 30 seconds for its threads. If the service or the listener has not returned by
     * then, this method logs a warning and returns; a thread that still uses the store or the USIG keeps them locked
     * until the process ends. Further calls do nothing.
     */
    @Override
    void close();

    static Builder builder() {
        return new Builder();
    }

    /** Collects what a replica needs. Not thread-safe. */
    final class Builder {
        private ClusterConfig cluster;
        private Identity identity;
        private ReplicatedService service;
        private ReplicaObserver observer = ReplicaObserver.NONE;
        private Optional<ReplicaListener> listener = Optional.empty();
        private Optional<Path> usig = Optional.empty();
        private Optional<StoreProvider> storage = Optional.empty();
        private boolean bootstrap;
        private boolean acceptChangedResults;
        private ReplicaFiles files = ReplicaFiles.NONE;

        private Builder() {}

        /** The cluster to be part of. Required. */
        public Builder cluster(ClusterConfig cluster) {
            this.cluster = Objects.requireNonNull(cluster);
            return this;
        }

        /** The key of one of the cluster's replicas, which determines this replica's id. Required. */
        public Builder identity(Identity identity) {
            this.identity = Objects.requireNonNull(identity);
            return this;
        }

        /** The service to replicate, in its initial state; from now on only the replica may touch it. Required. */
        public Builder service(ReplicatedService service) {
            this.service = Objects.requireNonNull(service);
            return this;
        }

        /**
         * The directory of this replica's own USIG, its trusted counter. Required for MinBFT, and unused until the
         * cluster runs that protocol. The replica opens it with the provider and the settings of the cluster's
         * configuration, and is the only one that may use it while it
         * runs.
         */
        public Builder usig(Path directory) {
            this.usig = Optional.of(directory);
            return this;
        }

        /**
         * Where this replica records what it sent, so that it can resume after a restart:
         * {@code FileStore.in(directory)} as a rule. Nobody else may use that store while it runs.
         *
         * <p>Default: it keeps nothing, and every start counts as the first one. That is for tests: a replica that has
         * forgotten what it sent may contradict itself, so each restarted replica counts among the <i>f</i> faulty
         * ones, and if all are stopped, everything is lost.
         */
        public Builder storage(StoreProvider store) {
            this.storage = Optional.of(store);
            return this;
        }

        /**
         * Whether an empty store means that this replica never ran before, so that it may take part at once. Only the
         * operator knows that: a store is empty after a disk was lost, too, and then the replica has forgotten what it
         * sent and must not be taken for a new one. So set this at the first start of a cluster and never again.
         * Ignored if the store is not empty. Default: false.
         */
        public Builder bootstrap(boolean firstStart) {
            this.bootstrap = firstStart;
            return this;
        }

        /**
         * Whether this start forgets which results the replica gave before. Otherwise a replica stops if replaying its log gives
         * other ones. Clients may have been told those, so set this for one start only, when you have decided which version of
         * the service is right. Default: false.
         */
        public Builder acceptChangedResults(boolean accept) {
            this.acceptChangedResults = accept;
            return this;
        }

        /**
         * The files that this replica starts from, kept up to date for its next start. Default:
         * {@link ReplicaFiles#NONE}.
         */
        public Builder files(ReplicaFiles startedFrom) {
            this.files = Objects.requireNonNull(startedFrom);
            return this;
        }

        /** Sets a listener for the replica's events, which is called on its own thread. Default: none. */
        public Builder listener(ReplicaListener listener) {
            this.listener = Optional.of(listener);
            return this;
        }

        /** Sets an observer of every step that the replica takes. Default: none. */
        public Builder observer(ReplicaObserver observer) {
            this.observer = Objects.requireNonNull(observer);
            return this;
        }

        /**
         * Starts the replica.
         *
         * @throws ConfigException if the key is not one of the cluster's replicas, or something required is missing, or
         *     the USIG is not the one that the configuration has for this replica, or no runtime is on the class path
         *     ({@code bft-transport})
         * @throws dev.quorate.core.storage.StoreException if the store cannot be opened, or does not belong to this
         *     replica; the message says what to do
         * @throws dev.quorate.usig.UsigStateException if the USIG cannot be opened; the message says what to do
         * @throws IOException if it cannot listen at its address
         */
        public Replica start() throws IOException {
            if (cluster == null || identity == null || service == null) {
                throw new ConfigException("a replica needs a cluster, an identity and a service");
            }
            if (cluster.protocol() == Protocol.MINBFT && usig.isEmpty()) {
                throw new ConfigException("minbft needs a USIG: set this replica's USIG directory with"
                        + " Replica.builder().usig(directory)");
            }
            return RuntimeProvider.find()
                    .start(new ReplicaSetup(
                            cluster,
                            identity,
                            service,
                            observer,
                            listener,
                            usig,
                            acceptChangedResults ? storage : storage.map(this::guarded),
                            bootstrap,
                            files,
                            acceptChangedResults));
        }

        private StoreProvider guarded(StoreProvider stores) {
            return EarlierCalls.guard(stores, cluster, service, usig.orElse(Path.of("usig")));
        }
    }
}

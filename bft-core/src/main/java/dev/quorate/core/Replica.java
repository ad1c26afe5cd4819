package dev.quorate.core;

import dev.quorate.core.backup.legacy.EarlierCalls;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.RuntimeProvider;
import dev.quorate.core.storage.StoreProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * A running replica of one cluster. Thread-safe.
 *
 * <p>It participates as soon as {@link Builder#start()} returns, whether or not its peers can be reached yet. It keeps its
 * process alive until it is closed or has stopped, unless the process is terminated explicitly.
 */
public interface Replica extends AutoCloseable {
    /** Returns this replica's id, which may change in a reconfiguration. */
    ReplicaId id();

    /** Returns the latest configuration known to this replica. */
    default ClusterConfig cluster() {
        throw new UnsupportedOperationException("this runtime does not expose the configuration");
    }

    /** Returns whether the replica has stopped because it is no longer a member of the cluster. */
    default boolean isRemoved() {
        return false;
    }

    /**
     * Returns the current status, or the last known one if the replica does not answer within a second, for example because it
     * has stopped.
     */
    ReplicaStatus status();

    /**
     * Returns the status without waiting for the replica, for probes and metrics. Its positions are at most about a second old,
     * unless its {@linkplain ReplicaStatus#health health} says that the replica is blocked or has stopped.
     */
    default ReplicaStatus recentStatus() {
        return status();
    }

    /**
     * Returns whether the replica is still running. A replica stops itself, and logs why, if it finds its state to be wrong or
     * can no longer persist its votes.
     */
    boolean isRunning();

    /**
     * Shuts the replica down gracefully. Further calls do nothing.
     *
     * <p>It first waits for a checkpoint, so that its next start has nothing to replay. That takes up to 10 seconds, or 70 with a slow
     * USIG, and is skipped if no quorum is connected, its external key cannot sign, or the calling thread is interrupted.
     *
     * <p>Then it waits up to 30 seconds for its threads. If one is still running, this method logs a warning and returns. A thread that
     * is stuck in a disk or USIG call keeps the store locked until that call ends.
     */
    @Override
    void close();

    static Builder builder() {
        return new Builder();
    }

    /** Configures and starts a replica. Not thread-safe. */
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
        private Set<ClientId> localReaders = Set.of();

        private Builder() {}

        /** Sets the cluster's configuration. Required. */
        public Builder cluster(ClusterConfig cluster) {
            this.cluster = Objects.requireNonNull(cluster);
            return this;
        }

        /** Sets the replica's private key, which determines its id. Required. */
        public Builder identity(Identity identity) {
            this.identity = Objects.requireNonNull(identity);
            return this;
        }

        /**
         * Sets the service to replicate, which must be in its initial state. From now on, only the replica may access it.
         * Required.
         */
        public Builder service(ReplicatedService service) {
            this.service = Objects.requireNonNull(service);
            return this;
        }

        /**
         * Sets the directory of this replica's USIG. Required for MinBFT, and unused until the cluster runs that protocol. The
         * replica opens the USIG with the configured provider and settings, and needs exclusive access while it runs.
         */
        public Builder usig(Path directory) {
            this.usig = Optional.of(directory);
            return this;
        }

        /**
         * Sets the store that lets this replica resume after a restart, usually {@code FileStore.in(directory)}. The replica
         * needs exclusive access while it runs. Required. A test that needs no data after a restart can choose
         * {@code FileStore.in(directory, Durability.MEMORY)}. A new cluster also needs {@link #bootstrap}.
         */
        public Builder storage(StoreProvider store) {
            this.storage = Optional.of(store);
            return this;
        }

        /**
         * Sets whether an empty store means that this replica has never run, so that it may vote at once. Only the operator can
         * know this, because a store is also empty after a disk loss, when the replica has forgotten its votes and must rejoin.
         * Set this for a cluster's first start and never again. Ignored if the store is not empty. Default: false.
         */
        public Builder bootstrap(boolean firstStart) {
            this.bootstrap = firstStart;
            return this;
        }

        /**
         * Sets whether this start discards the record of earlier results. Normally a replica stops if replaying its log produces
         * different results. Clients may have received the original ones, so set this for one start only, after deciding which
         * version of the service is right. Default: false.
         */
        public Builder acceptChangedResults(boolean accept) {
            this.acceptChangedResults = accept;
            return this;
        }

        /**
         * Sets the files that this replica starts from and keeps up to date for its next start. Default:
         * {@link ReplicaFiles#NONE}.
         */
        public Builder files(ReplicaFiles startedFrom) {
            this.files = Objects.requireNonNull(startedFrom);
            return this;
        }

        /**
         * Sets the clients that may {@linkplain BftClient#readingFrom read from this replica alone}. Their calls of {@link
         * ReplicatedService#read} can slow or stop this replica, so list only your own. Default: none.
         *
         * @since 1.0
         */
        public Builder localReaders(Set<ClientId> clients) {
            this.localReaders = Set.copyOf(clients);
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
            if (storage.isEmpty()) {
                throw new ConfigException("a replica needs a store: call storage(FileStore.in(directory)), and at a"
                        + " cluster's first start also bootstrap(true). In a test, FileStore.in(directory,"
                        + " Durability.MEMORY) keeps nothing");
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
                            acceptChangedResults,
                            localReaders));
        }

        private StoreProvider guarded(StoreProvider stores) {
            return EarlierCalls.guard(stores, cluster, service, usig.orElse(Path.of("usig")));
        }
    }
}

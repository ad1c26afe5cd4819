package dev.quorate.core.runtime;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.check.ServiceCheck;
import dev.quorate.core.storage.StoreProvider;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The settings that a runtime needs to start a replica. No component is null.
 *
 * @param identity the key of one of the cluster's replicas, which determines this replica's id
 * @param service the service, in its initial state
 * @param observer sees everything the replica does
 * @param listener receives the important events
 * @param usig the directory of the replica's own USIG; required as soon as the protocol is MinBFT
 * @param storage where the replica keeps its binding records across restarts; if empty, it keeps nothing, and every
 *     start counts as the first
 * @param bootstrap whether an empty store means that the replica has never run before
 * @param files the files from which the replica is started
 * @param acceptChangedResults whether a replay may produce results that differ from the stored ones
 * @param localReaders the clients that may read from this replica alone
 */
public record ReplicaSetup(
        ClusterConfig cluster,
        Identity identity,
        ReplicatedService service,
        ReplicaObserver observer,
        Optional<ReplicaListener> listener,
        Optional<Path> usig,
        Optional<StoreProvider> storage,
        boolean bootstrap,
        ReplicaFiles files,
        boolean acceptChangedResults,
        Set<ClientId> localReaders) {
    public ReplicaSetup {
        Objects.requireNonNull(cluster);
        Objects.requireNonNull(identity);
        Objects.requireNonNull(service);
        Objects.requireNonNull(observer);
        Objects.requireNonNull(listener);
        Objects.requireNonNull(usig);
        Objects.requireNonNull(storage);
        Objects.requireNonNull(files);
        ServiceCheck.require(service);
        localReaders = Set.copyOf(localReaders);
    }
}

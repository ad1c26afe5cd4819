package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.legacy.DraftFiles;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.usig.UsigProvider;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The dependencies of a {@link ReplicaLifecycle}, other than its store. Simulations and tests replace some of them. */
public interface Platform {
    /** The platform that uses providers from the class path, and the real protocols, files and logger. */
    Platform PRODUCTION = new Platform() {};

    /** Returns the provider of that name. Throws {@link IllegalArgumentException} if there is none. */
    default UsigProvider usigProvider(String name) {
        return UsigProvider.named(name);
    }

    /** Creates a replica's state machines for one epoch. */
    default ReplicaCore core(
            ClusterConfig config, Identity identity, ReplicatedService service, Optional<ReplicaUsig> usig) {
        return ReplicaCore.create(config, identity, service, usig);
    }

    /**
     * Returns the protocol for a replica that has carried out a decision, which replaces the one from {@link #core}.
     */
    default ReplicaProtocol afterDecision(ReplicaProtocol vouching) {
        return vouching;
    }

    /** Opens the store for a service's map, on the engine that the replica's store has opened. */
    default MapStore mapStore(StateEngine engine) throws StoreException {
        return MapStore.open(engine, MapStore.Memory.ofHeap());
    }

    /** Returns the draft files that an earlier release may have left in a USIG's directory. */
    default DraftFiles draftFiles(Path usigDirectory) {
        return DraftFiles.in(usigDirectory);
    }

    /** Returns the lifecycle's logger. */
    default Logger log() {
        return LoggerFactory.getLogger(ReplicaLifecycle.class);
    }
}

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

/** What a {@link ReplicaLifecycle} finds around it, besides its store. Simulations and tests replace parts of it. */
public interface Platform {
    /** Providers from the class path, the real protocols, files and a log. */
    Platform PRODUCTION = new Platform() {};

    /** The provider of that name. Throws {@link IllegalArgumentException} if there is none. */
    default UsigProvider usigProvider(String name) {
        return UsigProvider.named(name);
    }

    /** The state machines of a replica for one epoch. */
    default ReplicaCore core(
            ClusterConfig config, Identity identity, ReplicatedService service, Optional<ReplicaUsig> usig) {
        return ReplicaCore.create(config, identity, service, usig);
    }

    /** The protocol of a replica that has carried out a decision. It takes the place of the one from {@link #core}. */
    default ReplicaProtocol afterDecision(ReplicaProtocol vouching) {
        return vouching;
    }

    /** The store of a service's map, on the engine that the replica's store has opened. */
    default MapStore mapStore(StateEngine engine) throws StoreException {
        return MapStore.open(engine, MapStore.Memory.ofHeap());
    }

    /** What an earlier release may have left beside a USIG. */
    default DraftFiles draftFiles(Path usigDirectory) {
        return DraftFiles.in(usigDirectory);
    }

    /** Where the lifecycle reports what it finds and does. */
    default Logger log() {
        return LoggerFactory.getLogger(ReplicaLifecycle.class);
    }
}

package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.legacy.DraftFiles;
import dev.quorate.core.map.MapStore;
import dev.quorate.core.runtime.Platform;
import dev.quorate.core.runtime.ReplicaCore;
import dev.quorate.core.runtime.ReplicaObserver;
import dev.quorate.core.runtime.ReplicaSetup;
import dev.quorate.core.runtime.ReplicaUsig;
import dev.quorate.core.smr.ReplicaProtocol;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.wire.UiVerifier;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.usig.UsigProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.helpers.NOPLogger;

/** What production's lifecycle finds on one simulated machine: simulated counters and keys, and neither files nor a log. */
record SimPlatform(World world, SimReplica replica) implements Platform, ReplicaFiles {
    /** What the replica is started with. */
    ReplicaSetup setup(ClusterConfig given, StoreProvider store, boolean bootstrap) {
        return new ReplicaSetup(
                given,
                firstKey(),
                replica.health().newService(),
                ReplicaObserver.NONE,
                Optional.empty(),
                Optional.of(Path.of("usig-" + replica.id().value())),
                Optional.of(store),
                bootstrap,
                this,
                replica.health().takeAcceptance(),
                given.clients().stream().map(ClusterConfig.ClientInfo::id).collect(Collectors.toSet()));
    }

    private Identity firstKey() {
        return world.members().replicas().get(replica.id().value());
    }

    @Override
    public List<Identity> nextIdentities() {
        return world.cores().laterKeys(firstKey());
    }

    @Override
    public UsigProvider usigProvider(String name) {
        return world.usigs()
                .providerAt(
                        replica.id(),
                        message -> replica.show(new Observation.Counted(world.now(), replica.id(), message)));
    }

    @Override
    public ReplicaCore core(
            ClusterConfig config, Identity identity, ReplicatedService service, Optional<ReplicaUsig> usig) {
        ReplicaCore core = world.cores()
                .replica(config, identity, service, usig.orElse(new ReplicaUsig(Optional.empty(), UiVerifier.NONE)));
        return new ReplicaCore(
                core.id(),
                core.validator(),
                new WatchedProtocol(core.protocol(), replica),
                core.service(),
                core.sealer());
    }

    @Override
    public ReplicaProtocol afterDecision(ReplicaProtocol vouching) {
        return new WatchedProtocol(vouching, replica);
    }

    @Override
    public MapStore mapStore(StateEngine engine) throws StoreException {
        return replica.map().open(engine);
    }

    @Override
    public DraftFiles draftFiles(Path usigDirectory) {
        return DraftFiles.NONE;
    }

    @Override
    public Logger log() {
        return NOPLogger.NOP_LOGGER;
    }
}

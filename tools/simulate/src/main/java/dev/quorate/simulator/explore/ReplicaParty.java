package dev.quorate.simulator.explore;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.node.Outbox;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.usig.UsigDurability;
import java.time.Duration;
import java.util.Optional;

/** A correct replica, with production's lifecycle and store on a simulated disk. */
final class ReplicaParty extends Party {
    /** Ends the replica between two effects. */
    private static final class Crashed extends RuntimeException {
        private static final long serialVersionUID = 1;

        Crashed() {
            super(null, null, false, false);
        }
    }

    private final SimReplica replica;
    private ClusterConfig config;
    private boolean isKilled;
    private long sends;
    private long crashAtSend = Long.MAX_VALUE;

    ReplicaParty(World world, ReplicaId id) {
        super(world, new Peer.OfReplica(id));
        world.usigs().set(id, id.value() % 2 == 0 ? UsigDurability.DURABLE : UsigDurability.LOG);
        config = world.members().config();
        replica = new SimReplica(world, id, 0, any -> Outbox.direct(world.network(), peer), true);
        replica.setWallClockOffset(Duration.ZERO);
        world.network().attach(peer, replica);
    }

    void start() {
        replica.start();
    }

    @Override
    void apply(Input input) {
        try {
            super.apply(input);
        } catch (Crashed e) {
            crash();
        }
    }

    @Override
    void take(Input input) {
        switch (input) {
            case Input.Deliver deliver -> replica.receive(deliver.letter().packet(), world.now());
            case Input.LosePrimary _ ->
                status().map(status -> new Peer.OfReplica(status.primary()))
                        .filter(primary -> !primary.equals(peer))
                        .ifPresent(primary -> {
                            replica.disconnected(primary);
                            replica.reconnected(primary);
                        });
            case Input.Crash crash -> arm(crash);
            default -> restart(input instanceof Input.Restart);
        }
    }

    private void arm(Input.Crash crash) {
        isKilled = crash.moment() == Input.Crash.Moment.KILLED_BEFORE_SENDING;
        switch (crash.moment()) {
            case KILLED_AT_DISK -> replica.endAtDiskOperation(crash.point(), Ending.KILLED);
            case POWER_LOST_AT_DISK -> replica.endAtDiskOperation(crash.point(), Ending.POWER_LOST);
            case KILLED_BEFORE_SENDING, POWER_LOST_BEFORE_SENDING -> crashAtSend = sends + crash.point();
        }
    }

    private void crash() {
        if (isKilled) {
            replica.crash(Ending.KILLED);
        } else {
            replica.loseAllUnsynced();
        }
    }

    private void restart(boolean withDisk) {
        crashAtSend = Long.MAX_VALUE;
        crash();
        isKilled = false;
        restarts();
        replica.restart(withDisk);
    }

    @Override
    void beforeSending() {
        if (sends++ == crashAtSend) {
            throw new Crashed();
        }
    }

    long sends() {
        return sends;
    }

    long diskOperations() {
        return replica.disk().operations();
    }

    Optional<ProtocolStatus> status() {
        return replica.status();
    }

    @Override
    ClusterConfig config() {
        config = replica.config().orElse(config);
        return config;
    }

    @Override
    long statusPrint() {
        long print = config().epoch().code();
        for (Bytes key : replica.map().keys()) {
            print = Fingerprints.mix(print, Fingerprints.of(key));
        }
        Optional<ProtocolStatus> status = status();
        if (status.isPresent()) {
            print = Fingerprints.mix(print, status.get().view().number());
            print = Fingerprints.mix(print, status.get().stable().value());
            print = Fingerprints.mix(print, status.get().pendingRequests());
        }
        return print;
    }

    @Override
    Optional<String> unfinished() {
        Optional<ProtocolStatus> status = status();
        if (status.isEmpty()) {
            return Optional.of("has stopped");
        }
        return status.get().rejoining().map(end -> "has not rejoined");
    }
}

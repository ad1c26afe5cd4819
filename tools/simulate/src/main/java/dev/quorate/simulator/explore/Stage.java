package dev.quorate.simulator.explore;

import dev.quorate.core.ClientId;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.pbft.AbstentionRange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.journal.Journal;
import dev.quorate.simulator.journal.SimEvent;
import dev.quorate.simulator.network.Packet;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;

/**
 * A simulated cluster in which nothing takes time, and no message arrives unless the search delivers it. It may hold only some
 * of the parties. Not thread-safe.
 */
final class Stage {
    private static final NodeTiming AT_ONCE = new NodeTiming(0, 0, 0, 0);

    final World world;
    private final Cast cast;
    /** Null where a party is left out. */
    private final Party[] parties;

    private int round;
    private Packet lastSent;

    /** @param kept how many of the last events the journal keeps */
    Stage(Cast cast, int kept) {
        this.cast = cast;
        this.world = new World(Cast.SEED, cast.members, AT_ONCE, cast.cores, cast.services, new Journal(kept));
        world.skipSlowStart();
        this.parties = new Party[cast.size()];
        for (int party = 0; party < parties.length; party++) {
            // Stands in for the liar, and for parties that are left out.
            world.network().attach(cast.peer(party), (packet, sentAtNanos) -> {});
        }
        world.network().intercept(this::hold);
        world.observe(this::observe);
        world.journal().listen(event -> {
            if (event instanceof SimEvent.Noticed noticed && noticed.notice() instanceof Notice.Committed batch) {
                of(noticed.replica()).committed.add(batch);
            }
        });
    }

    /** Starts a party. */
    Party add(int party) {
        if (cast.isReplica(party)) {
            ReplicaParty replica = new ReplicaParty(world, new ReplicaId(party));
            parties[party] = replica;
            replica.start();
            replica.apply(new Input.Tick(0));
        } else {
            parties[party] = new ClientParty(world, new ClientId(party - cast.replicas));
        }
        return parties[party];
    }

    Party party(int party) {
        return parties[party];
    }

    /** What is sent from now on belongs to this round. */
    void enter(int index) {
        round = index;
    }

    /** From now on the network delivers what is sent. What was held back stays lost. */
    void heal() {
        world.network().intercept((packet, to) -> false);
    }

    @SuppressWarnings("ReferenceEquality") // One packet goes to all receivers of a broadcast.
    private boolean hold(Packet packet, Peer to) {
        Party sender = parties[cast.party(packet.from())];
        if (packet != lastSent) {
            sender.beforeSending();
            lastSent = packet;
        }
        cast.read(packet, sender.config()).ifPresent(letter -> sender.sends(letter, cast.party(to), round));
        return true;
    }

    private void observe(Observation observation) {
        if (observation instanceof Observation.Kept kept) {
            kept.records().forEach(record -> of(kept.replica()).did(Fingerprints.ofRecord(record)));
            if (!kept.durable() && cast.losesPower) {
                kept.records().forEach(record -> of(kept.replica()).leftUnsynced(Fingerprints.ofRecord(record)));
            }
        } else if (observation instanceof Observation.Synced synced) {
            of(synced.replica()).synced();
        } else if (observation instanceof Observation.Began began) {
            of(began.replica()).synced();
            AbstentionRange.in(began.memory().metadata(), began.config().epoch())
                    .ifPresent(doubt -> of(began.replica()).did(Fingerprints.of(doubt.encode())));
        } else if (observation instanceof Observation.DraftKept kept) {
            of(kept.replica()).did(Fingerprints.of(kept.message()));
        } else if (observation instanceof Observation.StateKept kept) {
            of(kept.replica()).did(kept.sequenceNumber().value());
        } else if (observation instanceof Observation.Executed executed) {
            of(executed.replica())
                    .did(Fingerprints.mix(executed.sequenceNumber().value(), Fingerprints.of(executed.operations())));
        }
    }

    private Party of(ReplicaId machine) {
        return parties[machine.value()];
    }
}

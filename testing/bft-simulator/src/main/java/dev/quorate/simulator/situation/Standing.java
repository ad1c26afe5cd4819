package dev.quorate.simulator.situation;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.Coverage;
import dev.quorate.simulator.observation.Places;
import dev.quorate.simulator.observation.Situation;

/** What one correct replica is in the middle of, as far as its notices and observations show. */
final class Standing {
    private final Coverage coverage;

    final MapSituations map = new MapSituations(this);
    final SparedWork spared = new SparedWork(this);
    final FlowSituations flow = new FlowSituations(this);

    ClusterConfig config;

    /** Null while it is down. */
    ProtocolStatus status;

    /** The last view that it has left for or entered since its start, in this epoch; null if there is none. */
    View view;

    /** For how many views it has left since it last entered one. */
    int viewsLeft;
    /** Whether it has suspected a primary since it last entered a view. */
    boolean hasAskedToLeave;

    boolean transfers;
    boolean diverged;

    /** The replica whose REJOIN it has executed in this epoch; null if there is none. */
    ReplicaId rejoiner;

    Standing(Coverage coverage, ClusterConfig config) {
        this.coverage = coverage;
        this.config = config;
    }

    /** Counts the situation for this replica's protocol, if the condition holds. */
    void reaches(Situation situation, boolean condition) {
        if (condition) {
            coverage.count(situation, config.protocol());
        }
    }

    void reaches(Situation situation) {
        reaches(situation, true);
    }

    /** Whether it is the primary, given that it runs on this machine. */
    boolean leadsOn(ReplicaId machine) {
        return status != null && machineOf(status.primary()).equals(machine);
    }

    /** The machine of the replica with this id. */
    ReplicaId machineOf(ReplicaId id) {
        return ((Peer.OfReplica) new Places(config).of(id)).id();
    }

    /** Its state machine has ended, by a crash or with the epoch. */
    void forget() {
        status = null;
        view = null;
        viewsLeft = 0;
        transfers = false;
        diverged = false;
        rejoiner = null;
    }
}

package dev.quorate.simulator.situation;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.map.MapRoot;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.observation.Situation;

/** Detects the situations of one correct replica's map. */
final class MapSituations {
    private final Standing replica;

    /** Whether its engine has a checkpoint of which its store is not known to have the state. */
    private boolean isBetween;

    private boolean isDamaged;

    /** The map that it has last begun to fetch; null if it has fetched none. */
    private MapRoot target;

    /** How many bytes of nodes have arrived for that map; 0 once it is whole. */
    private long arrivedBytes;

    /** Whether it has stopped since it began with that map. */
    private boolean hasStopped;

    MapSituations(Standing replica) {
        this.replica = replica;
    }

    void onStored() {
        isBetween = true;
    }

    void onKept() {
        isBetween = false;
    }

    void noticed(Notice notice) {
        if (notice instanceof Notice.StateDamaged) {
            isDamaged = true;
        } else if (notice instanceof Notice.StateTransferFinished) {
            replica.reaches(Situation.MAP_REPAIRED, isDamaged);
            isDamaged = false;
        } else if (notice instanceof Notice.Rejected rejected && rejected.reason() == RejectionReason.WRONG_DIGEST) {
            replica.reaches(
                    Situation.WRONG_NODES_REFUSED,
                    rejected.message().message() instanceof StatePart part
                            && !part.nodes().isEmpty());
        }
    }

    void imports(Effect.ImportNodes step) {
        if (step.isFirst()) {
            replica.reaches(Situation.MAP_FETCH_RESUMED, arrivedBytes > 0 && hasStopped);
            replica.reaches(
                    Situation.MAP_FETCH_RETARGETED,
                    arrivedBytes > 0 && !hasStopped && !step.root().equals(target));
            target = step.root();
            arrivedBytes = 0;
            hasStopped = false;
        }
        arrivedBytes +=
                step.arrived().values().stream().mapToLong(Bytes::length).sum();
    }

    void handled(Event event) {
        if (event instanceof Event.NodesImported imported && imported.progress().isWhole()) {
            replica.reaches(
                    Situation.MAP_FETCHED_BY_DIFFERENCE,
                    !isDamaged && arrivedBytes > 0 && arrivedBytes < target.bytes());
            arrivedBytes = 0;
        } else if (event instanceof Event.StateDamaged || event instanceof Event.StateNotInstalled) {
            replica.reaches(Situation.MAP_DAMAGED_IN_TRANSFER, replica.transfers && !isDamaged);
        }
    }

    void onEpochEnded() {
        replica.reaches(Situation.MAP_DAMAGED_ACROSS_EPOCHS, isDamaged);
    }

    void onStopped() {
        replica.reaches(Situation.CRASH_BETWEEN_ENGINE_AND_STORE, isBetween);
        replica.reaches(Situation.CRASH_IN_MAP_REPAIR, isDamaged);
        isBetween = false;
        isDamaged = false;
        hasStopped = true;
    }
}

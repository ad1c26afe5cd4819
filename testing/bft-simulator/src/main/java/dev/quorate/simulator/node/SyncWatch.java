package dev.quorate.simulator.node;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Observation;

/** Tells the checkers when a replica's disk has synced its log, and checks that no record waits too long for that. */
final class SyncWatch {
    private final ReplicaId machine;
    private final ReplicaWatch.Driver driver;
    private final Steps steps;
    private final long statusIntervalNanos;

    private boolean hasUnsynced;
    /** When the oldest unsynced record was written, by the replica's clock. */
    private long sinceNanos;
    /** Whether a round has begun a status interval after that. A pause or a slow disk may delay this round, but it has to sync. */
    private boolean wasDue;

    SyncWatch(ReplicaId machine, ClusterConfig config, ReplicaWatch.Driver driver, Steps steps) {
        this.steps = steps;
        this.machine = machine;
        this.driver = driver;
        this.statusIntervalNanos = config.limits().period(Limit.STATUS_INTERVAL).toNanos();
    }

    /** The replica has written a record. Returns whether the record is durable already. */
    boolean onWritten() {
        look();
        if (!hasUnsynced && !driver.isDurable()) {
            hasUnsynced = true;
            sinceNanos = driver.nanoTime();
            wasDue = false;
        }
        return !hasUnsynced;
    }

    /** Looks at the disk. Call this before the checkers see a step. */
    void look() {
        if (hasUnsynced && driver.isDurable()) {
            hasUnsynced = false;
            driver.show(new Observation.Synced(driver.now(), machine));
            steps.synced();
        }
    }

    /** A round has handled its events. */
    void onRound() {
        if (hasUnsynced && wasDue) {
            driver.violated(Invariant.DURABLE_FIRST.violated(
                    machine + " leaves a record unsynced for more than a status interval"));
        }
        wasDue = driver.nanoTime() - sinceNanos >= statusIntervalNanos;
    }
}

package dev.quorate.core.driver;

import dev.quorate.core.ConfigException;
import java.io.IOException;

/** The kinds of work that may block, and that a driver therefore delegates to its {@link Host}. */
public enum Job {
    /** Appends records to the store, syncs them, or discards old ones. */
    WRITE_LOG(Lane.ROUNDS),
    /** Begins a generation of the USIG. */
    RENEW_USIG(Lane.ROUNDS),
    /**
     * Stores the next epoch and connects to its members. Throws a {@link ConfigException} if the replica cannot run in
     * that epoch.
     */
    ENTER_EPOCH(Lane.ROUNDS),
    /** Calls the service to execute, read, predict or check a prediction. */
    CALL(Lane.SERVICE),
    /** Answers a fast or local read with a reader's copy of the service. */
    READ(Lane.READERS),
    INSTALL_STATE(Lane.SERVICE),
    KEEP_INSTALLED_STATE(Lane.SERVICE),
    TAKE_SNAPSHOT(Lane.SERVICE),
    /** Makes the map of a snapshot durable. */
    STORE_MAP(Lane.SNAPSHOT),
    WRITE_SNAPSHOT(Lane.SNAPSHOT),
    KEEP_SNAPSHOT(Lane.SNAPSHOT),
    CLOSE_SNAPSHOT(Lane.SERVICE),
    /** Writes the map's changes between checkpoints, to free the heap. */
    SPILL(Lane.SNAPSHOT),
    /** Imports, releases or scrubs nodes of the map. */
    CHANGE_MAP(Lane.SNAPSHOT),
    /** Reads nodes for a peer or a backup. */
    READ_MAP(Lane.MAP_READS),
    /** Checks that the store still exists, and measures its disk usage. */
    INSPECT_STORE(Lane.MAP_READS),
    /**
     * Checks that the USIG still exists, and blocks if it hangs. Avoids the USIG's own lane, where a UI may wait for a
     * long time.
     */
    INSPECT_USIG(Lane.MAP_READS),
    /** Obtains a UI from the USIG. */
    CERTIFY(Lane.USIG);

    /** Where a job runs. Lanes may run concurrently. */
    public enum Lane {
        /** The thread that runs the round. */
        ROUNDS,
        /** The one thread that calls the service. */
        SERVICE,
        /** Up to {@link Host#readers} jobs at once. */
        READERS,
        SNAPSHOT,
        MAP_READS,
        USIG
    }

    private final Lane lane;

    Job(Lane lane) {
        this.lane = lane;
    }

    public Lane lane() {
        return lane;
    }

    /** Returns a description, for the operator, of this job failing with {@code cause}. */
    public String failure(Throwable cause) {
        boolean isExpected = cause instanceof IOException || cause instanceof ConfigException;
        return switch (this == INSPECT_USIG ? Lane.USIG : lane) {
            case SERVICE, READERS, SNAPSHOT, MAP_READS -> "the service cannot go on";
            case USIG -> "its USIG has failed";
            case ROUNDS -> {
                if (!isExpected) {
                    yield "an unexpected failure";
                }
                yield this == ENTER_EPOCH ? "it cannot enter the next epoch" : "its store or its USIG has failed";
            }
        };
    }

    /**
     * Returns whether this job runs on one of the service's lanes, but uses only the replica's own files or the map's
     * engine, and no service code.
     */
    public boolean usesStore() {
        return switch (this) {
            case KEEP_INSTALLED_STATE,
                    STORE_MAP,
                    KEEP_SNAPSHOT,
                    SPILL,
                    CHANGE_MAP,
                    READ_MAP,
                    INSPECT_STORE,
                    INSPECT_USIG -> true;
            default -> false;
        };
    }
}

package dev.quorate.simulator.explore;

import dev.quorate.crypto.Bytes;

/** Something that the search does to one replica or client. */
sealed interface Input {
    /** A message arrives. */
    record Deliver(Letter letter) implements Input {}

    /** A client is asked for an operation. */
    record Invoke(String operation) implements Input {}

    /** A client is asked for an operation that only reads. */
    record FastRead(String operation) implements Input {}

    /** A client sends a reconfiguration. */
    record Change(Bytes signedChange) implements Input {}

    /** A backup loses its connection to the primary, and gets it back. */
    record LosePrimary() implements Input {}

    /** A replica restarts with an empty disk. */
    record LoseStore() implements Input {}

    /** The clock advances to this many status intervals after the start. */
    record Tick(int intervals) implements Input {}

    /**
     * A replica crashes during the next inputs, or at the latest at {@link Restart}.
     *
     * @param point how many operations of its disk, or how many messages, it finishes first
     */
    record Crash(Moment moment, int point) implements Input {
        enum Moment {
            KILLED_AT_DISK,
            POWER_LOST_AT_DISK,
            KILLED_BEFORE_SENDING,
            /** All unsynced records are lost. At the disk, only some are. */
            POWER_LOST_BEFORE_SENDING
        }
    }

    /** A replica starts again. If it still runs and no crash says otherwise, it first loses its power and all unsynced records. */
    record Restart() implements Input {}
}

package dev.quorate.core.storage;

/** Whether a store is complete. */
public enum Condition {
    /** Nothing was ever stored in it. The replica may still have sent messages before, using another disk. */
    FRESH,
    /** The store holds everything that was ever reported durable. */
    INTACT,
    /**
     * The replica has lost its store: binding records, such as its votes, are missing, or were never durable. Nothing can be
     * written before {@link ReplicaStore#startOver}.
     */
    LOST,
    /** The store has started over, and {@link ReplicaStore#endRejoin} has not been called: the replica must still rejoin. */
    REJOINING
}

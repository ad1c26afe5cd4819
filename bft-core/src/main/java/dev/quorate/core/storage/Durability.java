package dev.quorate.core.storage;

/** What {@link ReplicaStore#append} promises when it returns. */
public enum Durability {
    /** Nothing: a replica that restarts has forgotten everything and has to rejoin. */
    MEMORY,
    /**
     * The operating system has the data, which survives a process crash but not a machine crash. A reboot without a
     * clean shutdown is detected, and the replica has to rejoin.
     */
    ASYNC,
    /** It survives a loss of power. */
    SYNC
}

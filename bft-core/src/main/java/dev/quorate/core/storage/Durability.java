package dev.quorate.core.storage;

/** The guarantee that {@link ReplicaStore#append} gives when it returns. */
public enum Durability {
    /** No guarantee: a replica that restarts has forgotten everything and must rejoin. */
    MEMORY,
    /**
     * The operating system has the data, which survives a process crash but not a machine crash. A reboot without a graceful
     * shutdown is detected, and the replica must rejoin.
     */
    ASYNC,
    /** The data survives a power failure. */
    SYNC
}

package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The files from which a replica starts, which it updates after each reconfiguration. Its store also records the configuration,
 * but a replica that has lost its store cannot start from files that are too old.
 *
 * <p>Called by one thread at a time. See {@link ClusterFolder#files} for a ready-made implementation.
 */
public interface ReplicaFiles {
    /** Stores nothing, and offers no further keys. */
    ReplicaFiles NONE = new ReplicaFiles() {};

    /**
     * Returns other keys that the cluster may have given this replica (see {@link ClusterChange#replicaKey}), or may give it
     * soon. Unneeded keys do no harm. A replica that lacks its key stops.
     */
    default List<Identity> nextIdentities() {
        return List.of();
    }

    /** Called when the replica adopts this configuration. The next start should use it, and the key that it lists. */
    default void keep(ClusterConfig inForce) {}

    /**
     * Called, possibly more than once, for each reconfiguration that the replica's store records. The store retains only the last
     * 16.
     *
     * @param epoch the number of the epoch that the reconfiguration began
     * @param configuration that epoch's configuration, in YAML
     * @param handover the content of the file {@code epoch-N.handover} of a {@linkplain ClusterFolder#historyDirectory history}
     */
    default void keepHandover(long epoch, Bytes configuration, Bytes handover) throws IOException {}

    /**
     * Called like {@link #keepHandover}, with the messages that lead an outdated client into that epoch.
     *
     * @since 3.0
     */
    default void keepFrames(long epoch, Bytes frames) throws IOException {}

    /**
     * Returns what {@link #keepFrames} has got for an epoch, for a replica that has lost its store.
     *
     * @since 3.0
     */
    default Optional<Bytes> frames(long epoch) {
        return Optional.empty();
    }

    /** Called when an epoch begins with a reconfiguration that this replica has executed. */
    default void keepChange(long epoch, SignedChange change) throws IOException {}

    /**
     * Returns the configuration of an epoch, in YAML, if it was kept. It lets the replica omit a reconfiguration from receipts if
     * no key has changed.
     */
    default Optional<Bytes> configuration(long epoch) {
        return Optional.empty();
    }

    /**
     * Called on any thread when the replica stops because of its service or its state. The replica cannot be queried for the
     * reason afterwards.
     */
    default void halted(String reason) {}
}

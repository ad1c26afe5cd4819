package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;

/**
 * Formats replica names for logs: the number that commands take, followed by the id if it differs, as in
 * {@code replica 4 (id 2)}.
 */
public final class ReplicaNames {
    private ReplicaNames() {}

    /**
     * Returns a replica's name. Accepts an id that is no longer in the configuration, since a late message may carry
     * one.
     */
    public static String of(ClusterConfig config, ReplicaId id) {
        return config.hasReplica(id.value()) ? of(config.replica(id)) : "a replica with the former id " + id.value();
    }

    public static String of(ReplicaInfo replica) {
        return of(replica.number(), replica.id());
    }

    static String of(int number, ReplicaId id) {
        return "replica " + number + (number == id.value() ? "" : " (id " + id.value() + ")");
    }
}

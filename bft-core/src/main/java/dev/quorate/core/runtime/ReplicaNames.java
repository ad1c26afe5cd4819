package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaId;

/** How logs name a replica: by the number that commands take, followed by its id if that differs, as in {@code replica 4 (id 2)}. */
public final class ReplicaNames {
    private ReplicaNames() {}

    /** A late message may bear an id that the configuration no longer has. */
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

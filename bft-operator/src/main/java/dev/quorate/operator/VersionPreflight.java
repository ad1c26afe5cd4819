package dev.quorate.operator;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.operator.cli.CliException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Refuses to raise a version that replicas cannot run: they would stop. */
final class VersionPreflight {
    private VersionPreflight() {}

    /** @param isForced whether a quorum is enough. Otherwise a faulty replica could block all upgrades */
    static void require(
            ClusterConfig inForce, ClusterConfig next, Map<ReplicaId, ReplicaStatus> answers, boolean isForced) {
        if (next.versions().equals(inForce.versions())) {
            return;
        }
        List<String> obstacles = new ArrayList<>();
        int able = 0;
        for (ClusterConfig.ReplicaInfo replica : inForce.replicas()) {
            ReplicaStatus status = answers.get(replica.id());
            if (next.replicaNumbered(replica.number()).isEmpty()) {
                continue;
            } else if (status == null) {
                obstacles.add("replica " + replica.number() + " does not answer");
            } else if (status.supported().includes(next.versions())) {
                able++;
            } else {
                obstacles.add("replica " + replica.number() + " runs up to level "
                        + status.supported().newestLevel() + " and service version "
                        + status.supported().newestService());
            }
        }
        boolean hasQuorum = able >= next.protocol().quorum(next.n());
        if (!obstacles.isEmpty() && !(isForced && hasQuorum)) {
            throw CliException.failure(
                    "nothing has been changed: " + String.join("; ", obstacles) + ". Start them with the new code first"
                            + (hasQuorum ? ", or use --force to leave them behind" : ""));
        }
    }
}

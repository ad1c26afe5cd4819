package dev.quorate.core.runtime;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Handover;
import dev.quorate.core.wire.Verified;
import java.util.Optional;

/**
 * A replica's membership in one epoch. Immutable.
 *
 * @param config the configuration in effect
 * @param self this replica's id, or its last id if it was removed
 * @param removed whether it is no longer a member
 * @param handovers how earlier epochs ended
 */
public record Membership(ClusterConfig config, ReplicaId self, boolean removed, Handovers handovers) {
    /** Returns the membership of a replica that has not seen an epoch end. */
    public static Membership of(ClusterConfig config, ReplicaId self) {
        return new Membership(config, self, false, Handovers.NONE);
    }

    /** Returns this replica's membership in the next epoch. */
    public Membership after(Verified<Handover> handover) {
        return new Membership(config, self, removed, handovers.with(handover))
                .in(Handovers.next(config, handover.message()));
    }

    /** Returns a copy that also knows the handovers in the replica's history. */
    Membership withHistory(ReplicaFiles files) {
        return new Membership(config, self, removed, handovers.completedFrom(files, config));
    }

    /** Returns this replica's membership in a later configuration. */
    Membership in(ClusterConfig later) {
        Optional<ReplicaId> place =
                later.replicaNumbered(config.replica(self).number()).map(ReplicaInfo::id);
        return new Membership(later, place.orElse(self), place.isEmpty(), handovers);
    }
}

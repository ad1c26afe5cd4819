package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.wire.Peer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The key of a replica that has been removed, or has got another one.
 *
 * @param replica as it was then
 * @param lastEpoch the code of the last epoch in which the key counted
 * @param isBeingTold whether it has a channel with a {@link LateReplicaHandler}
 */
record FormerKey(ReplicaInfo replica, long lastEpoch, AtomicBoolean isBeingTold) {
    Peer owner() {
        return new Peer.OfReplica(replica.id());
    }
}

package dev.quorate.transport.channel;

import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.wire.Peer;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The key of a replica that has been removed or given a new key.
 *
 * @param replica the replica's last configuration with this key
 * @param lastEpoch the code of the last epoch in which the key was valid
 * @param isBeingTold whether the key has a channel with a {@link LateReplicaHandler}
 */
record FormerKey(ReplicaInfo replica, long lastEpoch, AtomicBoolean isBeingTold) {
    Peer owner() {
        return new Peer.OfReplica(replica.id());
    }
}

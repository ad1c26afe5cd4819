package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;

/**
 * INSPECTION: a replica's report of its own status. A faulty replica may report anything.
 *
 * @param figures whether the message carries the whole status. Otherwise it ends with {@link ReplicaStatus#faulty}
 */
public record Inspection(ReplicaId replica, long nonce, ReplicaStatus status, boolean figures)
        implements ReplicaMessage {
    /** An answer without figures. */
    public Inspection(ReplicaId replica, long nonce, ReplicaStatus status) {
        this(replica, nonce, status, false);
    }

    @Override
    public MessageType type() {
        return MessageType.INSPECTION;
    }
}

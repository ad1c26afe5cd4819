package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;

/** STABLE: proves a stable checkpoint to a lagging receiver in a single message. */
public record Stable(ReplicaId replica, StableCertificate certificate) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.STABLE;
    }
}

package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;

/**
 * STARTS: CHECKPOINTs that say where MinBFT's streams start. A backup sends it to have them ordered, and the primary puts it into
 * a batch.
 */
public record MinStarts(ReplicaId replica, StableCertificate certificate) implements ReplicaMessage {

    @Override
    public MessageType type() {
        return MessageType.MIN_STARTS;
    }
}

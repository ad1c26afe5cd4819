package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;

/**
 * HANDOVER: proof of how an epoch ended. It is verified under that epoch's configuration, so anyone may forward it.
 *
 * @param replica a member of the epoch that ended
 * @param certificate proves the last state, and names the digest of the next configuration
 * @param configuration the next configuration, in UTF-8
 */
public record Handover(ReplicaId replica, StableCertificate certificate, Bytes configuration)
        implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.HANDOVER;
    }

    @Override
    public String toString() {
        return "HANDOVER at " + certificate.sequenceNumber();
    }

    /** Whether a failed migration ended the epoch. That is the only kind of renewal without a rejoining replica. */
    public boolean isOfFailedMigration() {
        return Renewal.decode(configuration)
                .filter(renewal -> renewal.nonces().isEmpty())
                .isPresent();
    }
}

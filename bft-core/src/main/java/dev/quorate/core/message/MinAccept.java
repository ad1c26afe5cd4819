package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.crypto.Digest;

/**
 * ACCEPT of MinBFT: the replica has worked out the beginning of a view. Signed.
 *
 * @param beginning the digest of the {@link Beginning}
 */
public record MinAccept(ReplicaId replica, View view, Digest beginning) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.MIN_ACCEPT;
    }
}

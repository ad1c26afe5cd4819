package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.Bytes;

/**
 * PAST of MinBFT: a message that a replica sent with its USIG in an earlier epoch. It only fills the gap in the
 * sender's stream. Carries the original UI.
 *
 * @param replica the original sender, by its id in the current epoch
 * @param said the exact bytes that the UI certifies
 */
public record MinPast(ReplicaId replica, Bytes said) implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.MIN_PAST;
    }
}

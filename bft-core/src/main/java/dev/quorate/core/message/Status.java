package dev.quorate.core.message;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;

/**
 * STATUS: a replica's progress, so that its peers can send the messages that it lacks.
 *
 * @param waiting whether the replica has moved to {@code view} and is waiting for its NEW-VIEW
 * @param stable the last stable checkpoint that it knows ({@code h})
 * @param executed the last sequence number that it executed
 */
public record Status(ReplicaId replica, View view, boolean waiting, SequenceNumber stable, SequenceNumber executed)
        implements ReplicaMessage {
    @Override
    public MessageType type() {
        return MessageType.STATUS;
    }
}

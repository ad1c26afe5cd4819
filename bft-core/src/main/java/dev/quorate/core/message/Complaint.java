package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/**
 * COMPLAINT: a client's calls are slow. It needs no proof, because it counts only when the primary has had its tenure. Clients send
 * it at every level: a release that does not know it drops it.
 *
 * @param lateMillis by how much the slowest recent call has exceeded the time that the client allows
 * @param bytes the {@linkplain Request#weight weight} of what the session has in flight
 */
public record Complaint(ClientId client, long lateMillis, long bytes) implements ClientMessage {
    @Override
    public MessageType type() {
        return MessageType.COMPLAINT;
    }

    @Override
    public <R> R accept(MessageVisitor<R> visitor) {
        return visitor.visit(this);
    }
}

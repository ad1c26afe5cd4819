package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/**
 * INSPECT: a client asks one replica for its status. Not ordered, and answered outside the protocol.
 *
 * @param nonce echoed in the answer
 * @param figures whether the client reads the answer's figures. Older clients reject an answer that has them
 */
public record Inspect(ClientId client, long nonce, boolean figures) implements ClientMessage {
    /** Asks for an answer without figures. */
    public Inspect(ClientId client, long nonce) {
        this(client, nonce, false);
    }

    @Override
    public MessageType type() {
        return MessageType.INSPECT;
    }
}

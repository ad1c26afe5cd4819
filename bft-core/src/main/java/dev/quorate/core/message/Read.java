package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;

/**
 * READ: a client asks for a read without having it ordered (Castro and Liskov 1999, section 5.1). It is unsigned
 * because it is never forwarded.
 *
 * @param id the read's id; reads are numbered separately from requests
 */
public record Read(RequestId id, Bytes operation) implements ClientMessage {
    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.READ;
    }
}

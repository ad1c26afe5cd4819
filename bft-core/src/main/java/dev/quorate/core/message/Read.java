package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;

/**
 * READ: a client asks for a read without having it ordered (Castro and Liskov 1999, section 5.1). It is unsigned
 * because it is never forwarded.
 *
 * @param id the read's id; reads are numbered separately from requests
 * @param after the number of the session's request that a local read must see; 0 for none
 */
public record Read(RequestId id, Bytes operation, long after) implements ClientMessage {
    /** Numbers from here on belong to <i>local reads</i>, which one trusted replica answers alone. */
    public static final long FIRST_LOCAL = 1L << 61;

    /** A fast read. */
    public Read(RequestId id, Bytes operation) {
        this(id, operation, 0);
    }

    /** Whether this is the id of a local read. That is a READ, or a WATCH that asks only for a position. */
    public static boolean isLocal(RequestId id) {
        return id.number() >= FIRST_LOCAL;
    }

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.READ;
    }
}

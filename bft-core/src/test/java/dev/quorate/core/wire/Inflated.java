package dev.quorate.core.wire;

import dev.quorate.core.message.Message;
import dev.quorate.crypto.Bytes;

/** Messages that count as large, without the time that it takes to sign so many bytes. */
public final class Inflated {
    private Inflated() {}

    /** Returns the message with another frame. Messages with the same frame are equal, so compare their contents. */
    public static <M extends Message> Verified<M> of(Verified<M> message, Bytes frame) {
        return new Verified<>(message.message(), message.envelope(), frame);
    }
}

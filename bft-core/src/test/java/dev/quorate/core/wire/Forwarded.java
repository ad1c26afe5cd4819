package dev.quorate.core.wire;

import dev.quorate.core.message.Message;

/** Makes messages that have come over another channel than their author's. */
public final class Forwarded {
    private Forwarded() {}

    public static <M extends Message> Verified<M> of(Verified<M> message) {
        return message.forwarded();
    }
}

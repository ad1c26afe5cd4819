package dev.quorate.transport.channel;

import dev.quorate.crypto.Bytes;

/** Receives one connection's frames, on the connection's event loop. */
public interface Receiver {
    /**
     * Delivers a message that arrived in one or more frames. It has at most
     * {@link TransportLimits.ChannelLimits#maxMessageBytes()} bytes, and its content is not yet validated.
     */
    void received(Bytes frame);

    /**
     * The peer, a replica, has begun another epoch. It could not use any messages of that epoch that it received
     * earlier.
     *
     * @param epoch its {@link dev.quorate.core.Epoch#code}
     */
    default void greeted(long epoch) {}

    /** The connection has ended; nothing more comes. Called once. */
    void closed();
}

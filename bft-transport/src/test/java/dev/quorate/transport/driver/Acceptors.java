package dev.quorate.transport.driver;

import dev.quorate.transport.channel.Acceptor;

/** Gives tests in other packages a replica's acceptor. */
public final class Acceptors {
    private Acceptors() {}

    public static Acceptor of(NettyReplica replica) {
        return replica.network();
    }
}

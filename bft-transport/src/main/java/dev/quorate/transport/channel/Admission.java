package dev.quorate.transport.channel;

/** An {@link Acceptor}'s decision on a connection. */
public sealed interface Admission {
    /** The connection is accepted, and its frames go to {@code receiver}. */
    record Granted(Receiver receiver) implements Admission {}

    /** Why the connection must close. */
    enum Denied implements Admission {
        /** It exceeds a quota. */
        NO_ROOM,

        /** This side takes no connections now, as during a shutdown. The peer is not at fault. */
        OFFLINE
    }
}

package dev.quorate.core.message;

import dev.quorate.core.ClientId;
import dev.quorate.core.KeyRange;
import dev.quorate.core.SequenceNumber;

/**
 * WATCH: a client asks a replica for the changes in a range. It replaces an earlier WATCH with the same id.
 *
 * @param id the watch's id; watches are numbered separately from requests
 * @param after the position up to which the client knows the changes. A {@linkplain Read#isLocal local read} puts the
 *     number of its session's last executed request here instead
 */
public record Watch(RequestId id, Kind kind, KeyRange range, SequenceNumber after) implements ClientMessage {

    /** The most watches that a replica holds for one client, in all of its sessions. */
    public static final int MAX_PER_CLIENT = 1024;

    /** The most watches that one session has open. */
    public static final int MAX_PER_SESSION = MAX_PER_CLIENT / 2;

    /** How many watches of the kind {@link Kind#POSITION} a session may have in flight, in addition. */
    public static final int MAX_POSITION_QUERIES = 128;

    /**
     * How long a replica holds a watch that is not renewed. It is not a configurable limit, because a client may choose
     * its own timeouts.
     */
    public static final long HELD_MILLIS = 10_000;

    /** What the replica is asked to do. */
    public enum Kind {
        /** Answer at once. If that answer has no changes, answer again at the first change. */
        HOLD,
        /** Answer at once, and forget the watch. */
        POLL,
        /** Like {@link #POLL}, but answer for the replica's last executed position instead of {@code after}. */
        POSITION,
        /** Forget the watch without an answer. */
        CANCEL
    }

    @Override
    public ClientId client() {
        return id.client();
    }

    @Override
    public MessageType type() {
        return MessageType.WATCH;
    }
}

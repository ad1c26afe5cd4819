package dev.quorate.core.message;

import dev.quorate.core.ClientId;

/**
 * The identity of a request, which is independent of its bytes and signature.
 *
 * <p>A client's session ids usually come from a clock, and a clock may be set back. A new session's id must exceed
 * those of all evicted sessions, or replicas could not tell its requests from replays. So a client asks first which id
 * it may use, by a request with the number {@link #QUESTION}, which is answered and never ordered. The answer differs
 * from the session's name, by which replicas find the client's connection, by a multiple of {@link #SESSION_STEP}.
 *
 * @param client the requesting client
 * @param session the session id, which increases with each of the client's sessions; at least 1
 * @param number the request's number within its session: 1, 2, 3, …
 */
public record RequestId(ClientId client, long session, long number) {
    /** The number of a request that asks which id its session may use. */
    public static final long QUESTION = (1L << 62) - 1;
    /** A little more than an hour, in microseconds. */
    public static final long SESSION_STEP = 1L << 32;

    public RequestId {
        if (session < 1 || number < 1) {
            throw new IllegalArgumentException("session " + session + ", number " + number);
        }
    }

    /** Whether this asks which id the session may use. */
    public boolean isQuestion() {
        return number == QUESTION;
    }

    /** The session's name: the remainder shared by all ids that the session may be assigned. */
    public static long sessionName(long session) {
        return session % SESSION_STEP;
    }

    @Override
    public String toString() {
        return client + "/" + session + "#" + number;
    }
}

package dev.quorate.core.client.link;

import dev.quorate.core.message.Credit;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;

/**
 * The purposes of a session id query, other than obtaining an id. Each purpose has its own ids, which all share the
 * session's name.
 */
public enum Question {
    /** A {@link Reservation} for new requests. */
    ADMISSION(17),
    /** A {@link Reservation} for requests that were sent before. */
    REPETITION(18),
    /** The answers name the replicas' views. */
    VIEW(19),
    /** Alternates with {@link #REPETITION}. */
    NEXT_REPETITION(20),
    /** Carries a {@link Credit}. */
    CREDIT(21),
    /** The first id of {@link Probes}, which also use those above it. */
    PROBE(32);

    /** The offset from the session's id, in session steps. Complaints use the lower offsets. */
    private final int steps;

    Question(int steps) {
        this.steps = steps;
    }

    /** The id of this question in the session of a request. */
    public RequestId beside(RequestId request) {
        return new RequestId(request.client(), request.session() + steps * RequestId.SESSION_STEP, RequestId.QUESTION);
    }

    public Request of(Reservation reservation) {
        return new Request(beside(reservation.request()), reservation.encode());
    }
}

package dev.quorate.operator.inspect;

import java.util.Locale;

/** The types of problems with which a gateway answers. docs/reference/gateway-errors.md is generated from them. */
public enum ProblemKind {
    /** See {@code detail}. Includes a missing idempotency key, and values that a record's constructor rejects. */
    INVALID_REQUEST(400, "refused"),
    /** The token is missing or wrong. */
    UNAUTHORIZED(401, "refused"),
    /** Sent by a web page, or to a {@code Host} that the gateway does not know. See its option {@code --name}. */
    FOREIGN_REQUEST(403, "refused"),
    /** The token may neither write nor look up outcomes. */
    READ_ONLY(403, "refused"),
    /** No such path. */
    NOT_FOUND(404, "refused"),
    /**
     * The call has not run yet, or its outcome has expired. Retry with the same key, but only if it is too recent to
     * have expired.
     */
    NO_OUTCOME(404, "unknown"),
    /** See the {@code Allow} header. */
    WRONG_METHOD(405, "refused"),
    /** The body arrived too slowly. */
    TOO_SLOW(408, "refused"),
    /** The method threw a declared exception, which the member {@code exception} holds. */
    EXCEPTION(409, "refused"),
    /** The service or the replicas refused; see {@code detail}. */
    REFUSED(409, "refused"),
    /** The request exceeds a size limit. */
    TOO_LARGE(413, "refused"),
    /** The URL exceeds its length limit. */
    URL_TOO_LONG(414, "refused"),
    /** The idempotency key was used for a different call. */
    KEY_CONFLICT(422, "refused"),
    /** The gateway or the cluster is busy, or the client's outcome quota is full. Retry later. */
    OVERLOADED(429, "refused"),
    /** The method threw an undeclared exception, and the call was rolled back. */
    SERVICE_FAILED(500, "refused"),
    /** The gateway's log has the exception's class and stack. */
    GATEWAY_FAILED(500, "unknown"),
    /** The result is too large or unreadable. The outcome is unknown if it may have been a declared exception. */
    NO_RESULT(502, "executed"),
    /** The gateway lacked memory for a keyed call's result. Retry with the same key. */
    RESULT_DROPPED(503, "unknown"),
    /** Too few replicas answered in time. Retry with the same key. */
    OUTCOME_UNKNOWN(504, "unknown");

    private final int status;
    private final String outcome;

    ProblemKind(int status, String outcome) {
        this.status = status;
        this.outcome = outcome;
    }

    public int status() {
        return status;
    }

    public String outcome() {
        return outcome;
    }

    public String title() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String type() {
        return "urn:quorate:problem:" + title();
    }
}

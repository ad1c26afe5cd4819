package dev.quorate.operator.inspect;

import java.util.Locale;

/** The types of problems with which a gateway answers. The table in docs/build/gateway.md has them all. */
public enum ProblemKind {
    INVALID_REQUEST(400, "refused"),
    UNAUTHORIZED(401, "refused"),
    FOREIGN_REQUEST(403, "refused"),
    READ_ONLY(403, "refused"),
    NOT_FOUND(404, "refused"),
    NO_OUTCOME(404, "unknown"),
    WRONG_METHOD(405, "refused"),
    TOO_SLOW(408, "refused"),
    EXCEPTION(409, "refused"),
    REFUSED(409, "refused"),
    TOO_LARGE(413, "refused"),
    URL_TOO_LONG(414, "refused"),
    KEY_CONFLICT(422, "refused"),
    OVERLOADED(429, "refused"),
    SERVICE_FAILED(500, "refused"),
    GATEWAY_FAILED(500, "unknown"),
    NO_RESULT(502, "executed"),
    RESULT_DROPPED(503, "unknown"),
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

package dev.quorate.gateway.api;

import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.node.ObjectNode;

/** An error as in RFC 9457. Its member {@code outcome} tells whether the request has taken effect. */
public final class Problem extends RuntimeException {
    private static final long serialVersionUID = 1;

    public static final String MEDIA_TYPE = "application/problem+json";

    /** A detail may repeat a part of the request. */
    private static final int MAX_DETAIL = 2000;

    private final ProblemKind kind;
    private final String outcome;

    /** Further members, which may be large. */
    private final transient Map<String, Json.Content> more = new TreeMap<>();

    public Problem(ProblemKind kind, String detail) {
        this(kind, kind.outcome(), detail, null);
    }

    private Problem(ProblemKind kind, String outcome, String detail, Throwable cause) {
        super(detail.length() > MAX_DETAIL ? detail.substring(0, MAX_DETAIL) + "..." : detail, cause, false, false);
        this.kind = kind;
        this.outcome = outcome;
    }

    /** Adds a member, and returns this problem. */
    Problem with(String name, Json.Content member) {
        more.put(name, member);
        return this;
    }

    Problem withoutMore() {
        more.clear();
        return this;
    }

    boolean hasMore() {
        return !more.isEmpty();
    }

    /** The cluster has answered, but the gateway has no memory for the result now. */
    public static Problem resultDropped() {
        return new Problem(
                ProblemKind.RESULT_DROPPED,
                "The gateway holds too many large results. Retry the call later, with the same Idempotency-Key");
    }

    /** The gateway has no memory for a request that has changed nothing. */
    public static Problem full() {
        return new Problem(ProblemKind.OVERLOADED, "The gateway holds too many large messages. Try again later");
    }

    public ProblemKind kind() {
        return kind;
    }

    /** What a failure means for the caller. An unexpected one stays its cause, for the log, and promises nothing about the call. */
    public static Problem of(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (cause instanceof Problem problem) {
            return problem;
        } else if (cause instanceof InvocationException invocation) {
            return of(invocation, invocation.getMessage());
        } else if (cause.getCause() instanceof InvocationException invocation) {
            return of(invocation, cause.getMessage());
        }
        return new Problem(
                ProblemKind.GATEWAY_FAILED,
                ProblemKind.GATEWAY_FAILED.outcome(),
                "The gateway failed: " + cause,
                cause);
    }

    /** @param mayThrow whether a reply that is too large may have been a refusal, or a declared exception below level 5 */
    static Problem of(Throwable failure, boolean mayThrow) {
        return mayThrow
                        && failure instanceof InvocationException e
                        && e.reason() == InvocationException.Reason.RESULT_TOO_LARGE
                ? new Problem(
                        ProblemKind.NO_RESULT,
                        "unknown",
                        "The call's result or exception exceeds maxResultBytes. Read the state to see whether it has taken effect",
                        null)
                : of(failure);
    }

    private static Problem of(InvocationException failure, String why) {
        return switch (failure.reason()) {
            case REFUSED ->
                new Problem(
                        refusal(failure),
                        failure.fate() == InvocationException.Fate.NO_EFFECT ? "refused" : "unknown",
                        String.valueOf(why),
                        null);
            case OVERLOADED ->
                new Problem(
                        ProblemKind.OVERLOADED,
                        "The cluster is overloaded, so the request was not sent. Retry it later");
            case SERVICE_FAILED ->
                new Problem(
                        ProblemKind.SERVICE_FAILED,
                        "The service failed, and the call was undone. The replicas' logs say why");
            case RESULT_TOO_LARGE ->
                new Problem(
                        ProblemKind.NO_RESULT, "The call has run, but its result exceeds maxResultBytes. Ask for less");
            case TIMEOUT, CLOSED, SESSION_EVICTED, NUMBER_TOO_OLD ->
                new Problem(
                        ProblemKind.OUTCOME_UNKNOWN,
                        "The call may or may not have run (" + why
                                + "). Retry it if it only reads, or has an Idempotency-Key");
        };
    }

    private static ProblemKind refusal(InvocationException failure) {
        if (CallKey.isConflict(failure)) {
            return ProblemKind.KEY_CONFLICT;
        }
        return CallKey.isOverQuota(failure) ? ProblemKind.OVERLOADED : ProblemKind.REFUSED;
    }

    public byte[] toJson() {
        return Json.write(this::writeTo);
    }

    void writeTo(JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("type", kind.type());
        out.writeStringProperty("title", kind.title());
        out.writeNumberProperty("status", kind.status());
        out.writeStringProperty("outcome", outcome);
        out.writeStringProperty("detail", getMessage());
        for (Map.Entry<String, Json.Content> member : more.entrySet()) {
            out.writeName(member.getKey());
            member.getValue().writeTo(out);
        }
        out.writeEndObject();
    }

    static ObjectNode schema() {
        ObjectNode schema = Json.schema("object");
        ObjectNode members = schema.putObject("properties");
        Stream.of(ProblemKind.values())
                .map(ProblemKind::type)
                .forEach(members.putObject("type").put("type", "string").putArray("enum")::add);
        members.set("title", Json.schema("string"));
        members.set("status", Json.schema("integer"));
        Stream.of(ProblemKind.values())
                .map(ProblemKind::outcome)
                .distinct()
                .forEach(members.putObject("outcome").put("type", "string").putArray("enum")::add);
        members.set("detail", Json.schema("string"));
        members.propertyNames().forEach(schema.putArray("required")::add);
        members.set(CallRoute.RECEIPT, Json.schema("string"));
        return schema;
    }
}

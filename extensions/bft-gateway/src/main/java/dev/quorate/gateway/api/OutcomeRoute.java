package dev.quorate.gateway.api;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mistake;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.node.ObjectNode;

/**
 * Tells what became of the first call with a key.
 *
 * @param calls by their names in outcomes
 */
record OutcomeRoute(BftClient client, Map<String, CallRoute> calls) {
    private static final String PATH = "/outcome";

    Route route() {
        ObjectNode schema = Json.schema("object");
        ObjectNode members = schema.putObject("properties");
        members.set("method", Json.schema("string"));
        members.set("time", Json.schema("string").put("format", "date-time"));
        members.putObject("result").put("description", "What the method returned, unless there is a problem");
        members.set("problem", Json.reference(OpenApi.PROBLEM));
        schema.putArray("required").add("method").add("time");
        ObjectNode operation = OpenApi.operation(
                PATH, "Gets the outcome of the first call with an idempotency key", OpenApi.JSON, schema);
        OpenApi.parameter(operation, "header", CallRoute.KEY, "The call's idempotency key")
                .put("required", true)
                .set("schema", Json.schema("string"));
        return new Route(Route.Kind.OUTCOME, PATH, operation, this::answer);
    }

    private CompletableFuture<Route.Reply> answer(Route.Request request) {
        CallKey key =
                CallRoute.key(request).orElseThrow(() -> new Mistake("Name the call in the header " + CallRoute.KEY));
        return Futures.map(key.outcome(client), found -> {
            CallKey.Outcome outcome = found.orElseThrow(() -> new Problem(
                    ProblemKind.NO_OUTCOME,
                    "No call with this key has run so far, or its outcome has expired. One that is in flight"
                            + " may still run, so retry it, unless the first attempt is older than keyedCallSeconds"));
            return request.reply(out -> write(outcome, out));
        });
    }

    private void write(CallKey.Outcome outcome, JsonGenerator out) {
        out.writeStartObject();
        out.writeStringProperty("method", outcome.method());
        out.writeStringProperty("time", outcome.time().toString());
        Json.Content content;
        String member;
        try {
            content = result(outcome);
            member = "result";
        } catch (InvocationException | Problem e) {
            content = Problem.of(e, calls.values().stream().anyMatch(CallRoute::mayThrow))::writeTo;
            member = "problem";
        }
        out.writeName(member);
        content.writeTo(out);
        out.writeEndObject();
    }

    private Json.Content result(CallKey.Outcome outcome) {
        byte[] answer = outcome.result();
        if (!calls.containsKey(outcome.method())) {
            // The answer may also be a declared exception.
            throw new Problem(
                    ProblemKind.OUTCOME_UNKNOWN,
                    "The gateway has no method of this name, or several. Retry the call to get its result");
        }
        return calls.get(outcome.method()).decode(answer);
    }
}

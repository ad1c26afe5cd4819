package dev.quorate.gateway.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.gateway.json.Json;
import dev.quorate.gateway.json.Mapping;
import dev.quorate.gateway.json.Mappings;
import dev.quorate.gateway.json.Mistake;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Calls one method. */
final class CallRoute {
    static final String KEY = "Idempotency-Key";

    /** Bare, or a string in quotes as the IETF's draft has it. Neither form has escapes, so a key has one spelling inside. */
    private static final Pattern KEY_FORM = Pattern.compile("(\"?)([ -~&&[^\"\\\\]]{1," + CallKey.MAX_BYTES + "})\\1");

    private final BftClient client;
    private final String path;
    private final Api.Call call;
    private final Mapping arguments;
    private final Mapping result;
    private final Mapping exceptions;

    CallRoute(BftClient client, String path, Api.Call call, Mappings mappings) {
        this.client = client;
        this.path = path;
        this.call = call;
        this.arguments = mappings.object(call.parameters());
        this.result = mappings.of(call.result());
        this.exceptions = mappings.exceptions(call.exceptions());
    }

    Route route() {
        ObjectNode operation = OpenApi.operation(
                path,
                call.isReadOnly() ? "Reads, and changes nothing" : "Calls the method",
                OpenApi.JSON,
                result.schema());
        if (!call.parameters().isEmpty()) {
            OpenApi.content(operation.putObject("requestBody").put("required", true), OpenApi.JSON, arguments.schema());
        }
        if (!call.isReadOnly()) {
            OpenApi.parameter(
                            operation,
                            "header",
                            KEY,
                            "Of all calls with this key, only the first runs. The others get its outcome")
                    .set("schema", Json.schema("string"));
        }
        if (!call.exceptions().isEmpty()) {
            ObjectNode thrown = Json.schema("object");
            thrown.putObject("properties").set("exception", exceptions.schema());
            ObjectNode problem = Json.object();
            problem.putArray("allOf").add(Json.reference(OpenApi.PROBLEM)).add(thrown);
            OpenApi.response(operation, "409", "A declared exception, or a refusal", Problem.MEDIA_TYPE, problem);
        }
        return new Route(call.isReadOnly() ? Route.Kind.READ : Route.Kind.WRITE, path, operation, this::answer);
    }

    static Optional<CallKey> key(Route.Request request) {
        return request.header(KEY).map(text -> {
            Matcher form = KEY_FORM.matcher(text);
            if (!form.matches()) {
                throw new Mistake("Give an " + KEY + " of 1 to " + CallKey.MAX_BYTES
                        + " printable ASCII characters, without \" or \\ inside");
            }
            return new CallKey(form.group(2));
        });
    }

    private CompletableFuture<Route.Reply> answer(Route.Request request) {
        Optional<CallKey> key = key(request);
        byte[] body = request.body().takeAll();
        Object values = arguments.reader().apply(body.length == 0 ? Json.object() : Json.read(body));
        byte[] operation = call.encoder().apply((Object[]) values);
        return Futures.map(
                call.isReadOnly()
                        ? client.read(operation)
                        : key.map(once -> once.on(client)).orElse(client).invoke(operation),
                answer -> reply(request, answer, call.isReadOnly() || key.isPresent()));
    }

    private Route.Reply reply(Route.Request request, byte[] answer, boolean isRepeatable) {
        try {
            return request.reply(decode(answer));
        } catch (Problem e) {
            if (e.kind() == Problem.Kind.EXCEPTION) {
                return thrown(request, e);
            }
            throw e.kind() == Problem.Kind.RESULT_DROPPED && !isRepeatable
                    ? new Problem(
                            Problem.Kind.NO_RESULT,
                            "The call has run, but the gateway has no room for its result. Give such calls an " + KEY)
                    : e;
        }
    }

    /** A declared exception needs memory like a result. Its call was undone, whether or not it gets that memory. */
    private static Route.Reply thrown(Route.Request request, Problem exception) {
        try {
            return new Route.Reply(
                    request.answers().get().add(exception::writeTo), Optional.of(exception), Optional.empty());
        } catch (Problem e) {
            throw e.kind() == Problem.Kind.RESULT_DROPPED
                    ? Problem.full()
                    : new Problem(Problem.Kind.REFUSED, exception.getMessage());
        }
    }

    /** Throws a {@link Problem} if the method has not returned, or its result cannot be read. */
    Json.Content decode(byte[] answer) {
        try {
            Object value = call.decoder().decode(answer);
            return out -> result.write(value, out);
        } catch (InvocationException | Problem e) {
            throw Problem.of(e);
        } catch (Exception e) {
            if (call.exceptions().containsKey(e.getClass())) {
                String detail = Objects.toString(e.getMessage(), e.getClass().getSimpleName());
                throw new Problem(Problem.Kind.EXCEPTION, detail, Optional.of(out -> exceptions.write(e, out)), null);
            }
            throw unreadable(e);
        }
    }

    /** The method has returned, but reading its result has failed. */
    static Problem unreadable(Exception why) {
        return new Problem(
                Problem.Kind.NO_RESULT,
                "The call has run, but the gateway cannot read its result (" + why.getMessage()
                        + "). Give the gateway the interface that the replicas have");
    }
}

package dev.quorate.gateway.api;

import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mistake;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.node.ObjectNode;

/**
 * One path of a gateway.
 *
 * @param operation its description in OpenAPI
 * @param isPlain see {@link Api.Call#isPlain}
 * @param handler runs code of the service. Throws only before it has sent anything to the cluster. Cancelling its future withdraws what still waits
 */
public record Route(
        Kind kind,
        String path,
        ObjectNode operation,
        boolean isPlain,
        Function<Request, CompletableFuture<Reply>> handler) {
    /** What a route does. Only a write changes anything. */
    public enum Kind {
        WRITE,
        READ,
        QUERY,
        /** Tells a write's result, so it takes the same token. */
        OUTCOME,
        WATCH
    }

    Route(Kind kind, String path, ObjectNode operation, Function<Request, CompletableFuture<Reply>> handler) {
        this(kind, path, operation, false, handler);
    }

    /** The route's HTTP method. */
    public String verb() {
        return kind == Kind.WRITE || kind == Kind.READ ? "POST" : "GET";
    }

    /**
     * A request that has arrived in full.
     *
     * @param headers gives all values of a header
     * @param answers makes an empty body for an answer. Writing to that throws a {@link Problem} if memory is short
     */
    public record Request(
            Map<String, List<String>> query,
            Function<String, List<String>> headers,
            Body body,
            Supplier<Body> answers) {
        Optional<String> header(String name) {
            return single(name, headers.apply(name));
        }

        Optional<String> parameter(String name) {
            return single(name, query.getOrDefault(name, List.of()));
        }

        private static Optional<String> single(String name, List<String> values) {
            if (values.size() > 1) {
                throw new Mistake("Give " + name + " only once");
            }
            return values.stream().findFirst();
        }

        Reply reply(Json.Content content) {
            return new Reply(answers.get().add(content));
        }
    }

    /**
     * An answer, or a part of a stream.
     *
     * @param problem what the body tells, unless it is a result
     * @param rest asks for the next part of a stream. It runs code of the service
     */
    public record Reply(Body body, Optional<Problem> problem, Optional<Supplier<CompletableFuture<Reply>>> rest) {
        Reply(Body body) {
            this(body, Optional.empty(), Optional.empty());
        }
    }

    /** The future fails with what {@link Problem#of} understands. */
    public CompletableFuture<Reply> answer(Request request) {
        try {
            // A misspelled parameter would otherwise select all keys.
            for (String name : request.query().keySet()) {
                List<String> queryNames = OpenApi.queryOf(operation);
                if (!queryNames.contains(name)) {
                    throw new Mistake("Remove '" + name + "' from the query. This path takes " + queryNames);
                }
            }
            return handler.apply(request);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new Problem(ProblemKind.INVALID_REQUEST, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}

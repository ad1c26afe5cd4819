package dev.quorate.gateway.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * One path of a gateway.
 *
 * @param verb its HTTP method
 * @param operation its description in OpenAPI
 * @param queryNames the parameters that this description allows in the query
 * @param handler throws only before it has sent anything to the cluster. Cancelling its future withdraws what still waits
 */
public record Route(
        String verb,
        String path,
        boolean isWatch,
        ObjectNode operation,
        List<String> queryNames,
        Function<Request, CompletableFuture<Reply>> handler) {
    /** @param operation has all its parameters already */
    Route(
            String verb,
            String path,
            boolean isWatch,
            ObjectNode operation,
            Function<Request, CompletableFuture<Reply>> handler) {
        this(verb, path, isWatch, operation, List.copyOf(OpenApi.queryOf(operation)), handler);
    }

    /**
     * A request that has arrived in full.
     *
     * @param headers gives all values of a header
     * @param executor for what is too slow for the threads of the cluster's client
     */
    @SuppressWarnings("ArrayRecordComponent") // Bodies are large, and are neither shared nor compared.
    public record Request(
            Map<String, List<String>> query, Function<String, List<String>> headers, byte[] body, Executor executor) {
        Optional<String> header(String name) {
            return single(name, headers.apply(name));
        }

        Optional<String> parameter(String name) {
            return single(name, query.getOrDefault(name, List.of()));
        }

        private static Optional<String> single(String name, List<String> values) {
            if (values.size() > 1) {
                throw new IllegalArgumentException("Give " + name + " only once");
            }
            return values.stream().findFirst();
        }

        /** Makes the reply on the executor. */
        <T> CompletableFuture<Reply> when(CompletableFuture<T> answer, Function<T, Reply> reply) {
            return Watchable.cancelling(answer, answer.thenApplyAsync(reply, executor));
        }
    }

    /**
     * A successful answer, or a part of a stream.
     *
     * @param rest asks for the next part of a stream
     */
    @SuppressWarnings("ArrayRecordComponent") // As above.
    public record Reply(byte[] body, Optional<Supplier<CompletableFuture<Reply>>> rest) {
        Reply(byte[] body) {
            this(body, Optional.empty());
        }
    }

    /** The future fails with what {@link Problem#of} understands. */
    public CompletableFuture<Reply> answer(Request request) {
        try {
            // A misspelled parameter would otherwise select all keys.
            for (String name : request.query().keySet()) {
                if (!queryNames.contains(name)) {
                    throw new IllegalArgumentException(
                            "Remove '" + name + "' from the query. This path takes " + queryNames);
                }
            }
            return handler.apply(request);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(
                    new Problem(Problem.Kind.INVALID_REQUEST, String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}

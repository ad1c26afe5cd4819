package dev.quorate.gateway.api;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.InvocationException;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.core.runtime.Fates;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.call.RemoteMethod;
import dev.quorate.objects.journal.Journal;
import dev.quorate.operator.inspect.ProblemKind;
import dev.quorate.operator.json.Json;
import dev.quorate.operator.json.Mapping;
import dev.quorate.operator.json.Mappings;
import dev.quorate.operator.json.Mistake;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.node.ObjectNode;

/** Calls one method, with or without a receipt. */
final class CallRoute {
    static final String KEY = "Idempotency-Key";
    static final String RECEIPT = "receipt";
    private static final String SIGNED_AS = "signedAs";

    /** Bare, or a string in quotes as the IETF's draft has it. Neither form has escapes, so a key has one spelling inside. */
    private static final Pattern KEY_FORM = Pattern.compile("(\"?)([ -~&&[^\"\\\\]]{1," + CallKey.MAX_BYTES + "})\\1");

    private final BftClient client;
    private final String path;
    private final Api.Call call;
    private final boolean needsKey;
    private final Mapping arguments;
    private final Mapping result;
    private final Mapping exceptions;

    /** Lets a checker compare an answer with its receipt after a rename. */
    private final Optional<ObjectNode> storedNames;

    CallRoute(BftClient client, String path, Api.Call call, Mappings mappings, boolean writesNeedKeys) {
        this.client = client;
        this.path = path;
        this.call = call;
        this.needsKey = writesNeedKeys && !call.isReadOnly();
        this.arguments = mappings.object(call.parameters());
        this.result = mappings.of(call.result());
        this.exceptions = mappings.exceptions(call.exceptions());
        this.storedNames = Mappings.storedNames(call.result(), call.exceptions());
    }

    List<Route> routes() {
        String summary = call.isReadOnly() ? "Calls the read-only method" : "Calls the method";
        ObjectNode both = Json.schema("object");
        both.putObject("properties")
                .setAll(new TreeMap<>(Map.of("result", result.schema(), RECEIPT, Json.schema("string"))));
        both.putArray("required").add("result").add(RECEIPT);
        // A suffix would clash with a method book_receipt, and in generated clients with bookReceipt.
        ObjectNode withReceipt =
                OpenApi.operation("/receiptOf" + path, summary + ". The answer has a receipt", OpenApi.JSON, both);
        return List.of(
                route(path, OpenApi.operation(path, summary, OpenApi.JSON, result.schema()), false),
                route(path + "/" + RECEIPT, withReceipt, true));
    }

    private Route route(String at, ObjectNode operation, boolean withReceipt) {
        if (!call.parameters().isEmpty()) {
            OpenApi.content(operation.putObject("requestBody").put("required", true), OpenApi.JSON, arguments.schema());
        }
        if (!call.isReadOnly()) {
            ObjectNode header = OpenApi.parameter(
                    operation,
                    "header",
                    KEY,
                    "The idempotency key. Only the first call with this key runs, and retries get its outcome");
            if (needsKey) {
                header.put("required", true);
            }
            header.set("schema", Json.schema("string"));
        }
        if (!call.exceptions().isEmpty()) {
            ObjectNode thrown = Json.schema("object");
            thrown.putObject("properties").set("exception", exceptions.schema());
            ObjectNode problem = Json.object();
            problem.putArray("allOf").add(Json.reference(OpenApi.PROBLEM)).add(thrown);
            OpenApi.response(operation, "409", "A declared exception, or a refusal", Problem.MEDIA_TYPE, problem);
        }
        return new Route(
                call.isReadOnly() ? Route.Kind.READ : Route.Kind.WRITE,
                at,
                operation,
                call.isPlain(),
                request -> answer(request, withReceipt));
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

    private CompletableFuture<Route.Reply> answer(Route.Request request, boolean withReceipt) {
        Optional<CallKey> key = key(request);
        if (needsKey && key.isEmpty()) {
            throw new Mistake("This gateway requires the header " + KEY + " for writes, as in '" + KEY
                    + ": order-17'. Give each call a new key, such as a UUID, and send the same key with its retries");
        }
        byte[] body = request.body().takeAll();
        Object values = arguments.reader().apply(body.length == 0 ? Json.object() : Json.read(body));
        byte[] operation = encode((Object[]) values);
        BftClient keyed = key.filter(any -> !call.isReadOnly())
                .map(once -> once.on(client))
                .orElse(client);
        boolean isRepeatable = call.isReadOnly() || key.isPresent();
        if (withReceipt) {
            return Futures.then(
                    keyed.invokeWithReceipt(operation),
                    (receipt, failure) -> failure == null
                            ? CompletableFuture.completedFuture(reply(request, () -> resultWith(receipt), isRepeatable))
                            // The client cannot know that a dropped receipt was only that of a read.
                            : CompletableFuture.failedFuture(
                                    failure instanceof Problem && call.isReadOnly()
                                            ? Problem.resultDropped()
                                            : failure));
        }
        return Futures.then(
                call.isReadOnly() ? client.read(operation) : keyed.invoke(operation),
                (answer, failure) -> failure == null
                        ? CompletableFuture.completedFuture(reply(request, () -> decode(answer), isRepeatable))
                        : CompletableFuture.failedFuture(explain(failure)));
    }

    private byte[] encode(Object[] values) {
        try {
            return RemoteMethod.through(client, () -> call.encoder().apply(values));
        } catch (UnfitException e) {
            throw new Problem(ProblemKind.REFUSED, e.getMessage());
        }
    }

    /** Adds to the remedy for a full journal that the retry needs a new key. Beside a receipt, a refusal has to stay as signed. */
    private Problem explain(Throwable failure) {
        return failure instanceof InvocationException refusal && Journal.isFull(refusal)
                ? new Problem(
                        ProblemKind.REFUSED,
                        "This client's share of the journal has no room for the call, so the call has not run."
                                + " Wait until old entries expire, or raise the limit journalMib. Then retry with a new "
                                + KEY)
                : Problem.of(failure, mayThrow());
    }

    boolean mayThrow() {
        return !call.exceptions().isEmpty() || Fates.mayHideRefusals(client);
    }

    private Json.Content resultWith(Receipt receipt) {
        try {
            Json.Content value = decode(receipt.result());
            return out -> {
                out.writeStartObject();
                out.writeName("result");
                value.writeTo(out);
                if (storedNames.isPresent()) {
                    out.writePOJOProperty(SIGNED_AS, storedNames.get());
                }
                out.writeStringProperty(RECEIPT, receipt.toText());
                out.writeEndObject();
            };
        } catch (InvocationException | Problem e) {
            Problem problem = Problem.of(e, mayThrow()).with(RECEIPT, out -> out.writeString(receipt.toText()));
            throw storedNames.isEmpty() ? problem : problem.with(SIGNED_AS, out -> out.writeTree(storedNames.get()));
        }
    }

    private static Route.Reply reply(Route.Request request, Supplier<Json.Content> answer, boolean isRepeatable) {
        try {
            return request.reply(answer.get());
        } catch (Problem e) {
            if (e.hasMore()) {
                return thrown(request, e);
            }
            throw e.kind() == ProblemKind.RESULT_DROPPED && !isRepeatable
                    ? new Problem(
                            ProblemKind.NO_RESULT,
                            "The call has run, but the gateway has too little memory for its result. Give such calls an "
                                    + KEY)
                    : e;
        }
    }

    /** A declared exception or a receipt needs memory like a result. The outcome is the same, whether or not it gets that memory. */
    private static Route.Reply thrown(Route.Request request, Problem exception) {
        try {
            return new Route.Reply(
                    request.answers().get().add(exception::writeTo), Optional.of(exception), Optional.empty());
        } catch (Problem e) {
            if (exception.kind() == ProblemKind.NO_RESULT) {
                throw exception.withoutMore();
            }
            throw e.kind() == ProblemKind.RESULT_DROPPED
                    ? Problem.full()
                    : new Problem(ProblemKind.REFUSED, exception.getMessage());
        }
    }

    /** Throws a {@link Problem} if the method has not returned, or its result cannot be read. */
    Json.Content decode(byte[] answer) {
        try {
            Object value = RemoteMethod.through(client, () -> call.decoder().decode(answer));
            return out -> result.write(value, out);
        } catch (InvocationException | Problem e) {
            throw Problem.of(e);
        } catch (Exception e) {
            if (call.exceptions().containsKey(e.getClass())) {
                String detail = Objects.toString(e.getMessage(), e.getClass().getSimpleName());
                throw new Problem(ProblemKind.EXCEPTION, detail).with("exception", out -> exceptions.write(e, out));
            }
            throw unreadable(e);
        }
    }

    /** The method has returned, but reading its result has failed. */
    static Problem unreadable(Exception why) {
        return new Problem(
                ProblemKind.NO_RESULT,
                "The call has run, but the gateway cannot read its result (" + why.getMessage()
                        + "). Give the gateway the interface that the replicas have");
    }
}

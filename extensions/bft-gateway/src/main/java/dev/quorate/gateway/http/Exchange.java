package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Body;
import dev.quorate.gateway.api.Events;
import dev.quorate.gateway.api.Futures;
import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Route;
import dev.quorate.gateway.api.Routes;
import dev.quorate.operator.inspect.ProblemKind;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** One request and its answer. For the event loop only. */
final class Exchange {
    private static final String LIVE = "/live";
    private static final String READY = "/ready";
    private static final String READABLE = "/readable";
    private static final String METRICS = "/metrics";
    private static final List<String> OPEN_PATHS = List.of(LIVE, READY, READABLE, METRICS);
    private static final String TEXT = "text/plain; charset=utf-8";

    private final Connection connection;
    private final Shared shared;
    private final HttpRequest head;
    private final String id;
    private final long startNanos = System.nanoTime();
    private Target target;

    /** Null for the probes and the metrics, and until the request is admitted. */
    private Route route;

    private Body body;

    /** Withdraws the step that is in flight; null if there is none. */
    private Runnable withdrawal;

    private boolean hasToken;
    private boolean isReceived;
    private boolean isAnswered;
    private boolean isSent;
    private boolean isLast;

    Exchange(Connection connection, Shared shared, HttpRequest head) {
        this.connection = connection;
        this.shared = shared;
        this.head = head;
        this.id = RequestLog.id(head.headers().get(Responses.REQUEST_ID));
        this.body = new Body(connection::reserve);
    }

    // --- the request

    /** After an early refusal, the rest is read and dropped. Closing at once could reset the connection before the caller reads why. */
    void receive(HttpObject message) {
        if (isReceived) {
            isLast = true; // A pipelined request is not run. Its caller learns that from the header Connection.
            return;
        }
        boolean isBroken = message.decoderResult().isFailure();
        isReceived = isBroken || message instanceof LastHttpContent;
        isLast |= isBroken || !HttpUtil.isKeepAlive(head);
        if (isAnswered) {
            finish();
            return;
        }
        try {
            if (isBroken) {
                throw RequestDecoder.problem(message);
            } else if (message instanceof HttpContent content) {
                append(content);
            } else {
                admit();
            }
        } catch (Problem e) {
            isLast = true;
            fail(e);
            return;
        }
        if (isReceived) {
            dispatch();
        }
    }

    private void admit() {
        target = Target.of(head);
        if (!List.of(LIVE, READY, READABLE).contains(target.path())) {
            shared.guard().requireOwn(target.host(), head.headers(), connection.isTls());
            if (!target.path().equals(METRICS)) {
                shared.guard().requireToken(head.headers(), false);
                hasToken = true;
                route = shared.routes().find(target.path());
                shared.capacity().admit(connection);
            }
        }
        if (!methods().contains(head.method().name())) {
            throw new Problem(ProblemKind.WRONG_METHOD, "Use " + methods().get(0) + " for this path");
        }
        shared.capacity().requireFit(HttpUtil.getContentLength(head, 0L));
        if (is(Route.Kind.WRITE) || is(Route.Kind.OUTCOME)) {
            shared.guard().requireToken(head.headers(), true);
        } else if (is(Route.Kind.WATCH)) {
            isLast = true;
            shared.capacity().admitWatch(connection);
        }
        if (HttpUtil.is100ContinueExpected(head)) {
            connection.proceed();
        }
    }

    boolean hasToken() {
        return hasToken;
    }

    private boolean is(Route.Kind kind) {
        return route != null && route.kind() == kind;
    }

    private List<String> methods() {
        return route == null || route.verb().equals("GET") ? List.of("GET", "HEAD") : List.of(route.verb());
    }

    /** Only a call has use for a body. */
    private void append(HttpContent content) {
        if (head.method().equals(HttpMethod.POST)) {
            byte[] bytes = ByteBufUtil.getBytes(content.content());
            shared.capacity().requireFit(body.length() + bytes.length);
            body.write(bytes, 0, bytes.length);
        }
    }

    private void dispatch() {
        connection.stopDeadline();
        if (is(Route.Kind.WATCH)) {
            start();
        } else if (route != null) {
            shared.capacity().queue(route).add(this);
        } else {
            connection.later(this::report); // By then, pipelined requests have been seen and dropped.
        }
    }

    private void report() {
        switch (target.path()) {
            case METRICS ->
                sendWhole(200, Meters.MEDIA_TYPE, Body.of(shared.meters().scrape()));
            case LIVE -> answerProbe(shared.health().failure(), "running");
            case READY -> answerProbe(shared.health().whyNotReady(), "ready");
            default -> answerProbe(shared.health().whyNotReadable(), "readable");
        }
    }

    private void answerProbe(Optional<String> whyNot, String yes) {
        sendWhole(whyNot.isEmpty() ? 200 : 503, TEXT, Body.of(whyNot.orElse(yes) + "\n"));
    }

    /** The request has its turn. It starts once all ready sockets are read, so that their calls reach the replicas together. */
    void start() {
        Route.Request request =
                new Route.Request(target.query(), head.headers()::getAll, body, connection.account()::newAnswer);
        connection.later(() -> await(body.length(), () -> route.answer(request)));
    }

    private void await(long inputBytes, Supplier<CompletableFuture<Route.Reply>> step) {
        connection.stopDeadline();
        CompletableFuture<Route.Reply> reply = new CompletableFuture<>();
        Futures.onEnd(reply, (done, failure) -> connection.later(() -> answer(done, failure)));
        Workers workers = route.isPlain() ? shared.shortcut()::start : shared.workers();
        Runnable dequeue = workers.submit(inputBytes, () -> Futures.completeWith(reply, step));
        withdrawal = () -> {
            dequeue.run();
            reply.cancel(false);
        };
    }

    // --- the answer

    private void answer(Route.Reply reply, Throwable failure) {
        withdrawal = null;
        RouteQueue queue = shared.capacity().queue(route);
        if (failure != null) {
            Problem problem = Problem.of(failure);
            boolean isDropped = problem.kind() == ProblemKind.RESULT_DROPPED;
            if (isDropped || problem.kind() == ProblemKind.NO_RESULT) {
                queue.onAnswer(Long.MAX_VALUE);
            }
            fail(isDropped && !is(Route.Kind.WRITE) ? Problem.full() : problem);
        } else if (reply.rest().isPresent()) {
            stream(reply.body(), reply.rest().get());
        } else {
            queue.onAnswer(reply.body().length());
            int status = record(reply.problem());
            sendWhole(status, status == 200 ? Routes.JSON : Problem.MEDIA_TYPE, reply.body());
        }
        queue.remove(this);
    }

    /** The next changes are fetched only when these are out, so a slow reader holds one event. */
    private void stream(Body event, Supplier<CompletableFuture<Route.Reply>> rest) {
        try {
            shared.guard().requireToken(head.headers(), false); // The token may have been withdrawn since.
        } catch (Problem e) {
            fail(e);
            return;
        }
        if (!isAnswered) {
            record(Optional.empty());
            sendHead(Responses.stream(head));
        }
        if (head.method().equals(HttpMethod.HEAD)) {
            sendLast(event);
        } else {
            connection.send(event, false, () -> await(0, rest));
        }
    }

    void fail(Problem problem) {
        body = null;
        isLast |= !isReceived;
        int status = record(Optional.of(problem));
        if (!isAnswered
                && is(Route.Kind.WATCH)
                && (status == 429 || status == 504)
                && Events.needsStream(head.headers()::getAll)) {
            sendHead(Responses.stream(head));
        }
        if (isAnswered) {
            sendLast(Events.last(problem));
        } else {
            sendWhole(status, Problem.MEDIA_TYPE, Body.of(problem.toJson()));
        }
    }

    /** Tells the log and the metrics of the answer, and returns its status. */
    private int record(Optional<Problem> problem) {
        int status = problem.map(some -> some.kind().status()).orElse(200);
        long nanos = System.nanoTime() - startNanos;
        Supplier<String> line = () -> this + " " + status + " " + TimeUnit.NANOSECONDS.toMillis(nanos) + " ms";
        problem.ifPresentOrElse(
                some -> shared.log().problem(hasToken, line, some),
                () -> shared.log().info(hasToken, line));
        if (nanos >= RequestLog.SLOW_NANOS && (is(Route.Kind.WRITE) || is(Route.Kind.READ))) {
            shared.log().slow(line.get(), shared.health()::position);
        }
        if (!isAnswered) {
            shared.meters().onAnswer(route == null ? "" : route.path(), status, nanos);
        }
        return status;
    }

    private void sendWhole(int status, String mediaType, Body content) {
        HttpResponse response = Responses.whole(status, mediaType, content.length());
        if (status == ProblemKind.WRONG_METHOD.status()) {
            response.headers().set(HttpHeaderNames.ALLOW, String.join(", ", methods()));
        }
        sendHead(response);
        sendLast(content);
    }

    private void sendHead(HttpResponse response) {
        isAnswered = true;
        isLast |= shared.health().isDraining();
        response.headers()
                .set(Responses.REQUEST_ID, id)
                .set(HttpHeaderNames.CONNECTION, isLast ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
        connection.write(response);
    }

    private void sendLast(Body content) {
        connection.send(head.method().equals(HttpMethod.HEAD) ? Body.of("") : content, true, () -> {
            isSent = true;
            finish();
        });
    }

    // --- ends

    private void finish() {
        if (isSent && isReceived && isLast) {
            connection.close();
        } else if (isSent && isReceived) {
            connection.awaitNextRequest();
        }
    }

    /** The caller sends no more. Returns whether its answer is still to be sent. A watcher is taken to have left, which frees its place. */
    boolean outlastsInput() {
        isLast = true;
        return isReceived && !isSent && !is(Route.Kind.WATCH);
    }

    /** The caller has missed its deadline. */
    void expire() {
        String time = Capacity.PATIENCE.toSeconds() + " seconds";
        if (!isAnswered) {
            fail(new Problem(ProblemKind.TOO_SLOW, "Send the body within " + time));
        } else if (!isSent) {
            connection.drop("stalled", "the caller has not read its answer within " + time);
        }
    }

    /** The gateway stops. Between two events, a stream gets its last chunk, so that its reader sees no error. */
    void stop() {
        isLast = true;
        if (is(Route.Kind.WATCH)) {
            if (isAnswered && withdrawal != null) {
                sendLast(Body.of(""));
            }
            connection.close();
        }
    }

    /** The connection has closed. */
    void abandon() {
        if (withdrawal != null) {
            withdrawal.run();
        }
        if (route != null) {
            shared.capacity().queue(route).remove(this);
        }
        if (!isAnswered) {
            shared.log().info(hasToken, () -> this + " closed before its answer");
        }
    }

    /** How the log names the request. An unknown path or method may be the caller's data, like the query. */
    @Override
    public String toString() {
        String method = head.method().name();
        boolean isKnown = target != null
                && (OPEN_PATHS.contains(target.path()) || shared.routes().has(target.path()));
        return id + " " + connection.peer() + " "
                + (List.of("GET", "HEAD", "POST").contains(method) ? method : "-") + " "
                + (isKnown ? target.path() : "-")
                + RequestLog.trace(head.headers().get("traceparent"));
    }
}

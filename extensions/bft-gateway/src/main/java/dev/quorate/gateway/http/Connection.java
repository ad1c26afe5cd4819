package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Route;
import dev.quorate.gateway.api.Routes;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One caller's connection, which carries one request at a time. Whenever it waits for the caller, it has a deadline. While it waits for
 * the cluster, the client's timeout applies. For the event loop only.
 */
final class Connection extends SimpleChannelInboundHandler<HttpObject> {
    private static final String FULL = "The gateway holds too many large messages. Try again later";

    private final Channel channel;
    private final Routes routes;
    private final Guard guard;
    private final Capacity capacity;

    /** Null between requests. */
    private Exchange exchange;

    private Future<?> deadline;
    private boolean isLast;
    private int heldBytes;

    private Connection(Channel channel, Routes routes, Guard guard, Capacity capacity) {
        this.channel = channel;
        this.routes = routes;
        this.guard = guard;
        this.capacity = capacity;
    }

    static void serve(Channel channel, Routes routes, Guard guard, Capacity capacity) {
        Connection connection = new Connection(channel, routes, guard, capacity);
        channel.pipeline().addLast(new RequestDecoder(), new HttpResponseEncoder(), connection);
        capacity.accept(connection);
        connection.awaitCaller();
        ignore(channel.closeFuture().addListener(closed -> connection.release()));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (!channel.isOpen()) {
            return;
        } else if (exchange == null && message instanceof HttpRequest head) {
            exchange = new Exchange(head);
            awaitCaller();
        }
        if (exchange == null || exchange.isReceived) {
            isLast = true; // A pipelined request is not run. Its caller learns that from the header Connection.
        } else {
            exchange.receive(message);
        }
    }

    /** A caller that resets its connection or fails its handshake is not worth a line in the log. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        close();
    }

    /** Lets a call finish, and ends anything else. */
    void stop() {
        isLast = true;
        if (exchange == null || (exchange.route != null && exchange.route.isWatch())) {
            close();
        }
    }

    Future<?> closed() {
        return channel.closeFuture();
    }

    void close() {
        ignore(channel.close());
    }

    private void release() {
        deadline.cancel(false);
        hold(0);
        capacity.remove(this);
        if (exchange != null && exchange.pending != null) {
            exchange.pending.cancel(false);
        }
    }

    private void hold(int bytes) {
        capacity.hold(bytes - heldBytes);
        heldBytes = bytes;
    }

    private void awaitCaller() {
        if (deadline != null) {
            deadline.cancel(false);
        }
        deadline = channel.eventLoop().schedule(this::expire, Capacity.PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    }

    private void expire() {
        if (exchange != null && !exchange.isReceived && !exchange.isAnswered) {
            exchange.fail(new Problem(
                    Problem.Kind.TOO_SLOW, "Send the body within " + Capacity.PATIENCE.toSeconds() + " seconds"));
        }
        close();
    }

    /** A connection that fails is closed, and nothing else is to be done. */
    private static void ignore(java.util.concurrent.Future<?> unused) {}

    /** One request and its answer. */
    private final class Exchange {
        private final HttpRequest head;
        private Route route;
        private Map<String, List<String>> query;
        private ByteArrayOutputStream body = new ByteArrayOutputStream();
        private CompletableFuture<Route.Reply> pending;
        private boolean isReceived;
        private boolean isAnswered;
        private boolean isSent;

        Exchange(HttpRequest head) {
            this.head = head;
        }

        /** After an early refusal, the rest is read and dropped. Closing at once could reset the connection before the caller reads why. */
        void receive(HttpObject message) {
            boolean isBroken = message.decoderResult().isFailure();
            isReceived = isBroken || message instanceof LastHttpContent;
            isLast |= isBroken || !HttpUtil.isKeepAlive(head);
            if (isAnswered) {
                finish();
                return;
            }
            try {
                if (isBroken) {
                    throw new Problem(
                            Problem.Kind.INVALID_REQUEST,
                            "This is not valid HTTP, or its URL exceeds 4 KiB, or its headers 8 KiB or "
                                    + RequestDecoder.MAX_HEADERS + " lines");
                } else if (message instanceof HttpContent content) {
                    append(content);
                } else {
                    begin();
                }
            } catch (Problem e) {
                isLast = true;
                body = null;
                fail(e);
                return;
            }
            if (isReceived) {
                Route.Request request =
                        new Route.Request(query, head.headers()::getAll, body.toByteArray(), channel.eventLoop());
                body = null;
                await(route.answer(request));
            }
        }

        private void begin() {
            guard.check(head.headers(), channel.pipeline().get(SslHandler.class) != null);
            capacity.admit(Connection.this);
            try {
                QueryStringDecoder uri =
                        QueryStringDecoder.builder().semicolonIsNormalChar(true).build(head.uri());
                route = routes.find(head.method().name(), uri.path());
                query = uri.parameters();
                // Netty would read raw bytes as Latin-1, and replace invalid UTF-8. Either would name another key.
                if (head.uri().chars().anyMatch(c -> c > '~')
                        || query.toString().contains("\uFFFD")) {
                    throw new IllegalArgumentException("not UTF-8");
                }
            } catch (IllegalArgumentException e) {
                throw new Problem(Problem.Kind.INVALID_REQUEST, "Percent-encode the URL, in UTF-8");
            }
            capacity.requireFit(HttpUtil.getContentLength(head, 0L));
            if (route.isWatch()) {
                isLast = true;
                capacity.admitWatch(Connection.this);
            }
            if (HttpUtil.is100ContinueExpected(head)) {
                ignore(channel.writeAndFlush(Responses.proceed()));
            }
        }

        private void append(HttpContent content) {
            int bytes = body.size() + content.content().readableBytes();
            capacity.requireFit(bytes);
            if (!capacity.hasRoom(bytes, heldBytes)) {
                throw new Problem(Problem.Kind.OVERLOADED, FULL);
            }
            hold(bytes);
            body.writeBytes(ByteBufUtil.getBytes(content.content()));
        }

        private void await(CompletableFuture<Route.Reply> reply) {
            deadline.cancel(false);
            pending = reply;
            ignore(reply.whenComplete((done, failure) -> {
                if (channel.eventLoop().inEventLoop()) {
                    answer(done, failure);
                } else {
                    channel.eventLoop().execute(() -> answer(done, failure));
                }
            }));
        }

        private void answer(Route.Reply reply, Throwable failure) {
            pending = null;
            if (!channel.isOpen()) {
                return;
            } else if (failure != null) {
                fail(Problem.of(failure));
            } else if (!capacity.hasRoom(reply.body().length, heldBytes)) {
                fail(
                        route.verb().equals("GET")
                                ? new Problem(Problem.Kind.OVERLOADED, FULL)
                                : new Problem(
                                        Problem.Kind.NO_RESULT,
                                        "The call has run, but the gateway has no room for its result. Repeat it if it only reads, or has an Idempotency-Key"));
            } else if (reply.rest().isPresent()) {
                if (!isAnswered) {
                    ignore(channel.write(Responses.stream()));
                }
                // The next changes are fetched only when these are out, so a slow reader holds one event.
                Supplier<CompletableFuture<Route.Reply>> rest = reply.rest().get();
                send(Responses.part(reply.body()), reply.body().length, () -> await(rest.get()));
            } else {
                sendLast(Responses.whole(head, HttpResponseStatus.OK, reply.body(), isLast), reply.body().length);
            }
        }

        void fail(Problem problem) {
            byte[] text;
            try {
                text = isAnswered ? Responses.event(problem) : problem.toJson();
            } catch (RuntimeException e) {
                fail(Problem.of(e)); // The fields of a declared exception may have no JSON.
                return;
            }
            if (!capacity.hasRoom(text.length, heldBytes)) {
                // Only a declared exception can be large, and its call was undone.
                fail(new Problem(Problem.Kind.OVERLOADED, FULL));
                return;
            }
            HttpResponseStatus status =
                    HttpResponseStatus.valueOf(problem.kind().status());
            isLast |= !isReceived;
            sendLast(isAnswered ? Responses.part(text) : Responses.whole(head, status, text, isLast), text.length);
        }

        private void sendLast(HttpObject message, int bytes) {
            send(message, bytes, () -> {
                isSent = true;
                finish();
            });
        }

        private void send(HttpObject message, int bytes, Runnable then) {
            isAnswered = true;
            hold(bytes);
            awaitCaller();
            ignore(channel.writeAndFlush(message).addListener(written -> {
                if (written.isSuccess() && channel.isOpen()) {
                    hold(0);
                    then.run();
                } else {
                    close();
                }
            }));
        }

        private void finish() {
            if (isSent && isReceived && isLast) {
                close();
            } else if (isSent && isReceived) {
                exchange = null;
                awaitCaller();
            }
        }
    }
}

package dev.quorate.gateway.http;

import dev.quorate.gateway.api.Body;
import dev.quorate.gateway.api.Problem;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * One caller's connection, which carries one {@link Exchange} at a time. Whenever it waits for the caller, it has a deadline. While it
 * waits for the cluster, the client's timeout applies. For the event loop only.
 */
final class Connection extends SimpleChannelInboundHandler<HttpObject> {
    /** A caller that moves fewer bytes in a second is stalling. */
    private static final int PROGRESS_BYTES = 256 << 10;

    private final Channel channel;
    private final Shared shared;
    private final Memory.Account account;
    private final String peer;

    /** Null between requests. */
    private Exchange exchange;

    /** Null while the caller waits for the gateway. */
    private Future<?> deadline;

    private int idleTicks;
    private int movedBytes;

    private Connection(Channel channel, Shared shared) {
        this.channel = channel;
        this.shared = shared;
        this.account = shared.capacity().memory().new Account();
        this.peer = channel.remoteAddress() instanceof InetSocketAddress address
                ? NetUtil.toSocketAddressString(address)
                : "-";
    }

    static void serve(Channel channel, Shared shared) {
        Connection connection = new Connection(channel, shared);
        channel.pipeline().addLast(new RequestDecoder(), new HttpResponseEncoder(), connection);
        shared.capacity().accept(connection);
        connection.awaitCaller();
        ignore(channel.closeFuture().addListener(closed -> connection.release()));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
        if (!channel.isOpen()) {
            return;
        } else if (exchange == null && message instanceof HttpRequest head) {
            exchange = new Exchange(this, shared, head);
            awaitCaller();
        }
        if (exchange != null) {
            exchange.receive(message);
        }
    }

    /** A caller that has closed its half may still want its answer (RFC 9112, 9.6). */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent && (exchange == null || !exchange.outlastsInput())) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
        onFailure(thrown);
    }

    private void onFailure(Throwable thrown) {
        Throwable cause = thrown instanceof CodecException && thrown.getCause() != null ? thrown.getCause() : thrown;
        switch (cause) {
            case Error _ -> {
                shared.health().fail("its network thread threw " + cause);
                close();
            }
            case SSLException _ ->
                drop("tls", cause instanceof NotSslRecordException ? "the caller has to use https" : alertIn(cause));
            case IOException _ -> close(); // The caller has left.
            default -> drop("failed", RequestLog.describe(cause));
        }
    }

    /** Other messages may quote what the caller has sent, even its token. */
    private static String alertIn(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        return message.matches("[(\\w) ]*Received fatal alert: \\w+")
                ? message
                : failure.getClass().getName();
    }

    /** Runs a step on the event loop, if the connection is still open then. On any thread. */
    void later(Runnable step) {
        channel.eventLoop().execute(guarded(step));
    }

    private Runnable guarded(Runnable step) {
        return () -> {
            try {
                if (channel.isOpen()) {
                    step.run();
                }
            } catch (RuntimeException | Error e) {
                onFailure(e);
            }
        };
    }

    Memory.Account account() {
        return account;
    }

    boolean isTls() {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    String peer() {
        return peer;
    }

    // --- moving bytes

    /** Counts a part of a request's body, or throws a {@link Problem}. */
    void reserve(int bytes) {
        onMoved(bytes);
        if (!account.tryTake(bytes)) {
            shared.capacity().closeStalled();
            if (!account.tryTake(bytes)) {
                throw Problem.full();
            }
        }
    }

    /** The head leaves with the first piece of its body. */
    void write(HttpResponse head) {
        ignore(channel.write(head));
    }

    void proceed() {
        ignore(channel.writeAndFlush(Responses.proceed()));
    }

    /** Sends a body piece by piece, each when the socket has taken the one before. */
    void send(Body body, boolean isEnd, Runnable then) {
        awaitCaller();
        account.keep(body.length());
        sendPiece(body, isEnd, then);
    }

    private void sendPiece(Body body, boolean isEnd, Runnable then) {
        ByteBuf piece = Unpooled.wrappedBuffer(body.take());
        onMoved(piece.readableBytes());
        HttpContent content =
                isEnd && body.length() == 0 ? new DefaultLastHttpContent(piece) : new DefaultHttpContent(piece);
        ignore(channel.writeAndFlush(content).addListener(written -> {
            account.keep(body.length());
            if (!channel.isOpen()) {
                return;
            } else if (!written.isSuccess()) {
                onFailure(written.cause());
            } else if (body.length() > 0) {
                // Netty runs a chain of plain tasks for up to a second before it serves other sockets.
                ignore(channel.eventLoop().schedule(guarded(() -> sendPiece(body, isEnd, then)), 0, TimeUnit.SECONDS));
            } else {
                then.run();
            }
        }));
    }

    // --- time

    private void onMoved(int bytes) {
        movedBytes += bytes;
        if (movedBytes >= PROGRESS_BYTES) {
            movedBytes = 0;
            idleTicks = 0;
        }
    }

    void tick() {
        idleTicks++;
    }

    boolean isStalled() {
        return deadline != null && idleTicks >= Capacity.TICKS_PER_SECOND && account.isLarge();
    }

    private void awaitCaller() {
        stopDeadline();
        idleTicks = 0;
        deadline = channel.eventLoop().schedule(this::expire, Capacity.PATIENCE.toNanos(), TimeUnit.NANOSECONDS);
    }

    void stopDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
    }

    private void expire() {
        if (exchange != null) {
            exchange.expire();
        }
        close();
    }

    // --- ends

    void awaitNextRequest() {
        exchange = null;
        awaitCaller();
    }

    /** Lets a call finish, and ends anything else. */
    void stop() {
        if (exchange == null) {
            close();
        } else {
            exchange.stop();
        }
    }

    /** Closes the connection at once, and tells the log and the metrics why. */
    void drop(String reason, String detail) {
        shared.meters().onDropped(reason);
        shared.log()
                .warn(
                        hasToken(),
                        reason,
                        () -> (exchange == null ? peer() : exchange.toString()) + " closed, " + reason + ": " + detail);
        cutOff();
    }

    /** TLS would keep the connection and its memory while it tries to send its last message, and then log a warning. */
    private void cutOff() {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        ignore(tls == null ? channel.close() : tls.close());
    }

    Future<?> closed() {
        return channel.closeFuture();
    }

    void close() {
        ignore(channel.close());
        if (!hasToken()) {
            cutOff();
        }
    }

    private boolean hasToken() {
        return exchange != null && exchange.hasToken();
    }

    private void release() {
        stopDeadline();
        account.close();
        shared.capacity().remove(this);
        if (exchange != null) {
            exchange.abandon();
        }
    }

    /** A connection that fails is closed, and nothing else is to be done. */
    private static void ignore(java.util.concurrent.Future<?> unused) {}
}

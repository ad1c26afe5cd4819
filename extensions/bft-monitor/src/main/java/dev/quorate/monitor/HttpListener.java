package dev.quorate.monitor;

import dev.quorate.monitor.Pages.Answer;
import dev.quorate.transport.channel.QuietSockets;
import dev.quorate.transport.thread.IoThreads;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;

/**
 * A small HTTP server that silent connections cannot block. A connection carries one request, takes up no thread until that has
 * arrived, and is closed at a deadline. When there are too many, the oldest one makes room. All threads are daemons.
 */
final class HttpListener implements AutoCloseable {
    static final int MAX_CONNECTIONS = 64;
    private static final int THREADS = 4;
    private static final long STOP_TIMEOUT_MILLIS = 2000;

    private final Duration lifetime;
    private final BiFunction<HttpRequest, InetAddress, Answer> pages;
    private final EventLoopGroup loop = IoThreads.eventLoops("quorate-http-io", 1);
    private final ExecutorService threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_CONNECTIONS),
            new DefaultThreadFactory("quorate-http", true));
    private final InetSocketAddress address;

    // Both in the order of their arrival. For the event loop only.
    private final Set<Channel> silent = new LinkedHashSet<>();
    private final Set<Channel> asking = new LinkedHashSet<>();

    /**
     * @param lifetime for the request and its answer together
     * @param pages answers a request that came from an address; may block
     * @throws BindException if it cannot listen there
     */
    HttpListener(InetSocketAddress at, Duration lifetime, BiFunction<HttpRequest, InetAddress, Answer> pages)
            throws IOException {
        this.lifetime = lifetime;
        this.pages = pages;
        ChannelFuture bound = IoThreads.bind(QuietSockets.server(loop, this::accept), at);
        if (!bound.isSuccess()) {
            close();
            throw cannotListen(at, bound.cause());
        }
        address = (InetSocketAddress) bound.channel().localAddress();
    }

    private static BindException cannotListen(InetSocketAddress at, Throwable cause) {
        BindException failure = new BindException("cannot listen at "
                + NetUtil.toSocketAddressString(at.getHostString(), at.getPort()) + " for HTTP ("
                + (at.isUnresolved() ? "unknown host" : cause.getMessage())
                + "): choose a free port and an address of this machine");
        failure.initCause(cause);
        return failure;
    }

    InetSocketAddress address() {
        return address;
    }

    private void accept(SocketChannel channel) {
        if (silent.size() + asking.size() >= MAX_CONNECTIONS) {
            Set<Channel> from = silent.isEmpty() ? asking : silent;
            Channel oldest = from.iterator().next();
            from.remove(oldest);
            ignore(oldest.close());
        }
        silent.add(channel);
        Future<?> deadline =
                channel.eventLoop().schedule(() -> ignore(channel.close()), lifetime.toNanos(), TimeUnit.NANOSECONDS);
        ignore(channel.closeFuture().addListener(closed -> {
            deadline.cancel(false);
            silent.remove(channel);
            asking.remove(channel);
        }));
        // The decoder bounds the request line and the headers. Bodies are discarded.
        channel.pipeline().addLast(new HttpRequestDecoder(), new HttpResponseEncoder(), new Exchange(channel));
    }

    /** A connection that fails is closed, and nothing else is to be done. */
    private static void ignore(Future<?> unused) {}

    /** The one request of a connection. */
    private final class Exchange extends SimpleChannelInboundHandler<HttpObject> {
        private final SocketChannel channel;

        Exchange(SocketChannel channel) {
            this.channel = channel;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject message) {
            if (!(message instanceof HttpRequest request) || !silent.remove(channel)) {
                return;
            }
            asking.add(channel);
            // A client may close its side once it has sent the request.
            channel.config().setAllowHalfClosure(true);
            if (request.decoderResult().isFailure()) {
                send(request, Answer.text(400, "this is not a valid HTTP request, or it is too long\n"));
                return;
            }
            InetAddress from = channel.remoteAddress().getAddress();
            try {
                threads.execute(() -> {
                    if (channel.isActive()) {
                        send(request, pages.apply(request, from));
                    }
                });
            } catch (RejectedExecutionException e) {
                send(request, Answer.text(503, "too many requests\n"));
            }
        }

        private void send(HttpRequest request, Answer answer) {
            byte[] body = answer.body().getBytes(StandardCharsets.UTF_8);
            FullHttpResponse response = new DefaultFullHttpResponse(
                    HttpVersion.HTTP_1_1,
                    HttpResponseStatus.valueOf(answer.status()),
                    request.method().equals(HttpMethod.HEAD) ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(body));
            response.headers()
                    .set(HttpHeaderNames.CONTENT_TYPE, answer.type())
                    .setInt(HttpHeaderNames.CONTENT_LENGTH, body.length)
                    .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                    .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_STORE)
                    .set(HttpHeaderNames.CONTENT_SECURITY_POLICY, "frame-ancestors 'none'")
                    .set(HttpHeaderNames.X_FRAME_OPTIONS, "DENY")
                    .set("x-content-type-options", "nosniff");
            ignore(channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE));
        }

        /** A client that resets its connection is not worth a line in the log. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ignore(context.close());
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        loop.shutdownGracefully(0, STOP_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(STOP_TIMEOUT_MILLIS);
    }
}

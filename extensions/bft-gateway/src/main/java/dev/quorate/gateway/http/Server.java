package dev.quorate.gateway.http;

import dev.quorate.core.BftClient;
import dev.quorate.core.ConfigException;
import dev.quorate.gateway.api.Api;
import dev.quorate.operator.cli.CliException;
import dev.quorate.transport.channel.QuietSockets;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Serves routes over HTTP/1.1. One thread serves all sockets, and never waits. The {@link Workers} read and write the JSON, unless a call takes the {@link Shortcut}. */
public final class Server implements AutoCloseable {
    /** How long calls may go on when the gateway has failed, and how long its thread may take to end. */
    private static final Duration BRIEFLY = Duration.ofSeconds(2);

    private final EventLoopGroup loop;
    private final WorkerThreads workers;
    private final Shared shared;
    private final Channel listener;
    private final AtomicInteger checksSinceTick = new AtomicInteger();
    private boolean isClosed;

    /**
     * Begins to listen. The server owns the capacity from now on.
     *
     * @param local the client's view for local reads, if it has one
     * @throws ConfigException if the address needs TLS
     * @throws CliException if it is not available, which may pass
     */
    public Server(
            InetSocketAddress address,
            Optional<Supplier<SslContext>> tls,
            BftClient client,
            Optional<LocalSource> local,
            List<Api> apis,
            Guard guard,
            Capacity capacity) {
        String shown = NetUtil.toSocketAddressString(address);
        if (tls.isEmpty() && !address.isUnresolved() && !address.getAddress().isLoopbackAddress()) {
            throw new ConfigException("other machines could read the token at " + shown
                    + ": give --tls-cert and --tls-key, or listen on loopback");
        }
        this.workers = new WorkerThreads();
        try {
            this.shared = Shared.of(client, local, apis, guard, capacity, workers);
        } catch (RuntimeException e) {
            workers.close();
            throw e;
        }
        this.loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("quorate-gateway", true), NioIoHandler.newFactory());
        ChannelFuture bound = QuietSockets.server(loop, channel -> {
                    tls.ifPresent(
                            context -> channel.pipeline().addLast(context.get().newHandler(channel.alloc())));
                    Connection.serve(channel, shared);
                })
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopThreads();
            throw CliException.failure(
                    "cannot listen at " + shown + " ("
                            + (address.isUnresolved()
                                    ? "unknown host"
                                    : bound.cause().getMessage()) + "): choose another port or address with --http",
                    bound.cause());
        }
        this.listener = bound.channel();
        long tickMillis = 1000 / Capacity.TICKS_PER_SECOND;
        loop.scheduleWithFixedDelay(this::tick, tickMillis, tickMillis, TimeUnit.MILLISECONDS)
                .addListener(ended -> shared.health().fail("its network thread has stopped: " + ended.cause()));
    }

    private void tick() {
        checksSinceTick.set(0);
        shared.capacity().tick();
    }

    /** Looks at every thread that the gateway needs, once a second. Returns why the gateway can no longer serve; empty if it can. */
    synchronized Optional<String> check() {
        if (isClosed) {
            return Optional.empty();
        }
        Health health = shared.health();
        health.check();
        workers.findBlocked(Health.PATIENCE_CHECKS)
                .ifPresent(thread ->
                        health.fail("service code does not return," + RequestLog.where(thread.getStackTrace())));
        if (checksSinceTick.incrementAndGet() > Health.PATIENCE_CHECKS || !listener.isOpen()) {
            health.fail("its network thread is blocked, or no longer listens");
        }
        return health.failure();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /**
     * Goes on serving until the callers have left. Closing an idle connection could cross its next request, so each one ends with an answer that says so,
     * or at its usual deadline.
     *
     * @param notice how long a load balancer may still send new connections
     */
    void drain(Duration notice) {
        shared.health().drain();
        await(listener.closeFuture(), System.nanoTime() + notice.toNanos());
        awaitClosed(shared.capacity()::connectionsExceptWatches);
    }

    /** Takes no more requests, ends the watches, and waits a while for the calls that are in flight. */
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        awaitClosed(() -> {
            var _ = listener.close();
            List<Connection> all = shared.capacity().connections();
            all.forEach(Connection::stop);
            return all;
        });
        stopThreads();
    }

    /** Waits a while for the connections that a step on the event loop returns. */
    private void awaitClosed(Callable<List<Connection>> step) {
        long end = System.nanoTime() + (shared.health().failure().isEmpty() ? Capacity.PATIENCE : BRIEFLY).toNanos();
        if (!loop.isShuttingDown()) {
            Future<List<Connection>> open = loop.submit(step);
            await(open, end);
            if (open.isSuccess()) {
                open.getNow().forEach(connection -> await(connection.closed(), end));
            }
        }
    }

    /** Every wait has an end, because the network thread may be what has failed. */
    private static void await(Future<?> future, long endNanos) {
        future.awaitUninterruptibly(Math.max(0, endNanos - System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    private void stopThreads() {
        await(loop.shutdownGracefully(0, 1, TimeUnit.SECONDS), System.nanoTime() + BRIEFLY.toNanos());
        workers.close();
    }
}

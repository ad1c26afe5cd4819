package dev.quorate.gateway.http;

import dev.quorate.core.ConfigException;
import dev.quorate.gateway.api.Routes;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Serves routes over HTTP/1.1. One thread does all the work, and never waits. */
public final class Server implements AutoCloseable {
    private final EventLoopGroup loop;
    private final Capacity capacity;
    private final Channel listener;

    /**
     * Begins to listen. The server owns the capacity from now on.
     *
     * @throws ConfigException if the address needs TLS, or is not available
     */
    public Server(InetSocketAddress address, Optional<SslContext> tls, Routes routes, Guard guard, Capacity capacity) {
        String shown = NetUtil.toSocketAddressString(address);
        if (tls.isEmpty() && !address.getAddress().isLoopbackAddress()) {
            throw new ConfigException("other machines could read the token at " + shown
                    + ": give --tls-cert and --tls-key, or listen on loopback");
        }
        this.capacity = capacity;
        this.loop = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("quorate-gateway", true), NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        tls.ifPresent(context -> channel.pipeline().addLast(context.newHandler(channel.alloc())));
                        Connection.serve(channel, routes, guard, capacity);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            stopLoop();
            throw new ConfigException(
                    "cannot listen at " + shown + " (" + bound.cause().getMessage()
                            + "): choose another port or address with --http",
                    bound.cause());
        }
        this.listener = bound.channel();
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    /** Takes no more requests, ends the watches, and waits a while for the calls that are under way. */
    @Override
    public synchronized void close() {
        if (loop.isShuttingDown()) {
            return;
        }
        listener.close().awaitUninterruptibly();
        List<Connection> open = loop.submit(() -> {
                    List<Connection> all = capacity.connections();
                    all.forEach(Connection::stop);
                    return all;
                })
                .syncUninterruptibly()
                .getNow();
        long end = System.nanoTime() + Capacity.PATIENCE.toNanos();
        for (Connection connection : open) {
            connection.closed().awaitUninterruptibly(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS);
        }
        stopLoop();
    }

    private void stopLoop() {
        loop.shutdownGracefully(0, 2, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}

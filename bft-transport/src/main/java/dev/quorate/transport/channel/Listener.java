package dev.quorate.transport.channel;

import dev.quorate.core.Address;
import dev.quorate.core.ClusterConfig.ReplicaInfo;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.runtime.ReplicaNames;
import dev.quorate.transport.thread.IoThreads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Accepts connections. Unauthenticated connections are limited, and a new one evicts the oldest, so that an attacker's
 * idle connections cannot lock members out. Thread-safe.
 */
public final class Listener {
    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final int BACKLOG = 1024;

    private final Channel server;
    private volatile ChannelSetup setup;
    private volatile boolean isClosed;
    /** Ordered by when their event loops registered them. Guarded by itself. */
    private final Set<Channel> unauthenticated = new LinkedHashSet<>();
    /** Guarded by {@link #unauthenticated}. */
    private boolean paused;

    /** Starts listening, or throws an {@link IOException} that names the address. */
    public Listener(EventLoopGroup loops, ChannelSetup setup, ReplicaInfo self) throws IOException {
        this.setup = setup;

        ServerBootstrap bootstrap = QuietSockets.server(loops, this::accept).option(ChannelOption.SO_BACKLOG, BACKLOG);
        ChannelFuture bound = IoThreads.bind(bootstrap, localAddress(self));
        if (!bound.isSuccess()) {
            throw new IOException(
                    ReplicaNames.of(self) + " cannot listen at " + Address.of(self) + ": "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        server = bound.channel();
    }

    /**
     * The address to bind: normally the configured one, so that no other interface is exposed. Binds all interfaces if
     * that address is not local, or is a host name other than localhost. This machine may resolve a name differently
     * from its peers, often to its loopback address.
     */
    private static InetSocketAddress localAddress(ReplicaInfo self) throws IOException {
        if (isLocalhost(self.host())) {
            return new InetSocketAddress(InetAddress.getLoopbackAddress(), self.port());
        }
        if (Resolver.isAddress(self.host())) {
            InetAddress address = InetAddress.getByName(self.host());
            if (address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null) {
                return new InetSocketAddress(address, self.port());
            }
        }
        LOG.atLevel(Resolver.isAddress(self.host()) ? Level.WARN : Level.INFO)
                .log(
                        "{} is not an address of this machine: {} listens on all interfaces",
                        self.host(),
                        ReplicaNames.of(self));
        return new InetSocketAddress(self.port());
    }

    /** The names that mean the loopback address everywhere (RFC 6761, section 6.3). */
    private static boolean isLocalhost(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return name.equals("localhost") || name.endsWith(".localhost");
    }

    private void accept(Channel channel) {
        ChannelSetup now = setup;
        if (!now.acceptor().hasRoom()) {
            now.rejections()
                    .rejected(
                            RejectionReason.QUOTA_EXCEEDED,
                            channel.remoteAddress(),
                            "this process has almost no file descriptors left: raise its limit (ulimit -n)");
            Channels.close(channel);
            return;
        }
        now.accept(channel, () -> known(channel));
        Channel oldest = null;
        synchronized (unauthenticated) {
            if (paused || !now.equals(setup)) {
                Channels.cutOff(channel);
                return;
            }
            unauthenticated.add(channel);
            if (unauthenticated.size() > now.limits().maxUnauthenticated()) {
                Iterator<Channel> inOrder = unauthenticated.iterator();
                oldest = inOrder.next();
                inOrder.remove();
            }
        }
        if (oldest != null) {
            now.rejections()
                    .rejected(
                            RejectionReason.QUOTA_EXCEEDED,
                            oldest.remoteAddress(),
                            "too many unauthenticated connections");
            Channels.close(oldest);
        }
        Channels.ignore(channel.closeFuture().addListener(closed -> known(channel)));
    }

    /** Stops counting the channel as unauthenticated. */
    private void known(Channel channel) {
        synchronized (unauthenticated) {
            unauthenticated.remove(channel);
        }
    }

    /**
     * Suspends accepting, so new connections wait. Closes unauthenticated connections, which would otherwise wait for
     * an answer until they time out. Established connections stay. Returns at once.
     */
    public void pause() {
        server.config().setAutoRead(false);
        synchronized (unauthenticated) {
            paused = true;
            // An event loop that is shutting down would not close these channels.
            List.copyOf(unauthenticated).forEach(Channels::cutOff);
        }
    }

    /** Accepts connections again, in another epoch. */
    public void goOn(ChannelSetup next) {
        synchronized (unauthenticated) {
            setup = next;
            paused = false;
        }
        server.config().setAutoRead(true);
    }

    /** Present if Netty has closed the socket by itself, as it does after an {@link Error} in accepting. */
    public Optional<Throwable> failure() {
        return server.isOpen() || isClosed
                ? Optional.empty()
                : Optional.of(new IOException("the listening socket has failed"));
    }

    /** Stops listening, and does what {@link #pause} does. Returns at once. */
    public void close() {
        isClosed = true;
        pause();
        Channels.ignore(server.close());
    }
}

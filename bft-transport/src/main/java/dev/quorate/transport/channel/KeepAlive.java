package dev.quorate.transport.channel;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a connection that has failed silently, so that the dialling side reconnects. Each side sends data in every
 * period, or an empty frame if it has none. After several consecutive periods without a byte from the peer, the
 * connection counts as dead.
 *
 * <p>A period in which this side did not read is not held against the peer. A pause of this process counts as one
 * period, however long it lasts.
 */
final class KeepAlive extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(KeepAlive.class);
    private static final byte[] EMPTY_FRAME = new byte[Integer.BYTES];
    private static final long MOST_PENDING_BYTES = 1 << 20;
    /** Timers are aligned to this many points per period, so that connections share wake-ups. */
    private static final int STEPS = 8;

    private final Connection connection;
    private final Rejections rejections;
    private final long periodNanos;
    private final long silentPeriods;
    /**
     * The limit on unwritten bytes, which is more than this side writes at once. Only TLS itself can exceed it, by
     * answering a peer that does not read.
     */
    private final long mostPending;

    private Future<?> next;
    private boolean received;
    private boolean sent;
    private int silent;

    /** Creates a handler that closes the connection after {@code idleTimeout} of silence, plus at most one period. */
    KeepAlive(Connection connection, Rejections rejections, Duration period, Duration idleTimeout) {
        this.connection = connection;
        this.rejections = rejections;
        this.periodNanos = period.toNanos();
        this.silentPeriods = Math.max(1, idleTimeout.dividedBy(period));
        this.mostPending = MOST_PENDING_BYTES + connection.limits().pieceBytes();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        long step = Math.max(1, periodNanos / STEPS);
        long offStep = Math.floorMod(System.nanoTime(), step);
        next = ctx.executor().schedule(() -> endPeriod(ctx), periodNanos - offStep, TimeUnit.NANOSECONDS);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        next.cancel(false);
    }

    /** TLS passes on only whole records, which a slow connection may not deliver in time. But it reports every read from the socket. */
    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        received = true;
        ctx.fireChannelReadComplete();
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        sent = true;
        Channels.ignore(ctx.write(message, promise));
    }

    private void close(String message) {
        rejections.log(LOG.atInfo(), connection.peer(), message, connection);
        connection.close();
    }

    private void endPeriod(ChannelHandlerContext ctx) {
        if (!ctx.channel().isActive()) {
            return;
        }
        if (ctx.channel().bytesBeforeWritable() > mostPending) {
            close("is closing the connection to {}, which does not read its TLS responses");
            return;
        }
        silent = received || !ctx.channel().config().isAutoRead() ? 0 : silent + 1;
        if (silent >= silentPeriods) {
            close("is closing the connection to {}, which has been silent for too long");
            return;
        }
        // If the channel is not writable, its queued data already serves as a keep-alive.
        if (!sent && ctx.channel().isWritable()) {
            Channels.ignore(ctx.writeAndFlush(Unpooled.wrappedBuffer(EMPTY_FRAME)));
        }
        received = false;
        sent = false;
        handlerAdded(ctx);
    }
}

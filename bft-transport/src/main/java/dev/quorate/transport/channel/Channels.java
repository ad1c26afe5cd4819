package dev.quorate.transport.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Utilities for Netty channels. */
final class Channels {
    private static final long CLOSE_TIMEOUT_MILLIS = 200;

    private Channels() {}

    /** Discards a future whose failure is detected elsewhere: a failed channel is closed, and the close is handled. */
    static void ignore(Future<?> future) {
        // Nothing depends on it.
    }

    /**
     * Closes a channel asynchronously. TLS first sends close_notify, so a peer that does not read is cut off after a
     * short timeout.
     */
    static void close(Channel channel) {
        ignore(channel.close());
        if (channel.isOpen()) {
            try {
                ignore(channel.eventLoop()
                        .schedule(() -> cutOff(channel), CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS));
            } catch (RejectedExecutionException e) {
                // The event loop is ending, and closes its channels itself.
            }
        }
    }

    /** Whether this side has dialled. */
    static boolean isDialled(Channel channel) {
        return channel.pipeline().get(SslHandler.class).engine().getUseClientMode();
    }

    /** Closes a channel without sending close_notify. */
    static void cutOff(Channel channel) {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls != null && channel.isOpen()) {
            // Bypass the TLS handler, which would wait for its close_notify to be written.
            ignore(tls.close());
        }
    }
}

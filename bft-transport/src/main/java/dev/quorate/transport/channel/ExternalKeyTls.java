package dev.quorate.transport.channel;

import dev.quorate.core.RejectionReason;
import dev.quorate.crypto.custody.ExternalSigner;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TLS for a member with an external key. The engine is locked while a handshake waits for the signer, so a channel that
 * closes during its handshake must not touch the engine. Otherwise any unauthenticated peer could block an event loop
 * by disconnecting.
 */
final class ExternalKeyTls extends SslHandler {
    /** The fatal alert certificate_unobtainable (RFC 6066), in the clear. A replica that cannot sign has no other way to say so. */
    private static final byte[] CANNOT_SIGN = {21, 3, 3, 0, 2, 2, 111};

    /**
     * Limits the bytes that Netty buffers while a handshake waits. Members send far less during a handshake, and the
     * largest TLS record fits.
     */
    private static final int MAX_EARLY_BYTES = 32 << 10;

    private final AtomicBoolean isAbandoned;
    private final boolean refuses;

    private ExternalKeyTls(SSLEngine engine, Executor tasks, AtomicBoolean isAbandoned, boolean refuses) {
        super(
                engine,
                step -> tasks.execute(() -> {
                    if (!isAbandoned.get()) {
                        step.run();
                    }
                }));
        this.isAbandoned = isAbandoned;
        this.refuses = refuses;
    }

    ExternalKeyTls(SSLEngine engine, Executor tasks, ExternalSigner signer) {
        this(
                engine,
                tasks,
                new AtomicBoolean(),
                !engine.getUseClientMode() && signer.failure().isPresent());
    }

    /**
     * Whether a handshake has failed with the {@link #CANNOT_SIGN} alert, which is unauthenticated. Java has no
     * exception type for it.
     */
    static boolean peerCannotSign(Throwable failure) {
        return failure instanceof SSLException
                && String.valueOf(failure.getMessage()).contains("certificate_unobtainable");
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) throws SSLException {
        if (refuses) {
            in.skipBytes(in.readableBytes());
            Channels.ignore(ctx.writeAndFlush(Unpooled.copiedBuffer(CANNOT_SIGN)));
            Channels.ignore(ctx.close());
        } else if (in.readableBytes() > MAX_EARLY_BYTES && !handshakeFuture().isDone()) {
            in.skipBytes(in.readableBytes());
            ctx.fireUserEventTriggered(
                    new Refusal(RejectionReason.QUOTA_EXCEEDED, "it sent too much during the handshake"));
        } else {
            super.decode(ctx, in, out);
        }
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws Exception {
        if (handshakeFuture().isDone()) {
            super.close(ctx, promise);
        } else {
            Channels.ignore(ctx.close(promise));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) throws Exception {
        if (handshakeFuture().isDone()) {
            super.channelInactive(ctx);
        } else {
            isAbandoned.set(true);
            ctx.fireChannelInactive();
        }
    }
}

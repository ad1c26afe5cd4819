package dev.quorate.transport.channel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Measures the share of time in which a message has begun to arrive and the rest is still on the link. Delay does not add to that, because
 * it affects the first and the last byte alike. The meter comes before TLS, which hides a record until it is complete.
 */
final class LinkMeter extends ChannelInboundHandlerAdapter {
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** The alert {@code QuorateLinkFull} has the same threshold. */
    private static final double FULL = 0.6;

    /**
     * A full link delivers a few packets at a time. If this many bytes arrive at once, the pause was due to a busy
     * sender or receiver.
     */
    private static final int BURST_BYTES = 64 << 10;

    /** A longer pause is an outage. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Notified of each period in which the link was full. */
    interface Alarm {
        void onFull(double busyRatio, double megabitsPerSecond);
    }

    private final FrameDecoder decoder;
    private final LongSupplier clock;
    private final Alarm alarm;

    private long periodStart;
    private long periodBytes;
    private long busyNanos;
    private volatile double busyRatio;

    // A pass reads all that the socket holds.
    private long passBytes;
    private long lastPassEnd;
    private long pauseNanos;
    private long framesSeen;
    private boolean awaitsRest;

    LinkMeter(FrameDecoder decoder, LongSupplier clock, Alarm alarm) {
        this.decoder = decoder;
        this.clock = clock;
        this.alarm = alarm;
        this.periodStart = clock.getAsLong();
    }

    /** The result of the last complete period. On any thread. */
    double busyRatio() {
        return busyRatio;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (passBytes == 0) {
            pauseNanos = awaitsRest ? clock.getAsLong() - lastPassEnd : 0;
        }
        passBytes += ((ByteBuf) message).readableBytes();
        ctx.fireChannelRead(message);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (passBytes > 0) {
            endPass(ctx.channel().config().isAutoRead());
        }
        ctx.fireChannelReadComplete();
    }

    private void endPass(boolean keepsReading) {
        if (passBytes < BURST_BYTES && pauseNanos < LONGEST_PAUSE_NANOS) {
            busyNanos += pauseNanos;
        }
        periodBytes += passBytes;
        passBytes = 0;
        awaitsRest = keepsReading && (decoder.frames() == framesSeen || decoder.isInsideFrame());
        framesSeen = decoder.frames();
        lastPassEnd = clock.getAsLong();
        // Keep-alives end the periods of an idle link.
        if (lastPassEnd - periodStart >= PERIOD_NANOS) {
            endPeriod(lastPassEnd - periodStart);
        }
    }

    private void endPeriod(long nanos) {
        busyRatio = (double) busyNanos / nanos;
        if (busyRatio > FULL) {
            alarm.onFull(busyRatio, 8e3 * periodBytes / nanos);
        }
        periodStart += nanos;
        periodBytes = 0;
        busyNanos = 0;
    }
}

package dev.quorate.transport.channel;

import dev.quorate.core.RejectionReason;
import dev.quorate.crypto.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.Optional;

/**
 * Splits the byte stream into messages: see {@link FrameHeader}. Empty frames are keep-alives, and are dropped here.
 *
 * <p>An invalid frame ends the connection: nothing is allocated for it, further input is ignored, and the next handler
 * gets a {@link Refusal} as a user event. A stream that ends inside a frame is no violation, since the peer may have
 * been killed.
 */
final class FrameDecoder extends ByteToMessageDecoder {
    /** The capacity that a connection's buffer may keep beyond twice its content. */
    private static final int SPARE_BYTES = 64 << 10;

    private final Reassembly reassembly = new Reassembly();
    private int maxFrameBytes;
    private boolean broken;
    private MemoryBudget budget;
    /** The bytes acquired from the budget for the incoming frame. */
    private int taken;
    /** The bytes left to skip of a frame that exceeded the budget. */
    private int skipping;

    private long frames;

    /** @param maxFrameBytes the limit for an unauthenticated peer, which applies until {@link #allow} is called */
    FrameDecoder(int maxFrameBytes) {
        allow(maxFrameBytes, maxFrameBytes, MemoryBudget.BOUNDLESS);
        setCumulator(FrameDecoder::append);
    }

    /**
     * From the next frame on, frames may have up to {@code frameBytes} bytes, and messages in several frames up to
     * {@code messageBytes}. On the channel's event loop.
     *
     * @param memory the budget that a frame counts against from its first byte until its receiver releases it
     */
    void allow(int frameBytes, int messageBytes, MemoryBudget memory) {
        budget = memory;
        taken = 0; // A partly received frame is charged to the new budget when its next byte arrives.
        maxFrameBytes = frameBytes;
        reassembly.allow(frameBytes, messageBytes);
    }

    /** Discards a partly received message, because the peer has started over. Runs on the channel's event loop. */
    void forgetPieces() {
        reassembly.clear();
    }

    /** How many frames have arrived, including pieces and keep-alives. */
    long frames() {
        return frames;
    }

    boolean isInsideFrame() {
        return actualReadableBytes() > 0;
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
        if (broken) {
            in.skipBytes(in.readableBytes());
            return;
        }
        if (skipping > 0) {
            skip(in);
            return;
        }
        if (in.readableBytes() < Integer.BYTES) {
            return;
        }
        int header = in.getInt(in.readerIndex());
        Optional<Refusal> refusal = refusal(header);
        if (refusal.isPresent()) {
            breakOff(ctx, in, refusal.get());
            return;
        }
        int length = FrameHeader.length(header);
        if (taken == 0 && length > 0 && !budget.tryAcquire(length)) {
            in.skipBytes(Integer.BYTES);
            skipping = length;
            ctx.fireUserEventTriggered(new DroppedFrame(length));
            return;
        }
        taken = length;
        if (in.readableBytes() < Integer.BYTES + length) {
            return;
        }
        taken = 0;
        in.skipBytes(Integer.BYTES);
        byte[] content = new byte[length];
        in.readBytes(content);
        frames++;
        if (FrameHeader.isPiece(header)) {
            reassembly.add(content, FrameHeader.isLast(header)).ifPresent(out::add);
        } else if (length > 0) {
            out.add(Bytes.wrap(content));
        }
    }

    /**
     * Appends input, and shrinks an oversized buffer. Netty would keep a large frame's buffer for as long as a peer
     * leaves one more byte in it.
     */
    private static ByteBuf append(ByteBufAllocator buffers, ByteBuf held, ByteBuf more) {
        if (!held.isReadable() || (more.readableBytes() <= held.writableBytes() && !isOversized(held))) {
            return MERGE_CUMULATOR.cumulate(buffers, held, more);
        }
        try {
            ByteBuf fitting = buffers.buffer(2 * held.readableBytes() + more.readableBytes())
                    .writeBytes(held)
                    .writeBytes(more);
            held.release();
            return fitting;
        } finally {
            more.release();
        }
    }

    private static boolean isOversized(ByteBuf held) {
        return held.capacity() > 2L * held.readableBytes() + SPARE_BYTES;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) throws Exception {
        if (isOversized(internalBuffer())) {
            channelRead(ctx, Unpooled.EMPTY_BUFFER);
        }
        super.channelReadComplete(ctx);
    }

    private void skip(ByteBuf in) {
        int length = Math.min(skipping, in.readableBytes());
        in.skipBytes(length);
        skipping -= length;
    }

    /** Releases the memory of a partly received frame when the channel closes. */
    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        budget.release(taken);
        taken = 0;
    }

    /** Validates a frame by its header alone, before its content arrives. */
    private Optional<Refusal> refusal(int header) {
        int length = FrameHeader.length(header);
        if (length > maxFrameBytes || (FrameHeader.isPiece(header) && !reassembly.isAllowed())) {
            return Optional.of(new Refusal(
                    RejectionReason.OVERSIZE,
                    "a frame's length is given as " + header + ", more than " + maxFrameBytes + " or negative"));
        }
        return FrameHeader.isPiece(header) ? reassembly.refusal(length, FrameHeader.isLast(header)) : Optional.empty();
    }

    private void breakOff(ChannelHandlerContext ctx, ByteBuf in, Refusal refusal) {
        broken = true;
        reassembly.clear();
        in.skipBytes(in.readableBytes());
        ctx.fireUserEventTriggered(refusal);
    }
}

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
 * Cuts the stream into messages: see {@link FrameHeader}. A frame without content keeps the channel alive and is dropped
 * here.
 *
 * <p>A frame that may not be ends the connection: nothing is allocated for it, what follows is ignored, and the next
 * handler gets a {@link Refusal} as a user event. A stream that ends inside a frame is the mark of a peer that was killed, and
 * no fault.
 */
final class FrameDecoder extends ByteToMessageDecoder {
    /** What the buffer of a connection may keep, beyond twice its content. */
    private static final int SPARE_BYTES = 64 << 10;

    private final Reassembly reassembly = new Reassembly();
    private int maxFrameBytes;
    private boolean broken;
    private Room room;
    /** What the frame that is arriving takes up of it. */
    private int taken;
    /** How much is still to come of a frame for which there was none. */
    private int skipping;

    private long frames;

    /** @param maxFrameBytes until {@link #allow} says otherwise: what a peer may send before it is known */
    FrameDecoder(int maxFrameBytes) {
        allow(maxFrameBytes, maxFrameBytes, Room.BOUNDLESS);
        setCumulator(FrameDecoder::append);
    }

    /**
     * From the next frame on, frames may have up to {@code frameBytes} bytes, and messages in several frames up to {@code
     * messageBytes}. On the channel's event loop.
     *
     * @param memory what frames take up from their first byte on; whoever receives them gives it back
     */
    void allow(int frameBytes, int messageBytes, Room memory) {
        room = memory;
        taken = 0; // The frame that is arriving counts from its next byte on.
        maxFrameBytes = frameBytes;
        reassembly.allow(frameBytes, messageBytes);
    }

    /** The peer starts over, and sends no more pieces of what it was sending. On the channel's event loop. */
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
        if (taken == 0 && length > 0 && !room.take(length)) {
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

    /** Netty would keep a large frame's buffer for as long as a peer leaves one more byte in it. */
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

    /** The channel has closed. */
    @Override
    protected void handlerRemoved0(ChannelHandlerContext ctx) {
        room.giveBack(taken);
        taken = 0;
    }

    /** Judged by the header alone, before anything else of the frame is there. */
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

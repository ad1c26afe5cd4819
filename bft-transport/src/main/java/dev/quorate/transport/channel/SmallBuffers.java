package dev.quorate.transport.channel;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/** Makes small buffers of plain arrays, on which Java's TLS works anyway. For a vote, Netty's pool costs more than the garbage would. */
final class SmallBuffers extends AbstractByteBufAllocator {
    static final ByteBufAllocator INSTANCE = new SmallBuffers();

    private static final int SMALL_BYTES = 2048;

    private SmallBuffers() {}

    @Override
    protected ByteBuf newHeapBuffer(int bytes, int mostBytes) {
        return bytes <= SMALL_BYTES
                ? new UnpooledHeapByteBuf(this, bytes, mostBytes)
                : DEFAULT.heapBuffer(bytes, mostBytes);
    }

    @Override
    protected ByteBuf newDirectBuffer(int bytes, int mostBytes) {
        return DEFAULT.directBuffer(bytes, mostBytes);
    }

    @Override
    public ByteBuf buffer(int bytes) {
        return bytes <= SMALL_BYTES ? heapBuffer(bytes) : DEFAULT.buffer(bytes);
    }

    @Override
    public ByteBuf ioBuffer(int bytes) {
        return buffer(bytes);
    }

    /** Otherwise Netty would copy each record into a pooled buffer. Java's socket copies it into one that its thread keeps. */
    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}

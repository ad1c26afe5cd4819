package dev.quorate.transport.channel;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;

/**
 * Allocates small buffers as plain arrays, which Java's TLS uses anyway. For a message as small as a vote, Netty's pool
 * costs more than garbage collection.
 */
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

    /**
     * Returns false, or Netty would copy each record into a pooled buffer. Java's socket copies it into a thread-local
     * one instead.
     */
    @Override
    public boolean isDirectBufferPooled() {
        return false;
    }
}

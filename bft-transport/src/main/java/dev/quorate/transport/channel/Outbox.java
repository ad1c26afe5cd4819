package dev.quorate.transport.channel;

import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The bounded send queue of one channel. Frames that do not fit are dropped, since the protocol repairs losses by
 * itself. Queued frames are written together, to save TLS records and flushes.
 *
 * <p>A message that is too large for a frame is sent in pieces. Nothing overtakes it, because a probe has to show that
 * all earlier messages have arrived. Thread-safe.
 */
final class Outbox {
    /** The size of one write, small enough to stop soon when the peer does not read. */
    private static final int CHUNK_BYTES = 64 << 10;

    /**
     * The queue space that a frame larger than a chunk must leave free. Otherwise a client could miss the digests
     * behind large results, and would ask all replicas again.
     */
    static final int HEADROOM_BYTES = 32 << 10;

    private final Channel channel;
    private final ChannelLimits limits;
    private final Traffic traffic;
    /** The budget that a frame counts against until it is written. */
    private final MemoryBudget budget;

    private final Queue<Bytes> waiting = new ConcurrentLinkedQueue<>();

    private final AtomicInteger frames = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicBoolean drainScheduled = new AtomicBoolean();
    private final Runnable drain = this::drain;
    private volatile boolean closed;

    // Only on the event loop.
    private Bytes splitting;
    private int splitAt;
    /** The bytes to release once the current chunk is written: those of the frames that end in it. */
    private long ending;

    Outbox(Channel channel, ChannelLimits limits, Traffic traffic, MemoryBudget budget) {
        this.channel = channel;
        this.limits = limits;
        this.traffic = traffic;
        this.budget = budget;
    }

    /** Queues a frame for the next {@link #flush}. Returns false if it does not fit. */
    boolean offer(Bytes frame) {
        int size = Integer.BYTES + frame.length();
        boolean fits = frames.incrementAndGet() <= limits.outgoingFrames();
        fits &= bytes.addAndGet(size) <= limits.outgoingBytes() - (size > CHUNK_BYTES ? HEADROOM_BYTES : 0);
        if (!fits || !budget.tryAcquire(size)) {
            taken(size);
            traffic.dropped();
            return false;
        }
        waiting.add(frame);
        if (closed) {
            close();
        }
        return true;
    }

    /** Stops sending, and discards the queued frames. May be called on any thread. */
    void close() {
        closed = true;
        for (Bytes frame = waiting.poll(); frame != null; frame = waiting.poll()) {
            budget.release(Integer.BYTES + frame.length());
        }
    }

    /** Schedules the queued frames to be written. */
    void flush() {
        if (!drainScheduled.get() && drainScheduled.compareAndSet(false, true)) {
            channel.eventLoop().execute(drain);
        }
    }

    /** Writes queued frames while the channel is writable. Runs on its event loop. */
    void drain() {
        drainScheduled.set(false);
        while (!closed && channel.isActive() && channel.isWritable()) {
            ByteBuf chunk = nextChunk();
            if (chunk == null) {
                return;
            }
            long written = ending;
            Channels.ignore(channel.writeAndFlush(chunk).addListener(done -> budget.release(written)));
        }
    }

    /** Builds a chunk from whole frames and at most one piece of a large message; null if nothing is queued. */
    private ByteBuf nextChunk() {
        ending = 0;
        Bytes frame = nextWhole();
        if (frame == null && splitting == null) {
            return null;
        }
        int first = Integer.BYTES + (frame == null ? pieceLength() : frame.length());
        ByteBuf chunk = channel.alloc().heapBuffer(Math.max(first, (int) Math.min(CHUNK_BYTES, bytes.get())));
        while (frame != null) {
            chunk.writeInt(FrameHeader.whole(frame.length()));
            chunk.writeBytes(frame.unsafeBuffer());
            sent(frame);
            frame = chunk.readableBytes() < CHUNK_BYTES ? nextWhole() : null;
        }
        if (splitting != null) {
            writePiece(chunk);
        }
        return chunk;
    }

    /** Null if nothing waits, or if the next message has to be split. */
    private Bytes nextWhole() {
        Bytes frame = splitting == null ? waiting.poll() : null;
        if (frame == null || frame.length() <= limits.pieceBytes()) {
            return frame;
        }
        splitting = frame;
        splitAt = 0;
        return null;
    }

    private int pieceLength() {
        return Math.min(limits.pieceBytes(), splitting.length() - splitAt);
    }

    private void writePiece(ByteBuf chunk) {
        int length = pieceLength();
        boolean last = splitAt + length == splitting.length();
        chunk.writeInt(FrameHeader.piece(length, last));
        chunk.writeBytes(splitting.unsafeArray(), splitAt, length);
        splitAt += length;
        if (last) {
            sent(splitting);
            splitting = null;
        }
    }

    private void sent(Bytes message) {
        traffic.sent(message.length());
        taken(Integer.BYTES + message.length());
        ending += Integer.BYTES + message.length();
    }

    private void taken(int size) {
        frames.decrementAndGet();
        bytes.addAndGet(-size);
    }
}

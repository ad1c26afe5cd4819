package dev.quorate.transport.channel;

import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;

/** A mutually authenticated channel, for the duration of one epoch. Thread-safe. */
public final class Connection {
    private final Channel channel;
    private final Peer peer;
    private final long session;
    private final ChannelLimits limits;
    private final MemoryBudget budget;
    private final Outbox outbox;
    private volatile boolean ended;

    Connection(Channel channel, Peer peer, long session, ChannelLimits limits, Traffic traffic, MemoryBudget budget) {
        this.channel = channel;
        this.peer = peer;
        this.session = session;
        this.limits = limits;
        this.budget = budget;
        this.outbox = new Outbox(channel, limits, traffic, budget);
    }

    public Peer peer() {
        return peer;
    }

    /** The session id from a client's HELLO, or the code of the epoch from a replica's. */
    public long session() {
        return session;
    }

    public ChannelLimits limits() {
        return limits;
    }

    /** See {@link LinkMeter}; 0 unless both ends are replicas. */
    public double busyRatio() {
        LinkMeter meter = channel.pipeline().get(LinkMeter.class);
        return meter == null ? 0 : meter.busyRatio();
    }

    /** The thread on which the connection's {@link Receiver} is called. */
    public EventLoop eventLoop() {
        return channel.eventLoop();
    }

    /**
     * Queues a frame for the next {@link #flush()}. The frame is lost if the queue is full or the connection ends.
     *
     * @return false if the queue was full
     */
    public boolean send(Bytes frame) {
        return outbox.offer(frame);
    }

    /** Schedules the queued frames to be written. */
    public void flush() {
        outbox.flush();
    }

    /**
     * Like {@link #flush}, but on the connection's event loop it writes before it returns. Must not be called while the
     * connection is being opened.
     */
    public void flushNow() {
        if (channel.eventLoop().inEventLoop()) {
            outbox.drain();
        } else {
            outbox.flush();
        }
    }

    /** Pauses or resumes reading. An overloaded receiver pauses to apply backpressure to the peer. */
    public void setReading(boolean reading) {
        if (!ended) {
            channel.config().setAutoRead(reading);
        }
    }

    /** Closes the connection asynchronously. */
    public void close() {
        if (!ended) {
            Channels.close(channel);
        }
    }

    /** Carries the channel over to the next epoch, if its peer is still a member. Returns at once. */
    public void goOn(ChannelSetup next) {
        try {
            channel.eventLoop().execute(() -> next.goOn(channel));
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and its channels with it.
        }
    }

    /** The budget that a received frame counts against until its {@link Receiver} releases it. */
    public MemoryBudget budget() {
        return budget;
    }

    void writable() {
        outbox.drain();
    }

    /** Detaches this connection from its channel, which has closed or moved on to another epoch. */
    void end() {
        ended = true;
        outbox.close();
    }

    @Override
    public String toString() {
        return describe(peer);
    }

    String describe(Object peerName) {
        return peerName + " at " + channel.remoteAddress();
    }
}

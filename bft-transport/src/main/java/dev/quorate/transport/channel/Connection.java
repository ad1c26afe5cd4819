package dev.quorate.transport.channel;

import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.transport.channel.TransportLimits.ChannelLimits;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import java.util.concurrent.RejectedExecutionException;

/** A channel both of whose ends know each other, for as long as an epoch lasts. Thread-safe. */
public final class Connection {
    private final Channel channel;
    private final Peer peer;
    private final long session;
    private final ChannelLimits limits;
    private final Room room;
    private final Outbox outbox;
    private volatile boolean ended;

    Connection(Channel channel, Peer peer, long session, ChannelLimits limits, Traffic traffic, Room room) {
        this.channel = channel;
        this.peer = peer;
        this.session = session;
        this.limits = limits;
        this.room = room;
        this.outbox = new Outbox(channel, limits, traffic, room);
    }

    /** Who is at the other end. */
    public Peer peer() {
        return peer;
    }

    /** The session that a client named. */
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
     * Queues a frame; it leaves with the next {@link #flush()}. May get lost: if the queue is full, or the connection
     * ends.
     *
     * @return false if the queue was full
     */
    public boolean send(Bytes frame) {
        return outbox.offer(frame);
    }

    /** Lets what was queued leave. */
    public void flush() {
        outbox.flush();
    }

    /** Like {@link #flush}, but on the connection's event loop it writes before it returns. Not while the connection is being opened. */
    public void flushNow() {
        if (channel.eventLoop().inEventLoop()) {
            outbox.drain();
        } else {
            outbox.flush();
        }
    }

    /** Whether to go on reading: a receiver that has too much to do says no, and the peer's sending will stall. */
    public void setReading(boolean reading) {
        if (!ended) {
            channel.config().setAutoRead(reading);
        }
    }

    /** Ends the connection, without waiting for it. */
    public void close() {
        if (!ended) {
            Channels.close(channel);
        }
    }

    /** The next epoch begins: has the channel go on in it, if its peer is still a member. Returns at once. */
    public void goOn(ChannelSetup next) {
        try {
            channel.eventLoop().execute(() -> next.goOn(channel));
        } catch (RejectedExecutionException e) {
            // The event loop has ended, and its channels with it.
        }
    }

    /** Where a frame that was received takes up memory, until its {@link Receiver} gives that back. */
    public Room room() {
        return room;
    }

    void writable() {
        outbox.drain();
    }

    /** The channel has closed, or goes on in another epoch: nothing that is done here concerns it any more. */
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

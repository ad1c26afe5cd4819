package dev.quorate.transport.channel;

import java.util.concurrent.atomic.LongAdder;

/** Counts the traffic on the channels of one replica or client. Thread-safe. */
public final class Traffic {
    private final LongAdder framesReceived = new LongAdder();
    private final LongAdder bytesReceived = new LongAdder();
    private final LongAdder framesSent = new LongAdder();
    private final LongAdder bytesSent = new LongAdder();
    private final LongAdder framesDropped = new LongAdder();
    private final LongAdder framesWithoutChannel = new LongAdder();
    private final LongAdder connections = new LongAdder();

    void received(int bytes) {
        framesReceived.increment();
        bytesReceived.add(bytes);
    }

    void sent(int bytes) {
        framesSent.increment();
        bytesSent.add(bytes);
    }

    void dropped() {
        framesDropped.increment();
    }

    void connected() {
        connections.increment();
    }

    /** Counts a frame whose recipient had no channel. */
    public void withoutChannel() {
        framesWithoutChannel.increment();
    }

    public long framesReceived() {
        return framesReceived.sum();
    }

    /** The bytes received, excluding length prefixes and TLS overhead. */
    public long bytesReceived() {
        return bytesReceived.sum();
    }

    public long framesSent() {
        return framesSent.sum();
    }

    /** The bytes sent, excluding length prefixes and TLS overhead. */
    public long bytesSent() {
        return bytesSent.sum();
    }

    /** Frames for which a peer's queue had no room. */
    public long framesDropped() {
        return framesDropped.sum();
    }

    /** Frames for which there was no channel at all. */
    public long framesWithoutChannel() {
        return framesWithoutChannel.sum();
    }

    /** How many connections have completed their handshake. */
    public long connections() {
        return connections.sum();
    }
}

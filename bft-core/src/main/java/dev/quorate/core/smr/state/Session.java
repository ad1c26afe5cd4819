package dev.quorate.core.smr.state;

import dev.quorate.core.SequenceNumber;

/** The progress of one session. */
final class Session {
    /** The last number given to the service. */
    private long scheduled;
    /** The last number that the service has executed. */
    private long completed;
    /** The last batch that used this session. Decides which session is evicted. Zero once it is closed. */
    private SequenceNumber lastUsed;

    Session() {}

    /** A session as it was when it was written. */
    Session(long scheduled, SequenceNumber lastUsed) {
        this.scheduled = scheduled;
        this.completed = scheduled;
        this.lastUsed = lastUsed;
    }

    long scheduled() {
        return scheduled;
    }

    long completed() {
        return completed;
    }

    SequenceNumber lastUsed() {
        return lastUsed;
    }

    void schedule(SequenceNumber at) {
        scheduled++;
        lastUsed = at;
    }

    void close() {
        lastUsed = SequenceNumber.ZERO;
    }

    boolean isClosed() {
        return SequenceNumber.ZERO.equals(lastUsed);
    }

    void complete(long number) {
        completed = number;
    }
}

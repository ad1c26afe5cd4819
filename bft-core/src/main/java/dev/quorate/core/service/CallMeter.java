package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Measures the service's time for one batch, by client. */
final class CallMeter {
    /** Roughly what it costs the replica to hash and encode a result. That happens on the protocol's thread, where it cannot be measured. */
    private static final long NANOS_PER_RESULT_BYTE = 4;

    private final LongSupplier clock;
    private final Map<ClientId, Long> nanos = new TreeMap<>();
    private final Map<ClientId, Long> longestNanos = new TreeMap<>();
    private long timerNanos;
    /** The operation that has run {@link #since} then. Null if there is none. */
    private Operation running;

    private long since;

    CallMeter(LongSupplier clock) {
        this.clock = clock;
    }

    /** Returns the time. */
    long begin(Operation next) {
        pause();
        running = next;
        return since;
    }

    /** The running operation has returned. */
    void onResult(Result result) {
        since -= NANOS_PER_RESULT_BYTE * result.value().length();
    }

    /** What follows, up to the next operation, is charged to nobody. */
    void pause() {
        long now = clock.getAsLong();
        if (running != null && now - since > 0) {
            Long spent = now - since;
            nanos.merge(running.client(), spent, Long::sum);
            longestNanos.merge(running.client(), spent, Math::max);
            timerNanos += running.isTimer() ? spent : 0;
        }
        running = null;
        since = now;
    }

    Event.Spent finish() {
        pause();
        return new Event.Spent(nanos, longestNanos, timerNanos);
    }
}

package dev.quorate.core.service;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Measures the service's time for one batch, by client. It reads the clock only when the client changes. */
final class CallMeter {
    /** Roughly what it costs the replica to hash and encode a result. That happens on the protocol's thread, where it cannot be measured. */
    private static final long NANOS_PER_RESULT_BYTE = 4;

    private final LongSupplier clock;
    private final Map<ClientId, Long> nanos = new TreeMap<>();
    private long timerNanos;

    /** The first of the operations since {@link #since}, which all belong to one client. Null if there is none. */
    private Operation running;

    private long since;
    private long resultNanos;

    CallMeter(LongSupplier clock) {
        this.clock = clock;
    }

    void begin(Operation next) {
        if (running == null || !running.client().equals(next.client()) || running.isTimer() != next.isTimer()) {
            pause();
            running = next;
        }
    }

    /** The running operation has returned. */
    void onResult(Result result) {
        resultNanos += NANOS_PER_RESULT_BYTE * result.value().length();
    }

    /** What follows, up to the next operation, is charged to nobody. */
    void pause() {
        long now = clock.getAsLong();
        long spent = now - since + resultNanos;
        if (running != null && spent > 0) {
            nanos.merge(running.client(), spent, Long::sum);
            timerNanos += running.isTimer() ? spent : 0;
        }
        resultNanos = 0;
        running = null;
        since = now;
    }

    Event.Spent finish() {
        pause();
        return new Event.Spent(nanos, timerNanos);
    }
}

package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import java.util.function.Consumer;

/** A fast or local read that the protocol has admitted. Two are never equal, so each has its own place in a queue. */
final class WaitingRead {
    final Effect.Read read;
    final Consumer<Event> done;

    /** The number of the service's last task before it, whose effects it must see. */
    final long lastTask;

    final long sinceNanos;

    WaitingRead(Effect.Read read, Consumer<Event> done, long lastTask, long sinceNanos) {
        this.read = read;
        this.done = done;
        this.lastTask = lastTask;
        this.sinceNanos = sinceNanos;
    }

    ClientId client() {
        return read.read().client();
    }
}

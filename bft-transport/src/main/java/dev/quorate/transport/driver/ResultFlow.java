package dev.quorate.transport.driver;

import dev.quorate.core.driver.Host;
import dev.quorate.core.smr.Event;
import java.util.concurrent.Semaphore;

/**
 * What the service has done, on its way to the replica thread. When the results on the way are too many bytes, the service's
 * thread waits until the replica thread has kept them and handed the replies to the channels. Otherwise the results of large
 * batches would fill the memory. Thread-safe.
 */
final class ResultFlow {
    /** The limit for results in transit; a larger result must travel alone. */
    static final int MAX_BYTES = 16 << 20;

    private final Semaphore room = new Semaphore(MAX_BYTES);
    private volatile boolean ended;

    /** See {@link Host#admit}. */
    Runnable admit(Event result) {
        int bytes = ended ? 0 : (int) Math.min(MAX_BYTES, bytesOf(result));
        room.acquireUninterruptibly(bytes);
        return () -> room.release(bytes);
    }

    private static long bytesOf(Event event) {
        if (event instanceof Event.Executed executed) {
            return executed.results().stream()
                    .mapToLong(result -> result.value().length())
                    .sum();
        } else if (event instanceof Event.ReadDone read) {
            return read.result().value().length();
        }
        return event instanceof Event.ChangesRead read ? read.cost() : 0;
    }

    /** The rounds have ended: from now on nobody waits. */
    void end() {
        ended = true;
        room.release(MAX_BYTES);
    }
}

package dev.quorate.transport.driver;

import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/**
 * What the service has done, on its way to the replica thread. When the results on the way are too many bytes, the service's
 * thread waits until the replica thread has kept them and handed the replies to the channels. Otherwise the results of large
 * batches would fill the memory. Thread-safe.
 */
final class ResultFlow implements Consumer<Event> {
    /** The limit for results in transit; a larger result must travel alone. */
    static final int MAX_BYTES = 16 << 20;

    private final Semaphore room = new Semaphore(MAX_BYTES);
    private final Consumer<Work> loop;
    private volatile boolean ended;

    /** @param loop takes work for the replica thread */
    ResultFlow(Consumer<Work> loop) {
        this.loop = loop;
    }

    @Override
    public void accept(Event event) {
        int bytes = (int) Math.min(MAX_BYTES, bytesOf(event));
        room.acquireUninterruptibly(bytes);
        if (ended) {
            room.release(bytes);
        } else {
            loop.accept(new Work.Happened(event, () -> room.release(bytes)));
        }
    }

    private static long bytesOf(Event event) {
        List<Result> results = List.of();
        if (event instanceof Event.Executed executed) {
            results = executed.results();
        } else if (event instanceof Event.ReadDone read) {
            results = List.of(read.result());
        } else if (event instanceof Event.ChangesRead read) {
            return read.cost();
        }
        return results.stream().mapToLong(result -> result.value().length()).sum();
    }

    /** The epoch's loop has ended: from now on nobody waits, and what the service does is dropped. */
    void end() {
        ended = true;
        room.release(Integer.MAX_VALUE - MAX_BYTES);
    }
}

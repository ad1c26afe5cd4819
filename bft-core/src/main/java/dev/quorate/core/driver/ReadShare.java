package dev.quorate.core.driver;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps fast reads from taking the service away from ordered calls. A read that is declined costs nothing, and its client has it ordered,
 * where clients take turns. All times are in nanoseconds, and none is an estimate.
 *
 * <p>A read is declined if the reads ahead of it in the queue have used up the allowance. And if one read has kept a batch waiting
 * beyond the allowance, reads rest for as long again.
 */
final class ReadShare {
    /** The moment at which a read joined the queue. */
    record Place(long spentNanos, long batches) {}

    private final AtomicLong spentNanos = new AtomicLong();
    private final AtomicLong batches = new AtomicLong();

    // Confined to the service's lane.
    private long restBeganAt;
    private long restNanos;

    void onBatchQueued() {
        batches.incrementAndGet();
    }

    Place onReadQueued() {
        return new Place(spentNanos.get(), batches.get());
    }

    boolean declines(Place read, long now, long allowance) {
        return spentNanos.get() - read.spentNanos() > allowance || (restNanos > 0 && now - restBeganAt < restNanos);
    }

    void onRead(Place read, long began, long now, long allowance) {
        spentNanos.addAndGet(now - began);
        restBeganAt = now;
        restNanos = batches.get() > read.batches() ? now - began - allowance : 0;
    }
}

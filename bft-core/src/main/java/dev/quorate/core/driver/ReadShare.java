package dev.quorate.core.driver;

import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps fast reads from starving ordered calls. Declining a read takes no service time. Its client then has it ordered, which shares
 * the service fairly. All times are measured, in nanoseconds.
 *
 * <p>A read is declined if the reads ahead of it in the queue have used up the allowance. If a single read exceeds the allowance while
 * a batch waits, further reads are declined for the length of the excess.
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

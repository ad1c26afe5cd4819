package dev.quorate.objects.tools;

import java.time.Instant;
import java.util.Optional;

/**
 * The totals of an object that has leases or items. Clients that wait watch it.
 *
 * @param free the items that nobody holds
 * @param rejected the items that were set aside
 * @param firstPlace the number of the first one in the wait queue, if there is one
 * @param lastPlace the number that the latest request got
 * @param due when a call is needed to end a lease, a place or an offer
 */
record LineState(
        long held, long waiting, long free, long rejected, long firstPlace, long lastPlace, Optional<Instant> due) {
    static final LineState EMPTY = new LineState(0, 0, 0, 0, 0, 0, Optional.empty());

    /** At most so many wait before a place. */
    long ahead(long place) {
        return Math.max(0, Math.min(place - firstPlace, waiting - 1));
    }

    /** Whether a place was given out, and the front of the wait queue is beyond it. */
    boolean hasPassed(long place) {
        return waiting == 0 ? place <= lastPlace : place < firstPlace;
    }
}

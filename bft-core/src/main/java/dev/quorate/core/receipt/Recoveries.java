package dev.quorate.core.receipt;

import dev.quorate.core.SequenceNumber;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A configuration's record of the cluster's recoveries, from feature level 6 on. It tells a checker which earlier evidence still
 * holds, even if the decisions are withheld. Immutable.
 *
 * @param since the number of the first epoch that the record covers
 * @param checkpoints for each epoch that a recovery has ended, the position of its stable checkpoint. Any later result of that
 *     epoch may have changed
 */
public record Recoveries(long since, SortedMap<Long, SequenceNumber> checkpoints) {

    /** The record of a new or restored cluster. Configurations below level 6 have it too, but there it proves nothing. */
    public static final Recoveries NONE = new Recoveries(0, new TreeMap<>());

    public Recoveries {
        checkpoints = Collections.unmodifiableSortedMap(new TreeMap<>(checkpoints));
        if (since < 0 || !checkpoints.headMap(since).isEmpty()) {
            throw new IllegalArgumentException("since must be at least 0, and at most the first recovered epoch");
        }
    }

    /** Returns the checkpoint of the recovery that ended an epoch, or empty if none is recorded. */
    public Optional<SequenceNumber> checkpoint(long epoch) {
        return Optional.ofNullable(checkpoints.get(epoch));
    }

    /** Returns a copy with one more recovery. */
    public Recoveries with(long epoch, SequenceNumber checkpoint) {
        SortedMap<Long, SequenceNumber> all = new TreeMap<>(checkpoints);
        all.put(epoch, checkpoint);
        return new Recoveries(since, all);
    }
}

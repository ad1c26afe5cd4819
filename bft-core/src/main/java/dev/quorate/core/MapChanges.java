package dev.quorate.core;

import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;

/**
 * The result of a {@linkplain BftClient#watch(KeyRange, SequenceNumber, java.time.Duration) watch}. Immutable.
 *
 * @param changes every change in the range after the position that was given, up to and including {@code position}. They are
 *     ordered by position, and then by key. A key appears at most once for each position, with the value that the batch left
 * @param position where the next watch continues
 * @param hasGap whether changes up to {@code position} may be missing. Then {@code changes} is empty: read the range again, and
 *     continue from {@code position}
 */
public record MapChanges(List<Change> changes, SequenceNumber position, boolean hasGap) {

    /**
     * A put, or the deletion of an existing key. A put counts even if it leaves the value unchanged.
     *
     * @param position the batch that made the change
     * @param value the new value; empty if the key was deleted
     */
    public record Change(SequenceNumber position, Bytes key, Optional<Bytes> value) {}

    public MapChanges {
        changes = List.copyOf(changes);
    }
}

package dev.quorate.transport.metrics;

import dev.quorate.core.storage.DiskUse;
import java.util.Optional;

/**
 * The room that a replica's store takes, as of a few seconds ago.
 *
 * @param use empty if the store has no files, or cannot tell
 * @param releasedTrees old versions of the map that wait to be deleted
 */
public record DiskMetrics(Optional<DiskUse> use, int releasedTrees) {
    /** Of a replica without a store. */
    public static final DiskMetrics NONE = new DiskMetrics(Optional.empty(), 0);
}

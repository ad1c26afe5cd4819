package dev.quorate.transport.metrics;

import dev.quorate.core.storage.DiskUse;
import java.util.Optional;

/**
 * The disk usage of a replica's store, as of a few seconds ago.
 *
 * @param use the usage, or empty if the store has no files or cannot report it
 * @param releasedTrees the number of old map versions awaiting deletion
 */
public record DiskMetrics(Optional<DiskUse> use, int releasedTrees) {
    /** The metrics of a replica without a store. */
    public static final DiskMetrics NONE = new DiskMetrics(Optional.empty(), 0);
}

package dev.quorate.core;

/**
 * Statistics of a {@link MapService}'s map on one replica. The counters reset when the replica starts.
 *
 * @param entries the number of entries at the last checkpoint
 * @param bytes the length of all keys and values at the last checkpoint
 * @param fetchedBytes the size of the nodes fetched from peers
 * @param servedBytes the size of the nodes read for peers
 * @param salvagedBytes the size of the nodes that a repair recovered from the damaged engine
 * @param scrubbedBytes the size of the nodes checked in the background
 * @param scrubRounds how often the whole map was checked
 * @param damages how often the map was found damaged or missing
 * @param isDamaged whether the replica is waiting for a repair
 */
public record MapStatistics(
        long entries,
        long bytes,
        long fetchedBytes,
        long servedBytes,
        long salvagedBytes,
        long scrubbedBytes,
        long scrubRounds,
        long damages,
        boolean isDamaged) {}

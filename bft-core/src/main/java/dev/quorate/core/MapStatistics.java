package dev.quorate.core;

/**
 * Figures of the map of a {@link MapService} at one replica. The counters begin at the replica's start.
 *
 * @param entries at the last checkpoint
 * @param bytes the length of all keys and values at the last checkpoint
 * @param fetchedBytes of nodes that came from peers
 * @param servedBytes of nodes that were read for peers
 * @param salvagedBytes of nodes that a repair took from the damaged engine
 * @param scrubbedBytes of nodes that were checked in the background
 * @param scrubRounds how often the whole map was checked
 * @param damages how often the map was found damaged or missing
 * @param isDamaged whether the replica waits for a repair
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

package dev.quorate.simulator.observation;

import dev.quorate.core.Operation;
import dev.quorate.core.driver.Host;

/**
 * How long a replica's own work takes, in nanoseconds of virtual time. Each is drawn evenly from 0 to the maximum.
 *
 * @param maxSyncNanos until a record is on disk
 * @param maxExecutionNanos until the service has executed a batch
 * @param maxSnapshotNanos until a snapshot is written, while the service goes on
 * @param maxDrainNanos until a round takes the events that have come
 * @param longestRound how many events a round takes at most: see {@link dev.quorate.core.driver.Host#longestRound}
 * @param extraSnapshotNanos what writing a snapshot takes besides, at every replica alike
 * @param callNanos the extra time of each call by an even-numbered client. Other clients' calls take a tenth of it, but five
 *     times as much in one stretch of positions out of eight
 */
public record NodeTiming(
        long maxSyncNanos,
        long maxExecutionNanos,
        long maxSnapshotNanos,
        long maxDrainNanos,
        int longestRound,
        long extraSnapshotNanos,
        long callNanos) {
    private static final int STRETCH = 8;

    /** With rounds as long as in production. */
    public NodeTiming(long maxSyncNanos, long maxExecutionNanos, long maxSnapshotNanos, long maxDrainNanos) {
        this(maxSyncNanos, maxExecutionNanos, maxSnapshotNanos, maxDrainNanos, Host.LONGEST_ROUND, 0, 0);
    }

    public static NodeTiming usual() {
        return new NodeTiming(500_000, 200_000, 2_000_000, 50_000);
    }

    /** A copy in which each snapshot takes so much longer. */
    public NodeTiming withSlowSnapshots(long extraNanos) {
        return new NodeTiming(
                maxSyncNanos, maxExecutionNanos, maxSnapshotNanos, maxDrainNanos, longestRound, extraNanos, callNanos);
    }

    public NodeTiming withCalls(long nanos) {
        return new NodeTiming(
                maxSyncNanos,
                maxExecutionNanos,
                maxSnapshotNanos,
                maxDrainNanos,
                longestRound,
                extraSnapshotNanos,
                nanos);
    }

    public long nanosOf(Operation call) {
        if (call.client().value() % 2 == 0) {
            return callNanos;
        }
        boolean isInCostlyStretch = call.sequenceNumber().value() / STRETCH % STRETCH == STRETCH / 2;
        return isInCostlyStretch ? 5 * callNanos : callNanos / 10;
    }
}

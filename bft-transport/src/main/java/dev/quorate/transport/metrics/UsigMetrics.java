package dev.quorate.transport.metrics;

import java.time.Duration;

/**
 * What a replica's USIG has done. All are zero in PBFT.
 *
 * @param uis how many it has made since the replica started
 * @param time how long they took in all. UIs that a software USIG makes at once are not timed
 * @param writes to memory that wears out, as the USIG {@linkplain dev.quorate.usig.Usig#writes() reports} them
 */
public record UsigMetrics(long uis, Duration time, long writes) {
    public static final UsigMetrics NONE = new UsigMetrics(0, Duration.ZERO, 0);
}

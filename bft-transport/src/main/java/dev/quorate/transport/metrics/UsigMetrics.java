package dev.quorate.transport.metrics;

import dev.quorate.usig.UsigBudget;
import java.time.Duration;
import java.util.Optional;

/**
 * What a replica's USIG has done. All are zero in PBFT.
 *
 * @param uis how many it has made since the replica started
 * @param time how long they took in all. UIs that a software USIG makes at once are not timed
 * @param writes to memory that wears out, as the USIG {@linkplain dev.quorate.usig.Usig#writes() reports} them
 * @param budget what limits that wear; empty if nothing does
 */
public record UsigMetrics(long uis, Duration time, long writes, Optional<UsigBudget> budget) {
    public static final UsigMetrics NONE = new UsigMetrics(0, Duration.ZERO, 0);

    /** Of a USIG without a budget. */
    public UsigMetrics(long uis, Duration time, long writes) {
        this(uis, time, writes, Optional.empty());
    }
}

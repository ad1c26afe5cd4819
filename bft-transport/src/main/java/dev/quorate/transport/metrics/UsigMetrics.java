package dev.quorate.transport.metrics;

import dev.quorate.usig.UsigBudget;
import java.time.Duration;
import java.util.Optional;

/**
 * The counters of a replica's USIG. All are zero under PBFT.
 *
 * @param uis the number of UIs created since the replica started
 * @param time the total time spent creating them. UIs that a software USIG creates immediately are not timed
 * @param writes the writes that wear out the device, as the USIG {@linkplain dev.quorate.usig.Usig#writes() reports} them
 * @param budget the write budget, or empty if there is none
 */
public record UsigMetrics(long uis, Duration time, long writes, Optional<UsigBudget> budget) {
    public static final UsigMetrics NONE = new UsigMetrics(0, Duration.ZERO, 0);

    /** Creates the metrics of a USIG without a budget. */
    public UsigMetrics(long uis, Duration time, long writes) {
        this(uis, time, writes, Optional.empty());
    }
}

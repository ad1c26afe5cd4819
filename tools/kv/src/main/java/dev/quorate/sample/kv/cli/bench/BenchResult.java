package dev.quorate.sample.kv.cli.bench;

import java.util.List;
import java.util.Optional;
import java.util.function.ToDoubleFunction;

/**
 * How a cluster did under a load.
 *
 * @param perSecond how many requests had a result in each second from the start of the load
 * @param failed requests that ended without a result, at any time, except those that were refused
 * @param lastFailure why the last of them did; null if there was none
 * @param warmupViewChanges by how much the view rose in the warm-up; not a number if the replicas did not say, or an epoch ended
 * @param viewChanges the same after the warm-up
 */
record BenchResult(
        BenchLoad load,
        List<BenchRun> runs,
        List<Long> perSecond,
        long failed,
        Throwable lastFailure,
        double warmupViewChanges,
        double viewChanges) {
    /** What is answered of a rate that is kept: nearly all, but for those in flight at the start and at the end. */
    private static final double KEPT = 0.95;

    /** One of the figures, over all runs. */
    Spread spread(ToDoubleFunction<BenchRun> figure) {
        return Spread.of(runs.stream().mapToDouble(figure).toArray());
    }

    double median(ToDoubleFunction<BenchRun> figure) {
        return spread(figure).median();
    }

    /** Why the figures do not mean what they seem to, if that is so. */
    Optional<String> warning() {
        double reached = median(BenchRun::requestsPerSecond);
        if (load.rate().isEmpty() || reached >= KEPT * load.rate().getAsInt()) {
            return Optional.empty();
        }
        return Optional.of(
                "the rate of " + load.name() + " was not reached, but " + Spread.digits(reached)
                        + ": the others wait in the clients or are refused, and latencies show that wait. Lower --rate to measure latency");
    }
}

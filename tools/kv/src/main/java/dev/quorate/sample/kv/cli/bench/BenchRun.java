package dev.quorate.sample.kv.cli.bench;

import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import java.util.List;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.HdrHistogram.Histogram;

/**
 * What one measurement has shown. What could not be told is not a number.
 *
 * @param offeredPerSecond how many requests the clients were given
 * @param refusedPerSecond how many of these they refused as too many
 * @param latencies in nanoseconds
 * @param batch how many requests were ordered together, on average
 * @param clientCpuMicros processor time for each request in the process of the clients
 * @param replicaCpuMicros the same in the process of each replica; empty if they are not known
 * @param traffic of all replicas together, for all requests; empty if it is not known
 */
record BenchRun(
        long requests,
        double requestsPerSecond,
        double offeredPerSecond,
        double refusedPerSecond,
        Histogram latencies,
        double batch,
        double clientCpuMicros,
        List<Double> replicaCpuMicros,
        Optional<ReplicaTraffic> traffic) {

    /** Processor time for each request at all replicas together. */
    double allReplicasCpuMicros() {
        return replicaCpuMicros.isEmpty()
                ? Double.NaN
                : replicaCpuMicros.stream().mapToDouble(Double::doubleValue).sum();
    }

    double millis(double percentile) {
        return latencies.getValueAtPercentile(percentile) / 1e6;
    }

    /** How much of the traffic falls to each request. */
    double traffic(ToLongFunction<ReplicaTraffic> part) {
        return traffic.map(all -> part.applyAsLong(all) / (double) requests).orElse(Double.NaN);
    }
}

package dev.quorate.sample.kv.cli.bench;

import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.HdrHistogram.Histogram;

/** Results of measurements that nobody made. */
final class BenchFixture {
    private BenchFixture() {}

    /** Half of the requests took {@code p50} ms, the others {@code p99} ms. */
    static BenchRun run(double rate, double p50, double p99) {
        long requests = (long) (rate * 10);
        Histogram latencies = new Histogram(3);
        latencies.recordValue((long) (p50 * 1e6));
        latencies.recordValue((long) (p99 * 1e6));
        return new BenchRun(
                requests,
                rate,
                3 * rate,
                2 * rate,
                latencies,
                6,
                98,
                List.of(171.0, 141.0, 140.0, 139.0),
                Optional.of(new ReplicaTraffic(18 * requests, 4_200 * requests, 21 * requests, 5_100 * requests)));
    }

    static BenchResult clients(int clients, BenchRun... runs) {
        return new BenchResult(
                new BenchLoad(clients, 1, OptionalInt.empty()), List.of(runs), List.of(10L, 1200L, 30L), 0, null, 2, 1);
    }

    static BenchResult rate(int rate, BenchRun... runs) {
        return new BenchResult(new BenchLoad(16, 64, OptionalInt.of(rate)), List.of(runs), List.of(), 0, null, 2, 1);
    }
}

package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ClusterConfig;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What {@code kv bench} prints at its end, for programs. Figures are medians of the runs, which follow one by one. */
final class BenchJson {
    private BenchJson() {}

    /** One object, on one line. */
    static String of(BenchReport report, BenchResult result, Bench.Outcome outcome) {
        ClusterConfig config = report.config();
        Bench bench = report.bench();
        return String.format(
                Locale.ROOT,
                "{\"protocol\":\"%s\",\"durability\":%s,\"replicas\":%d,\"clients\":%d,\"pipeline\":%d,\"rate\":%s,"
                        + "\"requestBytes\":%d,\"replyBytes\":%d,\"stateMib\":%d,\"entryBytes\":%d,"
                        + "\"warmupSeconds\":%.3f,\"seconds\":%.3f,\"failed\":%d,"
                        + "\"warmupViewChanges\":%s,\"viewChanges\":%s,"
                        + "%s,\"runs\":[%s],\"perSecond\":%s,\"footprints\":[%s],\"recovery\":%s}",
                config.protocol().configName(),
                report.durability()
                        .map(mode -> '"' + DurabilityName.nameOf(mode) + '"')
                        .orElse("null"),
                config.n(),
                result.load().clients(),
                result.load().underWay(),
                result.load().rate().isPresent() ? result.load().rate().getAsInt() : "null",
                bench.requestBytes(),
                bench.replyBytes(),
                bench.state().map(BenchState::mib).orElse(0),
                bench.state().map(BenchState::entryBytes).orElse(0),
                bench.warmup().toMillis() / 1e3,
                bench.measured().toMillis() / 1e3,
                result.failed(),
                number(0, result.warmupViewChanges()),
                number(0, result.viewChanges()),
                figures(result.runs()),
                result.runs().stream()
                        .map(run -> "{" + figures(List.of(run)) + "}")
                        .collect(Collectors.joining(",")),
                result.perSecond(),
                outcome.footprints().stream().map(BenchJson::footprint).collect(Collectors.joining(",")),
                outcome.recovery().map(BenchJson::recovery).orElse("null"));
    }

    private static String footprint(BenchFootprint footprint) {
        return "{\"peakResidentMib\":" + number(1, footprint.peakResidentMib()) + ",\"storeMib\":"
                + number(1, footprint.storeMib()) + "}";
    }

    private static String recovery(BenchRecovery recovery) {
        return "{\"restartSeconds\":" + number(2, recovery.restartSeconds())
                + ",\"catchUpSeconds\":" + number(2, recovery.catchUpSeconds())
                + ",\"requestsPerSecond\":" + number(1, recovery.requestsPerSecond())
                + ",\"failed\":" + recovery.failed()
                + ",\"footprint\":" + footprint(recovery.footprint()) + "}";
    }

    private static String figures(List<BenchRun> runs) {
        int replicas = runs.get(0).replicaCpuMicros().size();
        return "\"completed\":" + median(0, runs, BenchRun::requests)
                + ",\"requestsPerSecond\":" + median(1, runs, BenchRun::requestsPerSecond)
                + ",\"offeredPerSecond\":" + median(1, runs, BenchRun::offeredPerSecond)
                + ",\"refusedPerSecond\":" + median(1, runs, BenchRun::refusedPerSecond)
                + ",\"latencyMillis\":{\"p50\":" + median(3, runs, run -> run.millis(50))
                + ",\"p90\":" + median(3, runs, run -> run.millis(90))
                + ",\"p99\":" + median(3, runs, run -> run.millis(99))
                + ",\"max\":" + median(3, runs, run -> run.millis(100))
                + "},\"requestsPerBatch\":" + median(2, runs, BenchRun::batch)
                + ",\"cpuMicrosPerRequest\":{\"clients\":" + median(1, runs, BenchRun::clientCpuMicros)
                + ",\"replicas\":"
                + IntStream.range(0, replicas)
                        .mapToObj(i ->
                                median(1, runs, run -> run.replicaCpuMicros().get(i)))
                        .collect(Collectors.joining(",", "[", "]"))
                + "},\"replicaTrafficPerRequest\":{\"messagesReceived\":" + traffic(runs, ReplicaTraffic::received)
                + ",\"bytesReceived\":" + traffic(runs, ReplicaTraffic::receivedBytes)
                + ",\"messagesSent\":" + traffic(runs, ReplicaTraffic::sent)
                + ",\"bytesSent\":" + traffic(runs, ReplicaTraffic::sentBytes)
                + "}";
    }

    private static String traffic(List<BenchRun> runs, ToLongFunction<ReplicaTraffic> part) {
        return median(1, runs, run -> run.traffic(part));
    }

    private static String median(int decimals, List<BenchRun> runs, ToDoubleFunction<BenchRun> figure) {
        return number(
                decimals, Spread.of(runs.stream().mapToDouble(figure).toArray()).median());
    }

    private static String number(int decimals, double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%." + decimals + "f", value) : "null";
    }
}

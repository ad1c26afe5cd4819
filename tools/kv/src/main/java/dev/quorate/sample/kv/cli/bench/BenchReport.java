package dev.quorate.sample.kv.cli.bench;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.storage.Durability;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What {@code kv bench} prints at its end, for people.
 *
 * @param durability that of the replicas; empty if it is not known
 */
record BenchReport(ClusterConfig config, Optional<Durability> durability, Bench bench) {
    private static final int SECONDS_IN_A_LINE = 10;

    /** What was measured, but for the load. */
    String subject() {
        return config.protocol().configName()
                + config.usig()
                        .map(usig -> " (usig " + usig.provider() + " " + usig.settings() + ")")
                        .orElse("")
                + (config.signatureScheme().equals(SignatureScheme.DEFAULT) ? "" : ", " + config.signatureScheme())
                + durability.map(mode -> ", " + DurabilityName.nameOf(mode)).orElse("") + ", " + config.n()
                + " replicas" + (config.fastReads() ? ", fast reads" : "") + "; requests of " + bench.valueBytes()
                + " bytes"
                + bench.state().map(state -> ", " + state.describe()).orElse(", replies of " + bench.replyBytes());
    }

    /** How it was measured. */
    String manner(BenchLoad load) {
        return load.manner() + "; " + periods();
    }

    private String periods() {
        return (bench.runs() == 1 ? "" : "medians (and ranges) of " + bench.runs() + " runs of ")
                + String.format(
                        Locale.ROOT,
                        "%.1f s after %.1f s of warm-up",
                        bench.measured().toMillis() / 1e3,
                        bench.warmup().toMillis() / 1e3);
    }

    /** For one load. */
    void print(BenchResult result, PrintWriter out) {
        out.println(subject());
        out.println(result.load().name() + ", " + manner(result.load()));
        out.println("throughput  " + result.spread(BenchRun::requestsPerSecond).show(" requests/s") + ", "
                + result.runs().stream().mapToLong(BenchRun::requests).sum() + " in all");
        if (result.load().rate().isPresent() || result.median(BenchRun::refusedPerSecond) > 0) {
            out.println(
                    "offered     " + result.spread(BenchRun::offeredPerSecond).show(" requests/s") + ", refused "
                            + result.spread(BenchRun::refusedPerSecond).show(" requests/s"));
        }
        out.println("latency     p50 " + latency(result, 50) + ", p90 " + latency(result, 90) + ", p99 "
                + latency(result, 99) + ", max " + latency(result, 100));
        out.println("batches     " + result.spread(BenchRun::batch).show(" requests") + " on average");
        out.println("CPU         each request " + Spread.digits(result.median(BenchRun::clientCpuMicros))
                + " µs at the clients" + replicaCpu(result));
        if (result.runs().get(0).traffic().isPresent()) {
            out.println("messages    each request " + traffic(result, ReplicaTraffic::received) + " to the replicas ("
                    + traffic(result, ReplicaTraffic::receivedBytes) + " bytes), "
                    + traffic(result, ReplicaTraffic::sent)
                    + " from them (" + traffic(result, ReplicaTraffic::sentBytes) + " bytes)");
        }
        out.println("failed      " + result.failed());
        out.println("new views   " + count(result.viewChanges()) + ", and " + count(result.warmupViewChanges())
                + " in the warm-up");
    }

    private static String count(double number) {
        return Double.isNaN(number) ? "?" : Long.toString(Math.round(number));
    }

    private static String latency(BenchResult result, double percentile) {
        return result.spread(run -> run.millis(percentile)).show(" ms");
    }

    private static String replicaCpu(BenchResult result) {
        int known = result.runs().get(0).replicaCpuMicros().size();
        return known == 0
                ? ""
                : IntStream.range(0, known)
                        .mapToObj(i -> Spread.digits(
                                result.median(run -> run.replicaCpuMicros().get(i))))
                        .collect(Collectors.joining(" + ", ", ", " µs at the replicas"));
    }

    private static String traffic(BenchResult result, ToLongFunction<ReplicaTraffic> part) {
        return Spread.digits(result.median(run -> run.traffic(part)));
    }

    /** For several loads: a table. */
    void print(List<BenchResult> results, PrintWriter out) {
        out.println(subject());
        out.println(manner(results.get(0).load()));
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of("", "requests/s", "p50 ms", "p90 ms", "p99 ms", "max ms", "batch", "client µs", "replicas µs"));
        for (BenchResult result : results) {
            rows.add(List.of(
                    result.load().name(),
                    result.spread(BenchRun::requestsPerSecond).show(""),
                    Spread.digits(result.median(run -> run.millis(50))),
                    Spread.digits(result.median(run -> run.millis(90))),
                    Spread.digits(result.median(run -> run.millis(99))),
                    Spread.digits(result.median(run -> run.millis(100))),
                    Spread.digits(result.median(BenchRun::batch)),
                    Spread.digits(result.median(BenchRun::clientCpuMicros)),
                    Spread.digits(result.median(BenchRun::allReplicasCpuMicros))));
        }
        if (results.get(0).load().rate().isPresent()) {
            addOverload(results, rows);
        }
        int[] widths = IntStream.range(0, rows.get(0).size())
                .map(column -> rows.stream()
                        .mapToInt(row -> row.get(column).length())
                        .max()
                        .orElse(0))
                .toArray();
        for (List<String> row : rows) {
            out.println(IntStream.range(0, widths.length)
                    .mapToObj(column ->
                            " ".repeat(widths[column] - row.get(column).length()) + row.get(column))
                    .collect(Collectors.joining("  ")));
        }
        out.println("batch: how many requests were ordered together, on average");
        out.println(
                "µs: processor time that a request cost, at the clients and at all replicas (? if those run elsewhere)");
    }

    /** Appends the columns that show how a cluster bears a rate that is too high. */
    private static void addOverload(List<BenchResult> results, List<List<String>> rows) {
        append(rows, 0, "offered/s", "refused/s", "failed", "new views");
        for (int i = 0; i < results.size(); i++) {
            BenchResult result = results.get(i);
            append(
                    rows,
                    i + 1,
                    Spread.digits(result.median(BenchRun::offeredPerSecond)),
                    Spread.digits(result.median(BenchRun::refusedPerSecond)),
                    Long.toString(result.failed()),
                    count(result.viewChanges()) + " (" + count(result.warmupViewChanges()) + " in the warm-up)");
        }
    }

    private static void append(List<List<String>> rows, int row, String... cells) {
        rows.set(row, Stream.concat(rows.get(row).stream(), Stream.of(cells)).toList());
    }

    /** What local replicas needed, and how one of them recovered. */
    static void printReplicas(Bench.Outcome outcome, PrintWriter out) {
        if (!outcome.footprints().isEmpty()) {
            out.println("memory      " + each(outcome, BenchFootprint::peakResidentMib) + " MiB resident at the peak");
            out.println("disk        " + each(outcome, BenchFootprint::storeMib) + " MiB in the stores");
        }
        outcome.recovery().ifPresent(recovery -> {
            out.println(
                    "restart     " + Spread.digits(recovery.restartSeconds()) + " s until a killed replica is ready");
            out.println("catch-up    " + Spread.digits(recovery.catchUpSeconds()) + " s from an empty store, with "
                    + Spread.digits(recovery.footprint().peakResidentMib()) + " MiB resident; meanwhile "
                    + Spread.digits(recovery.requestsPerSecond()) + " requests/s, " + recovery.failed() + " failed");
        });
    }

    private static String each(Bench.Outcome outcome, ToDoubleFunction<BenchFootprint> figure) {
        return outcome.footprints().stream()
                .mapToDouble(figure)
                .mapToObj(Spread::digits)
                .collect(Collectors.joining(" + "));
    }

    /** How a cluster got going. */
    static void printSeconds(BenchResult result, PrintWriter out) {
        List<Long> seconds = result.perSecond();
        out.println("requests/s in each second from the start of the load:");
        for (int from = 0; from < seconds.size(); from += SECONDS_IN_A_LINE) {
            List<Long> line = seconds.subList(from, Math.min(seconds.size(), from + SECONDS_IN_A_LINE));
            out.println(String.format("%4d s ", from + 1)
                    + line.stream()
                            .map(answered -> String.format(Locale.ROOT, "%,8d", answered))
                            .collect(Collectors.joining()));
        }
        List<Long> first = seconds.subList(0, Math.min(seconds.size(), SECONDS_IN_A_LINE));
        double rate = first.stream().mapToLong(Long::longValue).average().orElse(Double.NaN);
        out.println(String.format(
                Locale.ROOT,
                "first %d s   %s requests/s, %.0f %% of what was measured after the warm-up",
                first.size(),
                Spread.digits(rate),
                100 * rate / result.median(BenchRun::requestsPerSecond)));
    }
}

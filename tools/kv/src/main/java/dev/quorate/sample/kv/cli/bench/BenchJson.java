package dev.quorate.sample.kv.cli.bench;

import dev.quorate.operator.cli.DurabilityName;
import dev.quorate.sample.kv.cli.local.ReplicaTraffic;
import java.io.StringWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.function.ToDoubleFunction;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** What {@code kv bench} prints at its end, for programs. Figures are medians of the runs, which follow one by one. */
final class BenchJson {
    private final JsonGenerator out;

    private BenchJson(JsonGenerator out) {
        this.out = out;
    }

    /** One object, on one line. */
    static String of(BenchReport report, BenchResult result, Bench.Outcome outcome) {
        StringWriter text = new StringWriter();
        try (JsonGenerator out =
                JsonFactory.builderWithJackson2Defaults().build().createGenerator(ObjectWriteContext.empty(), text)) {
            BenchJson json = new BenchJson(out);
            out.writeStartObject();
            json.terms(report, result.load());
            json.result(result);
            json.outcome(outcome);
            out.writeEndObject();
        }
        return text.toString();
    }

    private void terms(BenchReport report, BenchLoad load) {
        Bench bench = report.bench();
        out.writeStringProperty("protocol", report.config().protocol().configName());
        out.writeStringProperty(
                "durability", report.durability().map(DurabilityName::nameOf).orElse(null));
        out.writeNumberProperty("replicas", report.config().n());
        out.writeNumberProperty("clients", load.clients());
        out.writeNumberProperty("pipeline", load.underWay());
        out.writePOJOProperty("rate", load.rate().isPresent() ? load.rate().getAsInt() : null);
        out.writeNumberProperty("requestBytes", bench.valueBytes());
        out.writeNumberProperty("replyBytes", bench.replyBytes());
        out.writeNumberProperty("stateMib", bench.state().map(BenchState::mib).orElse(0));
        out.writeNumberProperty(
                "entryBytes", bench.state().map(BenchState::entryBytes).orElse(0));
        out.writeStringProperty(
                "workload",
                bench.state().flatMap(BenchState::mix).map(BenchMix::toString).orElse(null));
        out.writeStringProperty(
                "keys", bench.state().map(state -> state.keys().toString()).orElse(null));
        out.writeBooleanProperty(
                "scanner", bench.state().filter(BenchState::scans).isPresent());
        out.writeBooleanProperty("fastReads", report.config().fastReads());
        number("warmupSeconds", 3, bench.warmup().toMillis() / 1e3);
        number("seconds", 3, bench.measured().toMillis() / 1e3);
    }

    private void result(BenchResult result) {
        out.writeNumberProperty("failed", result.failed());
        number("warmupViewChanges", 0, result.warmupViewChanges());
        number("viewChanges", 0, result.viewChanges());
        figures(result.runs());
        out.writeArrayPropertyStart("runs");
        for (BenchRun run : result.runs()) {
            out.writeStartObject();
            figures(List.of(run));
            out.writeEndObject();
        }
        out.writeEndArray();
        out.writeArrayPropertyStart("perSecond");
        for (long requests : result.perSecond()) {
            out.writeNumber(requests);
        }
        out.writeEndArray();
    }

    private void outcome(Bench.Outcome outcome) {
        out.writeArrayPropertyStart("footprints");
        for (BenchFootprint footprint : outcome.footprints()) {
            footprint(footprint);
        }
        out.writeEndArray();
        out.writeName("recovery");
        if (outcome.recovery().isPresent()) {
            recovery(outcome.recovery().get());
        } else {
            out.writeNull();
        }
    }

    private void footprint(BenchFootprint footprint) {
        out.writeStartObject();
        number("peakResidentMib", 1, footprint.peakResidentMib());
        number("storeMib", 1, footprint.storeMib());
        out.writeEndObject();
    }

    private void recovery(BenchRecovery recovery) {
        out.writeStartObject();
        number("restartSeconds", 2, recovery.restartSeconds());
        number("catchUpSeconds", 2, recovery.catchUpSeconds());
        number("requestsPerSecond", 1, recovery.requestsPerSecond());
        out.writeNumberProperty("failed", recovery.failed());
        out.writeName("footprint");
        footprint(recovery.footprint());
        out.writeEndObject();
    }

    private void figures(List<BenchRun> runs) {
        number("completed", 0, median(runs, BenchRun::requests));
        number("requestsPerSecond", 1, median(runs, BenchRun::requestsPerSecond));
        number("offeredPerSecond", 1, median(runs, BenchRun::offeredPerSecond));
        number("refusedPerSecond", 1, median(runs, BenchRun::refusedPerSecond));
        out.writeObjectPropertyStart("latencyMillis");
        number("p50", 3, median(runs, run -> run.millis(50)));
        number("p90", 3, median(runs, run -> run.millis(90)));
        number("p99", 3, median(runs, run -> run.millis(99)));
        number("max", 3, median(runs, run -> run.millis(100)));
        out.writeEndObject();
        number("requestsPerBatch", 2, median(runs, BenchRun::batch));
        costs(runs);
    }

    private void costs(List<BenchRun> runs) {
        out.writeObjectPropertyStart("cpuMicrosPerRequest");
        number("clients", 1, median(runs, BenchRun::clientCpuMicros));
        out.writeArrayPropertyStart("replicas");
        for (int i = 0; i < runs.get(0).replicaCpuMicros().size(); i++) {
            int replica = i;
            out.writeNumber(
                    rounded(1, median(runs, run -> run.replicaCpuMicros().get(replica))));
        }
        out.writeEndArray();
        out.writeEndObject();
        out.writeObjectPropertyStart("replicaTrafficPerRequest");
        number("messagesReceived", 1, median(runs, run -> run.traffic(ReplicaTraffic::received)));
        number("bytesReceived", 1, median(runs, run -> run.traffic(ReplicaTraffic::receivedBytes)));
        number("messagesSent", 1, median(runs, run -> run.traffic(ReplicaTraffic::sent)));
        number("bytesSent", 1, median(runs, run -> run.traffic(ReplicaTraffic::sentBytes)));
        out.writeEndObject();
    }

    private static double median(List<BenchRun> runs, ToDoubleFunction<BenchRun> figure) {
        return Spread.of(runs.stream().mapToDouble(figure).toArray()).median();
    }

    private void number(String name, int decimals, double value) {
        out.writeNumberProperty(name, rounded(decimals, value));
    }

    /** Null if the figure is unknown. */
    private static BigDecimal rounded(int decimals, double value) {
        return Double.isFinite(value) ? BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP) : null;
    }
}

package dev.quorate.benchmark.tpcc;

import dev.quorate.benchmark.compare.Meter;
import dev.quorate.benchmark.compare.Ratio;
import dev.quorate.benchmark.compare.Servers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntToDoubleFunction;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/**
 * The figures of one database under one load. Its servers are charged for all CPU time that they use from the creation of this on, also
 * between their turns, so that work in the background counts.
 */
final class Tally {
    private static final String LABELS = "%-9s %-10s";
    private static final List<String> COLUMNS =
            List.of("per second", "p50 ms", "p99 ms", "p99.9 ms", "CPU us", "all CPU", "KB written", "MiB resident");
    private static final int[] DECIMALS = {0, 1, 1, 1, 0, 0, 0, 0};

    static final String HEADING = String.format(LABELS, "load", "system") + "   " + String.join("   ", COLUMNS);

    private record Turn(Histogram latencies, long nanos) {}

    private final Servers servers;
    private final Meter meter;
    private final List<Turn> turns = new ArrayList<>();
    private long bytesWritten;

    Tally(Servers servers) throws IOException {
        this.servers = servers;
        this.meter = new Meter(servers);
    }

    void add(Histogram latencies, long nanos) throws IOException {
        turns.add(new Turn(latencies, nanos));
        meter.sampleMemory();
    }

    /** After the turns of all databases. */
    void endRound() throws IOException {
        meter.endRound();
    }

    void addWrites(long bytes) {
        bytesWritten += bytes;
    }

    /** A line for each, and then the first one's figures divided by the second one's. */
    static List<String> table(String load, List<Tally> tallies) throws IOException {
        List<String> lines = new ArrayList<>();
        List<double[]> figures = new ArrayList<>();
        for (Tally tally : tallies) {
            double[] own = tally.figures();
            figures.add(own);
            lines.add(line(load, tally.servers.name(), column -> own[column], false));
        }
        if (tallies.size() == 2) {
            lines.add(line(load, "ratio", column -> figures.get(0)[column] / figures.get(1)[column], true));
            lines.add(String.format(LABELS, load, "by turns")
                    + "   rate " + ratio(tallies, turn -> turn.latencies().getTotalCount() / (double) turn.nanos())
                    + ", CPU " + cpuRatio(tallies)
                    + ", p50 " + ratio(tallies, turn -> turn.latencies().getValueAtPercentile(50))
                    + ", p99 " + ratio(tallies, turn -> turn.latencies().getValueAtPercentile(99)));
        }
        return lines;
    }

    private static String ratio(List<Tally> both, ToDoubleFunction<Turn> figure) {
        return Ratio.of(both.get(0).turns, both.get(1).turns, figure).show(2);
    }

    private static String cpuRatio(List<Tally> both) {
        return Ratio.of(both.get(0).cpuByRound(), both.get(1).cpuByRound(), Double::doubleValue)
                .show(2);
    }

    /** The busiest server's CPU nanoseconds per transaction, in each round. */
    private List<Double> cpuByRound() {
        List<Long> nanos = meter.nanosOfBusiest();
        return IntStream.range(0, turns.size())
                .mapToObj(round ->
                        nanos.get(round) / (double) turns.get(round).latencies().getTotalCount())
                .toList();
    }

    private static String line(String load, String system, IntToDoubleFunction figures, boolean isRatio) {
        StringBuilder line = new StringBuilder(String.format(LABELS, load, system));
        for (int column = 0; column < COLUMNS.size(); column++) {
            String format = "   %" + COLUMNS.get(column).length() + "." + (isRatio ? 2 : DECIMALS[column]) + "f";
            line.append(String.format(Locale.ROOT, format, figures.applyAsDouble(column)));
        }
        return line.toString();
    }

    /** In the order of {@link #COLUMNS}. */
    private double[] figures() throws IOException {
        Histogram all = new Histogram(3);
        turns.forEach(turn -> all.add(turn.latencies()));
        double count = (double) all.getTotalCount();
        return new double[] {
            count * 1e9 / turns.stream().mapToDouble(Turn::nanos).sum(),
            all.getValueAtPercentile(50) / 1e6,
            all.getValueAtPercentile(99) / 1e6,
            all.getValueAtPercentile(99.9) / 1e6,
            meter.nanosOfBusiest().stream().mapToLong(Long::longValue).sum() / 1e3 / count,
            meter.nanosOfAll() / 1e3 / count,
            bytesWritten / 1e3 / count / servers.members().size(),
            meter.residentMib()
        };
    }
}

package dev.quorate.benchmark.breadth;

import dev.quorate.benchmark.compare.Ratio;
import java.util.List;
import java.util.Locale;

/** A line of the table. */
record Result(String name, Figures ours, Figures theirs) {
    private static final String COLUMNS = "%-30s | %9s %10s %16s | %9s %10s %16s | %7s %10s";

    static final String HEADING = String.format(COLUMNS, "", "ms", "", "", "CPU ms", "", "", "MiB", "")
                    .stripTrailing()
            + System.lineSeparator()
            + String.format(
                    COLUMNS,
                    "",
                    "Quorate",
                    "PostgreSQL",
                    "ratio",
                    "Quorate",
                    "PostgreSQL",
                    "ratio",
                    "Quorate",
                    "PostgreSQL");

    /** One system's times, as the share of each round in their sum. */
    record Figures(List<Double> millis, List<Double> cpuMillis, double residentMib) {}

    String line() {
        return String.format(
                COLUMNS,
                name,
                sum(ours.millis),
                sum(theirs.millis),
                ratio(ours.millis, theirs.millis),
                sum(ours.cpuMillis),
                sum(theirs.cpuMillis),
                ratio(ours.cpuMillis, theirs.cpuMillis),
                Math.round(ours.residentMib),
                Math.round(theirs.residentMib));
    }

    private static String sum(List<Double> shares) {
        double sum = shares.stream().mapToDouble(Double::doubleValue).sum();
        return String.format(Locale.ROOT, sum < 100 ? "%.2f" : "%.0f", sum);
    }

    private static String ratio(List<Double> ours, List<Double> theirs) {
        Ratio ratio = Ratio.of(ours, theirs, Double::doubleValue);
        return Double.isFinite(ratio.value()) ? ratio.show(2) : "?"; // A short turn may use less than a clock tick.
    }
}

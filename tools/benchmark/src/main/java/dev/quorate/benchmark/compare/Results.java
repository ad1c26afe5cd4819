package dev.quorate.benchmark.compare;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** The turns of all rounds. A machine's speed drifts, so ratios are taken within each round. */
final class Results {
    private interface Cell {
        String show(List<Turn> ours, List<Turn> theirs, ToDoubleFunction<Turn> figure);
    }

    private final Call call;
    private final List<String> names;
    private final Map<Load, Map<String, List<Turn>>> turns = new LinkedHashMap<>();

    /** @param names the first contender is compared with each of the others */
    Results(Call call, List<String> names) {
        this.call = call;
        this.names = names;
    }

    void add(Load load, String name, Turn turn) {
        turns.computeIfAbsent(load, first -> new HashMap<>())
                .computeIfAbsent(name, first -> new ArrayList<>())
                .add(turn);
    }

    void print(PrintWriter out, boolean withSyncs) {
        out.printf(
                "load  median     %9s   p50 ms   CPU us%s%n",
                call.noun() + "s/s", withSyncs ? "   syncs for a " + call.noun() + " at each member" : "");
        turns.forEach((load, byName) -> names.forEach(name -> {
            List<Turn> own = byName.get(name);
            out.printf(
                    Locale.ROOT,
                    "%-5s %-10s %9.0f %8.2f %8.0f%s%n",
                    load,
                    name,
                    median(own, Turn::callsPerSecond),
                    median(own, Turn::p50Millis),
                    median(own, this::cpuMicros),
                    withSyncs ? syncs(own) : "");
        }));
        printRatios(out, "ratio to", Results::medianRatio);
        printRatios(
                out,
                "mean to",
                (ours, theirs, figure) -> Ratio.of(ours, theirs, figure).show(2));
        out.println();
    }

    /** A local read spares all members but one, which the busiest member's time would not show. */
    private double cpuMicros(Turn turn) {
        return call == Call.LOCAL_READS ? turn.totalCpuMicros() : turn.cpuMicros();
    }

    static void printLegend(PrintWriter out) {
        out.println(
                "A load is connections x calls in flight on each. A ratio is the median (lowest-highest) of the rounds.");
        out.println(
                "A table headed 'mean to' divides the means of the rounds. +- is the 95 % confidence interval, which needs three rounds.");
        out.println(
                "CPU is the time for a call at the busiest member, without Java's compilers. For local-reads, it is that of all members.");
    }

    private void printRatios(PrintWriter out, String heading, Cell cell) {
        String row = "%-5s %-11s %-19s %-19s %s%n";
        out.println();
        out.printf(row, "load", heading, call.noun() + "s/s", "p50", "CPU");
        turns.forEach((load, byName) -> names.stream().skip(1).forEach(rival -> {
            List<Turn> ours = byName.get(names.get(0));
            List<Turn> theirs = byName.get(rival);
            out.printf(
                    row,
                    load,
                    rival,
                    cell.show(ours, theirs, Turn::callsPerSecond),
                    cell.show(ours, theirs, Turn::p50Millis),
                    cell.show(ours, theirs, this::cpuMicros));
        }));
    }

    private static String syncs(List<Turn> turns) {
        return IntStream.range(0, turns.get(0).syncs().size())
                .mapToObj(member -> String.format(
                        Locale.ROOT, "%8.3f", median(turns, turn -> turn.syncs().get(member))))
                .collect(Collectors.joining());
    }

    private static String medianRatio(List<Turn> ours, List<Turn> theirs, ToDoubleFunction<Turn> figure) {
        double[] ratios = IntStream.range(0, ours.size())
                .mapToDouble(round -> figure.applyAsDouble(ours.get(round)) / figure.applyAsDouble(theirs.get(round)))
                .sorted()
                .toArray();
        return String.format(
                Locale.ROOT, "%.2f (%.2f-%.2f)", median(Arrays.stream(ratios)), ratios[0], ratios[ratios.length - 1]);
    }

    private static double median(List<Turn> turns, ToDoubleFunction<Turn> figure) {
        return median(turns.stream().mapToDouble(figure));
    }

    private static double median(DoubleStream values) {
        double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}

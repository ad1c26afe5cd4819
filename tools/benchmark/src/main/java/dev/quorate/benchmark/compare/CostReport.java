package dev.quorate.benchmark.compare;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** The output of {@code compare-cost}. */
record CostReport(PrintWriter out, int limitPercent) {
    private static final String ROW = "%-5s %6s  %-15s %9s %9s  %-15s %s%n";

    /** Returns the worst verdict. */
    Verdict print(Map<Load, Lockstep.Rounds> results) {
        out.printf(ROW, "load", "rounds", "per write", "this", "other", "ratio", "verdict");
        results.forEach((load, rounds) -> {
            printRow(load, rounds, "CPU us", Lockstep.Cost::cpuMicros);
            printRow(load, rounds, "allocated bytes", Lockstep.Cost::allocatedBytes);
        });
        out.println();
        out.println(
                "Costs cover all replicas and clients, without Java's compilers and collectors. +- is the 95 % confidence interval.");
        Verdict verdict = results.values().stream()
                .map(rounds -> rounds.verdict(limitPercent))
                .reduce(Verdict::worse)
                .orElseThrow();
        String limit = "more than " + limitPercent + " %";
        String meaning = switch (verdict) {
            case PASS -> "no cost has grown by " + limit;
            case COSTLIER -> "a cost has grown by " + limit;
            case UNDECIDED ->
                "a cost may have grown by " + limit + ". Repeat its load with more --rounds, or on a quieter machine";
        };
        out.println(verdict + ": " + meaning + ".");
        return verdict;
    }

    private void printRow(Load load, Lockstep.Rounds rounds, String name, ToDoubleFunction<Lockstep.Cost> figure) {
        Ratio ratio = rounds.ratio(figure);
        out.printf(
                ROW,
                load,
                rounds.ours().size(),
                name,
                mean(rounds.ours(), figure),
                mean(rounds.theirs(), figure),
                ratio.show(3),
                Verdict.of(ratio, limitPercent));
    }

    private static long mean(List<Lockstep.Cost> costs, ToDoubleFunction<Lockstep.Cost> figure) {
        return Math.round(costs.stream().mapToDouble(figure).average().orElseThrow());
    }
}

package dev.quorate.benchmark.compare;

import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/**
 * The ratio of two totals that were measured in the same rounds.
 *
 * @param error half the width of the 95 % confidence interval; not a number with fewer than three rounds
 */
public record Ratio(double value, double error) {
    /** Neighbouring rounds are correlated, for example by a checkpoint, so they are pooled (the method of batch means). */
    private static final int BATCHES = 10;

    /** The 97.5 % quantile of Student's t-distribution, for three to ten batches. */
    private static final List<Double> QUANTILES = List.of(4.303, 3.182, 2.776, 2.571, 2.447, 2.365, 2.306, 2.262);

    /** The error comes from paired residuals, so noise that scales both sides of a round cancels out. */
    public static <T> Ratio of(List<T> ours, List<T> theirs, ToDoubleFunction<T> figure) {
        double divisor = sum(theirs, figure);
        double value = sum(ours, figure) / divisor;
        int batches = Math.min(BATCHES, ours.size());
        if (batches < 3) {
            return new Ratio(value, Double.NaN);
        }
        double squares = 0; // The residuals add up to 0.
        for (int batch = 0; batch < batches; batch++) {
            int from = batch * ours.size() / batches;
            int to = (batch + 1) * ours.size() / batches;
            squares += Math.pow(sum(ours.subList(from, to), figure) - value * sum(theirs.subList(from, to), figure), 2);
        }
        return new Ratio(value, QUANTILES.get(batches - 3) * Math.sqrt(squares * batches / (batches - 1)) / divisor);
    }

    private static <T> double sum(List<T> rounds, ToDoubleFunction<T> figure) {
        return rounds.stream().mapToDouble(figure).sum();
    }

    public String show(int decimals) {
        String number = "%." + decimals + "f";
        return String.format(Locale.ROOT, number, value) + " +- "
                + (Double.isNaN(error) ? "?" : String.format(Locale.ROOT, number, error));
    }
}

package dev.quorate.sample.kv.cli.bench;

import java.util.Arrays;
import java.util.Locale;

/** The middle of some numbers, and how far they lie apart. Not a number where there are none. */
record Spread(double median, double min, double max) {
    static Spread of(double... numbers) {
        if (numbers.length == 0) {
            return new Spread(Double.NaN, Double.NaN, Double.NaN);
        }
        double[] sorted = numbers.clone();
        Arrays.sort(sorted);
        int last = sorted.length - 1;
        return new Spread((sorted[last / 2] + sorted[sorted.length / 2]) / 2, sorted[0], sorted[last]);
    }

    /**
     * For people: {@code 20.4 ms (20.1 to 21.0)}, or {@code 20.4 ms} if there is one number only.
     *
     * @param unit begins with a space, or is empty
     */
    String show(String unit) {
        return digits(median) + unit + (min < max ? " (" + digits(min) + " to " + digits(max) + ")" : "");
    }

    /** A positive number with three digits that matter. */
    static String digits(double number) {
        String format = number < 10 ? "%.2f" : number < 100 ? "%.1f" : "%,.0f";
        return Double.isFinite(number) ? String.format(Locale.ROOT, format, number) : "?";
    }
}

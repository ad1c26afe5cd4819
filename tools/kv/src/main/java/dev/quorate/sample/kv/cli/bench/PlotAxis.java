package dev.quorate.sample.kv.cli.bench;

import java.util.List;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * An axis of a plot.
 *
 * @param ticks the values that are marked; the first and the last are its ends
 * @param scale values at equal distances on it are equal distances apart after this
 * @param start where it begins in the picture
 * @param end where it ends in the picture
 */
record PlotAxis(List<Double> ticks, DoubleUnaryOperator scale, double start, double end) {
    private static final int MOST_STEPS = 8;

    /** From 0 to {@code max} or a little more, in steps of 1, 2 or 5 times a power of ten. */
    static PlotAxis linear(double max, double start, double end) {
        double step = roundNumbers()
                .filter(number -> number * MOST_STEPS >= max)
                .findFirst()
                .orElse(max);
        int steps = (int) Math.max(1, Math.ceil(max / step));
        List<Double> ticks =
                IntStream.rangeClosed(0, steps).mapToObj(i -> i * step).toList();
        return new PlotAxis(ticks, DoubleUnaryOperator.identity(), start, end);
    }

    /** From {@code min} or a little less to {@code max} or a little more; each power of ten takes the same space. */
    static PlotAxis logarithmic(double min, double max, double start, double end) {
        double first = roundNumbers().filter(number -> number <= min).max().orElse(min);
        double last = roundNumbers()
                .filter(number -> number >= max && number > first)
                .findFirst()
                .orElse(max);
        List<Double> ticks = roundNumbers()
                .filter(number -> number >= first && number <= last)
                .boxed()
                .toList();
        return new PlotAxis(ticks, Math::log10, start, end);
    }

    /** 1, 2 and 5 times powers of ten, from the smallest on. */
    private static DoubleStream roundNumbers() {
        return IntStream.rangeClosed(-9, 15)
                .boxed()
                .flatMapToDouble(
                        power -> DoubleStream.of(1, 2, 5).map(digit -> Double.parseDouble(digit + "e" + power)));
    }

    /** Where a value is in the picture. */
    double at(double value) {
        double from = scale.applyAsDouble(ticks.get(0));
        double to = scale.applyAsDouble(ticks.getLast());
        return start + (scale.applyAsDouble(value) - from) / (to - from) * (end - start);
    }
}

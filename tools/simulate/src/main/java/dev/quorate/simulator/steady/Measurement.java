package dev.quorate.simulator.steady;

import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * How correct clients were served in one run.
 *
 * @param load the calls in flight and their size, in words
 * @param rates each correct client's calls a second
 */
record Measurement(String load, Map<Figure, Double> figures, List<Double> rates) {
    Measurement {
        figures = Collections.unmodifiableMap(new EnumMap<>(figures));
        rates = List.copyOf(rates);
    }

    /** NaN if the figure was not measured. */
    double get(Figure figure) {
        return figures.getOrDefault(figure, Double.NaN);
    }

    /** Adds the shares of the control's calls. If the runs had different clients, the worst client's share is that of all together. */
    Measurement against(Measurement control) {
        double kept = percent(get(Figure.RATE), control.get(Figure.RATE));
        Map<Figure, Double> all = new EnumMap<>(figures);
        all.put(Figure.KEPT, kept);
        all.put(Figure.KEPT_BY_WORST, rates.size() == control.rates.size() ? leastPercentOf(control) : kept);
        return new Measurement(load, all, rates);
    }

    private double leastPercentOf(Measurement control) {
        return IntStream.range(0, rates.size())
                .mapToDouble(client -> percent(rates.get(client), control.rates.get(client)))
                .min()
                .orElseThrow();
    }

    /** Zero if the control did nothing: such a run must not meet a goal. */
    private static double percent(double rate, double controlRate) {
        return controlRate == 0 ? 0 : 100 * rate / controlRate;
    }
}

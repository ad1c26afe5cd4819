package dev.quorate.simulator.steady;

import dev.quorate.core.Protocol;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** A column of the table of {@code simulate sites}. docs/internals/simulator.md defines each. */
enum Figure {
    RATE("calls/s", 1),
    SHARE("share", 2),
    WAIT("median ms", 0),
    GAP("gap ms", 0),
    FAILED("failed", 0),
    VIEWS("view changes", 0),
    MESSAGES("messages", 0),
    COPIES("copies", 2),
    CATCH_UP("catch-up ms", 0);

    /** A goal. A figure that was not measured misses it. */
    record Bound(Figure figure, boolean isUpper, double limit, Set<Protocol> protocols) {
        Bound onlyIn(Protocol protocol) {
            return new Bound(figure, isUpper, limit, EnumSet.of(protocol));
        }

        boolean isMet(Map<Figure, Double> measured) {
            double value = measured.getOrDefault(figure, Double.NaN);
            return isUpper ? value <= limit : value >= limit;
        }

        String words() {
            return figure.label + (isUpper ? " <= " : " >= ") + figure.format(limit);
        }
    }

    private final String label;
    private final int decimals;

    Figure(String label, int decimals) {
        this.label = label;
        this.decimals = decimals;
    }

    String label() {
        return label;
    }

    String format(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%." + decimals + "f", value) : "-";
    }

    Bound atLeast(double limit) {
        return new Bound(this, false, limit, EnumSet.allOf(Protocol.class));
    }

    Bound atMost(double limit) {
        return new Bound(this, true, limit, EnumSet.allOf(Protocol.class));
    }
}

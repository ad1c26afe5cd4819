package dev.quorate.simulator.steady;

import java.util.Locale;

/** What a run measures. docs/internals/simulator.md defines the columns. */
public enum Figure {
    // The deployment.
    REPLICAS("n", 0),
    MBIT("Mbit/s", 0),
    DELAY("link ms", 0),
    SECONDS("seconds", 0),

    // The run.
    RATE("calls/s", 1),
    SHARE("share", 2),
    WAIT("median ms", 0),
    LONGEST_WAIT("longest wait, ms", 0),
    GAP("gap ms", 0),
    FAILED("failed", 0),
    VIEWS("view changes", 0),
    /** Without the first {@code f}. */
    ROTATION("view changes a minute", 1),
    /** Of correct clients, once per client and view. */
    COMPLAINTS("complaints", 0),
    /** How often the attack's least active part has acted. */
    ACTS("acts", 0),
    MESSAGES("messages", 0),
    COPIES("copies", 2),
    CATCH_UP("catch-up ms", 0),

    // The run against its control.
    KEPT("kept, %", 1),
    KEPT_BY_WORST("worst client, %", 1);

    private final String label;
    private final int decimals;

    Figure(String label, int decimals) {
        this.label = label;
        this.decimals = decimals;
    }

    public String label() {
        return label;
    }

    String format(double value) {
        return Double.isFinite(value) ? String.format(Locale.ROOT, "%." + decimals + "f", value) : "-";
    }

    /** A figure that was not measured misses this goal. */
    Goal atLeast(double limit) {
        return new Goal(label + " >= " + format(limit), run -> run.get(this) >= limit);
    }

    /** A figure that was not measured misses this goal. */
    Goal atMost(double limit) {
        return new Goal(label + " <= " + format(limit), run -> run.get(this) <= limit);
    }
}

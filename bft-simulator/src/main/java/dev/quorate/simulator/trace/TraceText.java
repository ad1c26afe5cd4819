package dev.quorate.simulator.trace;

/**
 * Formats a trace as text, one event per line.
 *
 * @deprecated use {@link dev.quorate.trace.TraceText}
 */
@Deprecated
public final class TraceText {
    private TraceText() {}

    /** Returns up to {@code count} of the latest events, oldest first, each with its time in milliseconds. */
    public static String last(Trace trace, int count) {
        return dev.quorate.trace.TraceText.last(Renamed.now(trace), count);
    }
}

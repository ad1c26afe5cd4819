package dev.quorate.simulator.trace;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a trace as one HTML page.
 *
 * @deprecated use {@link dev.quorate.trace.HtmlTrace}
 */
@Deprecated
public final class HtmlTrace {
    private HtmlTrace() {}

    /** Writes the page to a file, and replaces what was there. */
    public static void write(Trace trace, Path file) throws IOException {
        dev.quorate.trace.HtmlTrace.write(Renamed.now(trace), file);
    }

    /** Writes the page, which the caller must encode as UTF-8. */
    public static void write(Trace trace, Appendable out) throws IOException {
        dev.quorate.trace.HtmlTrace.write(Renamed.now(trace), out);
    }
}

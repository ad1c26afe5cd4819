package dev.quorate.benchmark.compare;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Waits until servers have stopped writing, so that one system's background work does not slow the other's turn. */
public enum Quiet {
    /** Outlasts the work that is under way. */
    BRIEF(Duration.ofMillis(250), 1),
    /** A replica begins a compaction up to four seconds after its last write. */
    LASTING(Duration.ofSeconds(1), 5);

    public static final int MAX_SECONDS = 60;

    /** Flushes and compactions write many times as much, and idle servers far less. */
    private static final long BYTES_PER_SECOND = 1 << 20;

    private final Duration period;
    private final int periods;

    Quiet(Duration period, int periods) {
        this.period = period;
        this.periods = periods;
    }

    /** Returns false if they still write after {@link #MAX_SECONDS}. */
    public boolean await(List<Servers> systems) throws IOException, InterruptedException {
        int quiet = 0;
        for (long left = Duration.ofSeconds(MAX_SECONDS).dividedBy(period); left > 0 && quiet < periods; left--) {
            long before = bytesWritten(systems);
            Thread.sleep(period);
            quiet = bytesWritten(systems) - before < BYTES_PER_SECOND * period.toMillis() / 1000 ? quiet + 1 : 0;
        }
        return quiet == periods;
    }

    private static long bytesWritten(List<Servers> systems) throws IOException {
        long bytes = 0;
        for (Servers servers : systems) {
            for (Member member : servers.members()) {
                bytes += member.bytesWritten();
            }
        }
        return bytes;
    }
}

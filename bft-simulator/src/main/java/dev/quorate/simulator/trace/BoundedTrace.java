package dev.quorate.simulator.trace;

import java.util.Map;

/**
 * Keeps the last events of a run in memory. Thread-safe.
 *
 * @deprecated use {@link dev.quorate.trace.BoundedTrace}
 */
@Deprecated
public final class BoundedTrace implements TraceRecorder {
    private final dev.quorate.trace.BoundedTrace recorder;

    /** @param capacity how many events to keep, at least 1 */
    public BoundedTrace(int capacity) {
        this.recorder = new dev.quorate.trace.BoundedTrace(capacity);
    }

    @Override
    public void record(TraceEvent event) {
        recorder.record(Renamed.now(event));
    }

    /** Returns a snapshot of the recorded events. */
    public Trace trace(String title, Map<String, String> facts) {
        return Renamed.before(recorder.trace(title, facts));
    }
}

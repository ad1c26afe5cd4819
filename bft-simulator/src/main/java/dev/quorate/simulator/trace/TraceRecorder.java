package dev.quorate.simulator.trace;

/**
 * Receives events as they happen.
 *
 * @deprecated use {@link dev.quorate.trace.TraceRecorder}
 */
@Deprecated
public interface TraceRecorder extends dev.quorate.trace.TraceRecorder {
    void record(TraceEvent event);

    @Override
    default void record(dev.quorate.trace.TraceEvent event) {
        record(Renamed.before(event));
    }
}

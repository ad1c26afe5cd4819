package dev.quorate.trace;

/**
 * Receives events as they happen, from a simulation or from the runtime of a real replica. Implementations must be fast, and must
 * never throw.
 *
 * <p>Callers must ensure that:
 *
 * <ul>
 *   <li>a message has the same id when it is sent and when it arrives;
 *   <li>each replica reports every view it enters, including the first, and again after a restart;
 *   <li>a fault or an invocation has the same subject at its start and its end;
 *   <li>the subject of a violation is the name of the invariant.
 * </ul>
 */
public interface TraceRecorder {
    /** Records an event. Events arrive in chronological order, or nearly so if several threads report them. */
    void record(TraceEvent event);

    /** Returns a recorder that discards all events. */
    static TraceRecorder none() {
        return event -> {};
    }
}

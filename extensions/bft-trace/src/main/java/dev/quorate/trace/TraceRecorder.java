package dev.quorate.trace;

/**
 * Is told what happens, while it happens. Whoever drives replicas feeds it: a simulation, or the runtime of a real
 * replica. It must not slow its caller down, and never throws.
 *
 * <p>Whoever feeds it keeps to this: a message has the same id when it is sent and when it arrives; every replica says which view it
 * enters, also the first one and again after a restart; a fault or an invocation has the same subject at its beginning and at its
 * end; and the subject of a violation is the name of the invariant.
 */
public interface TraceRecorder {
    /** Events come in the order of their times, or nearly so where several threads report. */
    void record(TraceEvent event);

    /** One that forgets everything at once. */
    static TraceRecorder none() {
        return event -> {};
    }
}

package dev.quorate.core.runtime;

import dev.quorate.core.Replica;
import dev.quorate.core.service.ServiceRunner;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A replica with the controls that {@code bft-junit} needs from a runtime. Thread-safe. */
public interface ControlledReplica extends Replica {
    /** Closes the replica without waiting for a checkpoint. */
    void kill();

    /** Closes all connections, and neither listens nor dials until {@link #reconnect}. The replica keeps running. */
    void isolate();

    /** Ends an isolation. Throws if the replica cannot listen at its address. */
    void reconnect() throws IOException;

    /** Sets how far the replica's wall clock is ahead of the machine's. Its timers are not affected. */
    void setClockAhead(Duration ahead);

    /**
     * Returns a stage that completes with the cause if the replica stops because of a failure, before
     * {@link #isRunning} becomes false.
     */
    CompletionStage<Throwable> failure();

    /** Returns the service's runner. Use only those of its methods that may be called from any thread. */
    ServiceRunner runner();

    /** Returns whether the replica has stopped with operations that its next start will execute again. */
    boolean hasLeftReplay();
}

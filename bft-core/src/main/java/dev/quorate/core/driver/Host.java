package dev.quorate.core.driver;

import dev.quorate.core.ConfigException;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The environment in which a {@link ReplicaDriver} runs: clocks, threads and channels. Unless stated otherwise, methods
 * are called on the round thread, that is, whichever thread is running the driver's rounds.
 */
public interface Host {
    /** The default of {@link #longestRound}. */
    int LONGEST_ROUND = 256;

    /** The work of a {@link Job}. */
    @FunctionalInterface
    interface Step {
        /** Performs the work that may block, and returns the driver's continuation. */
        Runnable perform() throws IOException;
    }

    /** Returns the time of a monotonic clock with an arbitrary origin. May be called from any thread. */
    long nanoTime();

    /** Returns the wall-clock time in milliseconds since 1970. */
    long wallClockMillis();

    /** Returns at least 16 unpredictable bytes. Each call returns new ones. */
    Bytes secret();

    /**
     * Signals that a round may be due earlier than {@link ReplicaDriver#nextDueNanos} reported. May be called from any
     * thread, and must not block.
     */
    void wake();

    /**
     * Performs a step on the job's lane, and then runs the continuation that it returns. Either may happen immediately
     * or later. The continuation may submit the lane's next job. If a step throws, the host must
     * {@linkplain ReplicaDriver#end end} the driver. May be called from any lane.
     */
    void run(Job job, Step step);

    /**
     * Connects to the members of a new epoch, and passes their frames to the {@linkplain Rounds#inbox inboxes} of
     * {@code rounds}.
     */
    Network enter(Rounds rounds) throws IOException;

    /** Reports a notice from the protocol to the operator. */
    void report(Notice notice);

    /** Called when the driver ends because the replica has found its own state to be wrong. */
    void halted(String reason);

    /**
     * Called when the driver ends because the replica was removed from the cluster. Runs on the round thread or in a
     * tick.
     */
    void removed();

    /** Called from a tick when the driver ends because the peers no longer recognise the replica's key. */
    default void keyRefused(ConfigException advice) {
        halted(advice.getMessage());
    }

    /** Called when the driver ends because only a later release can execute the next request. */
    default void needsUpgrade(ConfigException advice) {
        halted(advice.getMessage());
    }

    /** Returns the logger for one of the driver's components. May be called from any thread. */
    default Logger log(Class<?> part) {
        return LoggerFactory.getLogger(part);
    }

    /**
     * Returns the maximum number of events that a round takes from replicas and lanes. The limit for clients is half of
     * this.
     */
    default int longestRound() {
        return LONGEST_ROUND;
    }

    /** Returns how many reads of replicated objects may run at once, beside the service's thread. At least 2. */
    default int readers() {
        return 2;
    }

    /**
     * Called before a lane passes a result to the round thread. A host whose lanes are threads blocks the lane while
     * too many bytes are in flight.
     *
     * @return a callback to run once the result has been handled or dropped
     */
    default Runnable admit(Event result) {
        return () -> {};
    }
}

package dev.quorate.core.driver;

import dev.quorate.core.ConfigException;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a {@link ReplicaDriver} needs from its machine: time, threads and channels. Methods are called from the rounds, unless they
 * say otherwise.
 */
public interface Host {
    /** The default of {@link #longestRound}. */
    int LONGEST_ROUND = 256;

    /** The work of a {@link Job}. */
    @FunctionalInterface
    interface Step {
        /** Does the work that may block, and returns what the driver does next. */
        Runnable perform() throws IOException;
    }

    /** A monotonic clock with any origin. On any thread. */
    long nanoTime();

    /** Milliseconds since 1970. */
    long wallClockMillis();

    /** Returns at least 16 unpredictable bytes. Each call returns new ones. */
    Bytes secret();

    /** A round may be due earlier than {@link ReplicaDriver#nextDueNanos} has said. On any thread, and it must not block. */
    void wake();

    /**
     * Performs a step on the job's lane, and then runs what it returns. Either may happen at once or later. What it returns may
     * give the lane its next job. If a step throws, the host has to {@linkplain ReplicaDriver#end end} the driver. On any lane.
     */
    void run(Job job, Step step);

    /** An epoch begins: connects to its members. Their frames go to the {@linkplain Rounds#inbox inboxes} of {@code rounds}. */
    Network enter(Rounds rounds) throws IOException;

    /** The protocol tells its operator something. */
    void report(Notice notice);

    /** The replica has found its own state wrong, and the driver ends. */
    void halted(String reason);

    /** The replica was removed from the cluster, and the driver ends. From the rounds, or from a tick. */
    void removed();

    /** The peers no longer know the replica's key, and the driver ends. From a tick. */
    default void keyRefused(ConfigException advice) {
        halted(advice.getMessage());
    }

    /** The log of one of the driver's parts. On any thread. */
    default Logger log(Class<?> part) {
        return LoggerFactory.getLogger(part);
    }

    /** How many events a round takes at most from replicas and lanes. It takes half as many from clients. */
    default int longestRound() {
        return LONGEST_ROUND;
    }

    /**
     * A lane is about to hand a result to the rounds. A host whose lanes are threads lets it wait while too many bytes are in flight.
     *
     * @return runs once the result has been handled or dropped
     */
    default Runnable admit(Event result) {
        return () -> {};
    }
}

package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.core.Operation;
import dev.quorate.core.OperationRefusedException;
import dev.quorate.crypto.Bytes;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The timers of a service, as its replica sees them. {@link MapTimers} implements this for a service with a map. Any other service keeps
 * its timers with the rest of its state, and writes them into its snapshots.
 *
 * <p>Timers fire at the start of a batch whose agreed time has reached their deadline. A timer's
 * {@link Operation} has the timer's key as its bytes, the timer's client, and no prediction. The rules of
 * {@link dev.quorate.core.ReplicatedService} on determinism and threads apply.
 */
public interface TimerSource {
    /**
     * Returns the timer with the earliest deadline, breaking ties by the smallest key. This runs for every batch. If it throws,
     * the replica stops.
     */
    Optional<Timer> earliest();

    /**
     * Returns the earliest due timer that one of these clients {@linkplain #ownerOf owns} or has set last. Override this so that
     * one client's backlog does not delay the timers of others: the default never looks beyond {@link #earliest}. A predicate
     * that has rejected a client must keep rejecting it. If this throws, the replica stops.
     */
    default Optional<Timer> earliestDue(Instant now, Predicate<ClientId> clients) {
        return earliest()
                .filter(timer -> !timer.deadline().isAfter(now)
                        && (clients.test(ownerOf(timer)) || clients.test(timer.client())));
    }

    /** Returns the timer's owner. During a backlog, a timer fires in its owner's turn, or else in that of {@link Timer#client}. */
    default ClientId ownerOf(Timer timer) {
        return timer.client();
    }

    /**
     * Removes the timer that {@link #earliestDue} has just returned, whether or not it then fires successfully. If this throws,
     * the replica stops.
     */
    void remove(Operation timer) throws Exception;

    /**
     * Runs the timer that was just removed. An exception is logged and counted. Before throwing one, set the timer again for a
     * later time, as {@link MapTimers} does: the replica keeps no timers of its own.
     */
    void fire(Operation timer) throws Exception;

    /** Runs in place of {@link #fire} if a {@link dev.quorate.core.Decision} refuses the timer. It does nothing by default. */
    default void onRefused(Operation timer, OperationRefusedException refusal) throws Exception {}

    /** Returns the name to log for the timer with the given key. This runs on any thread, so it must not read the state. */
    default String nameOf(Bytes key) {
        return "a timer";
    }
}

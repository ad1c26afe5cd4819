package dev.quorate.core.runtime;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;

/**
 * Observes every event that enters a replica's state machine, and every effect that is applied. Intended for recorders,
 * tests and debugging; applications should use a {@link dev.quorate.core.ReplicaListener} instead.
 *
 * <p>All calls for one replica are made in order on the thread that drives it, so a slow observer slows the replica
 * down. An exception from a call is logged once and otherwise ignored. An observer may be shared by several replicas in
 * a process, in which case calls for different replicas are concurrent.
 */
public interface ReplicaObserver {
    /** Ignores all calls. */
    ReplicaObserver NONE = new ReplicaObserver() {};

    /** Called after the replica's protocol has handled {@code event}. */
    default void handled(ReplicaId self, Event event) {}

    /**
     * Called just before {@code effect} is applied. Any part that must be stored has been written, though not
     * necessarily synced. Nothing is applied after an {@code Effect.Halt}: of the effects queued with it, only
     * {@link Effect.Report}s and the halt itself are passed on.
     */
    default void applied(ReplicaId self, Effect effect) {}

    /** Called when the replica has stopped, for any reason. This is the last call for this run of the replica. */
    default void stopped(ReplicaId self) {}
}

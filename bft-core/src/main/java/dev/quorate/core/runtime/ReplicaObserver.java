package dev.quorate.core.runtime;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;

/**
 * Observes every event that enters a replica's state machine, and every effect that is applied: for recorders, tests
 * and debugging. An application wants a {@link dev.quorate.core.ReplicaListener} instead.
 *
 * <p>All calls for one replica come from one thread, the one that drives it, and in the order in which things happen: a
 * slow observer slows the replica down. An exception from a call is logged once and has no other consequence. One
 * observer may serve several replicas of a process; then calls for different replicas come at the same time.
 */
public interface ReplicaObserver {
    /** Ignores all calls. */
    ReplicaObserver NONE = new ReplicaObserver() {};

    /** The replica's protocol has just handled {@code event}. */
    default void handled(ReplicaId self, Event event) {}

    /**
     * {@code effect} is about to be carried out; any part that has to be stored is durable already. After an
     * {@code Effect.Halt} nothing is carried out any more: of the effects beside it only {@link Effect.Report}s are
     * passed on, and the halt itself.
     */
    default void applied(ReplicaId self, Effect effect) {}

    /** The replica has stopped, for whatever reason. The last call for this run of it. */
    default void stopped(ReplicaId self) {}
}

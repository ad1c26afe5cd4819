package dev.quorate.core;

import java.time.Duration;
import java.util.Set;

/**
 * Receives the events of one replica: for logs, metrics, alarms and administrators. Implement what is of interest; the
 * rest does nothing.
 *
 * <p>Unless it is {@link NonBlocking}, all calls come from one thread that does nothing else, one after the other, in the order in which things happened,
 * and soon afterwards. So a listener may take its time, block, and call anything, {@link Replica#close()} included, but
 * not change anything that the replicated service depends on: other replicas see other events, at other times.
 *
 * <p>Nothing that a listener does harms its replica. Up to {@value #QUEUE} calls are queued; further ones are dropped
 * and {@link #missed} says how many. An exception from a call is logged at a bounded rate, and the next call is still
 * made.
 */
public interface ReplicaListener {
    /** How many calls can be queued for a slow listener. */
    int QUEUE = 10_000;

    /**
     * Identifies a request, regardless of its operation.
     *
     * @param session increases with each session that the client begins
     * @param number counts the requests of a session from 1
     */
    record RequestKey(ClientId client, long session, long number) {}

    // --- requests

    /**
     * A valid request has arrived, from its client or passed on by another replica. A client that waits for its result
     * sends it again, to all replicas, so each replica may hear of it any number of times, also after its execution.
     */
    default void requestReceived(RequestKey request) {}

    /** A request has been ordered and handed to the service. */
    default void requestOrdered(RequestKey request, SequenceNumber sequenceNumber) {}

    /** A request has been executed, and its result sent to its client. */
    default void requestExecuted(RequestKey request, SequenceNumber sequenceNumber) {}

    /**
     * A valid request that has arrived is not kept here. It may be executed all the same: if other replicas keep it, or
     * if its client sends it again. Requests that are not valid are only counted.
     *
     * @param reason such as {@link RejectionReason#QUOTA_EXCEEDED}: its client has too much under way
     */
    default void requestDropped(RequestKey request, RejectionReason reason) {}

    /**
     * A request was in an ordered batch, but was not the next of its session, so all replicas skip it. This happens if
     * it was executed before, or after a view change. A request that has not been executed yet will be executed later.
     */
    default void requestPassedOver(RequestKey request, SequenceNumber sequenceNumber) {}

    // --- the cluster

    /**
     * The running cluster's configuration has changed, and this replica now uses the new one. If you start the replica
     * from a file, you can update the file with {@link ClusterConfig#toYaml}.
     */
    default void configurationChanged(ClusterConfig inForce) {}

    // --- views

    /** The replica has left its view, and orders nothing until it is in another one: {@code target}, or a later one. */
    default void viewChangeStarted(View target) {}

    /** The replica takes part in {@code view}. Not called for view 0, in which every replica begins. */
    default void viewChanged(View view, ReplicaId primary) {}

    /**
     * Another replica is the primary now. Called right after {@link #viewChanged}, or after {@link #configurationChanged} if the
     * new epoch begins in view 0.
     */
    default void primaryChanged(ReplicaId before, ReplicaId primary) {}

    /**
     * This replica suspects a peer: either the primary, in which case it asks for the next view, or any peer that has
     * signed two conflicting messages.
     *
     * @param reason a human-readable explanation
     */
    default void peerSuspected(ReplicaId peer, String reason) {}

    /**
     * A client complains that its calls are slow, and neither this replica's service nor the load of other clients explains that. The
     * primary is replaced when it has had its tenure. A complaint needs no proof, so the client may be faulty. Called once for each client
     * in a view.
     */
    default void clientComplained(ClientId client) {}

    // --- states

    /**
     * A quorum vouches for the state at {@code sequenceNumber}; the log up to that point has been discarded. This
     * replica itself may not be there yet.
     */
    default void checkpointStable(SequenceNumber sequenceNumber) {}

    /**
     * The replica has used up its window, and no checkpoint becomes stable: it executes nothing more until one does.
     * Called again every few seconds while the stall lasts. If more replicas differ or have failed than the cluster
     * tolerates, an operator has to step in.
     *
     * @param sequenceNumber of the checkpoint that should be stable
     * @param agreeing the replicas that vouch for this replica's state at that checkpoint, itself included
     * @param differing the replicas that vouch for another state; nothing has arrived from the rest
     */
    default void checkpointsStall(SequenceNumber sequenceNumber, Set<ReplicaId> agreeing, Set<ReplicaId> differing) {}

    /** The replica cannot follow step by step any more, and fetches the state at a stable checkpoint from others. */
    default void stateTransferStarted(SequenceNumber target) {}

    /**
     * The replica has fetched a state, or has caught up without one.
     *
     * @param target which may be later than the one at the start
     * @param bytes how much state data arrived, used or not
     * @param duration since {@link #stateTransferStarted}
     */
    default void stateTransferFinished(SequenceNumber target, long bytes, Duration duration) {}

    /**
     * This replica's state differs from the one that a quorum vouches for: its service is not deterministic, or its
     * machine is faulty. It stops voting, and repairs itself by state transfer.
     */
    default void diverged(SequenceNumber sequenceNumber) {}

    // --- the listener itself

    /** This many calls were dropped at this point, because the listener was too slow. */
    default void missed(long calls) {}

    /** The replica has stopped: it was closed, or it stopped by itself, and the log says why. The last call. */
    default void stopped() {}

    /**
     * A listener that only counts. The replica calls it in the middle of its own work, one call at a time, which saves a thread's
     * wake-ups and makes times exact. It must neither block nor call the replica.
     */
    interface NonBlocking extends ReplicaListener {}
}

package dev.quorate.core;

import java.time.Duration;
import java.util.Set;

/**
 * Receives a replica's events, for logging, metrics and alerts. All methods do nothing by default.
 *
 * <p>Unless the listener is {@link NonBlocking}, a dedicated thread delivers events in order, shortly after they occur. The
 * listener may therefore block and call any method, including {@link Replica#close()}. It must not change anything that the
 * service depends on, because other replicas see different events at different times.
 *
 * <p>A listener cannot harm its replica. Up to {@value #QUEUE} calls are queued; further ones are dropped and {@link #missed}
 * says how many. An exception from a call is logged at a bounded rate, and the next call is still made.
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
     * Called when a valid request arrives, from its client or forwarded by a peer. A waiting client retransmits to all replicas,
     * so a request may be reported any number of times, even after its execution.
     */
    default void requestReceived(RequestKey request) {}

    /** Called when a request has been ordered and handed to the service. */
    default void requestOrdered(RequestKey request, SequenceNumber sequenceNumber) {}

    /** Called when a request has been executed, and its result sent to its client. */
    default void requestExecuted(RequestKey request, SequenceNumber sequenceNumber) {}

    /**
     * Called when this replica drops a valid request. The request may still be executed if other replicas keep it or its client
     * retransmits it. Invalid requests are only counted.
     *
     * @param reason such as {@link RejectionReason#QUOTA_EXCEEDED}: its client has too much in flight
     */
    default void requestDropped(RequestKey request, RejectionReason reason) {}

    /**
     * Called when all replicas skip an ordered request: it was executed before, is not yet the next in its session, or has
     * expired. One that came too early will be executed later. If the caller of an expired one still waits, its client sends a new
     * request.
     */
    default void requestPassedOver(RequestKey request, SequenceNumber sequenceNumber) {}

    // --- the cluster

    /**
     * Called when this replica adopts a new configuration. If you start the replica from a file, you can update the file with
     * {@link ClusterConfig#toYaml}.
     */
    default void configurationChanged(ClusterConfig inForce) {}

    // --- views

    /** Called when the replica leaves its view. It orders nothing until it enters {@code target} or a later view. */
    default void viewChangeStarted(View target) {}

    /** Called when the replica enters {@code view}. Not called for view 0, in which every replica begins. */
    default void viewChanged(View view, ReplicaId primary) {}

    /**
     * Called when the primary changes: right after {@link #viewChanged}, or after {@link #configurationChanged} if the new epoch
     * begins in view 0.
     */
    default void primaryChanged(ReplicaId before, ReplicaId primary) {}

    /**
     * Called when this replica suspects a peer: either the primary, in which case it asks for the next view, or any peer that has
     * signed two conflicting messages.
     *
     * @param reason a human-readable explanation
     */
    default void peerSuspected(ReplicaId peer, String reason) {}

    /**
     * Called when a client complains that its calls are slow. The primary is replaced once its minimum term has passed. A
     * complaint needs no proof, so the client may be faulty. Called once for each client in a view.
     */
    default void clientComplained(ClientId client) {}

    // --- states

    /**
     * Called when a quorum has signed the state at {@code sequenceNumber}, and the log up to that point has been discarded. This
     * replica may not have reached that position yet.
     */
    default void checkpointStable(SequenceNumber sequenceNumber) {}

    /**
     * Called when the replica has exhausted its window, and cannot execute more until a checkpoint becomes stable. Called again
     * every few seconds while the stall lasts. If more replicas have diverged or have failed than the cluster tolerates, an
     * operator must intervene.
     *
     * @param sequenceNumber the position of the checkpoint that should be stable
     * @param agreeing the replicas that vouch for this replica's state at that checkpoint, itself included
     * @param differing the replicas that vouch for another state; nothing has arrived from the rest
     */
    default void checkpointsStall(SequenceNumber sequenceNumber, Set<ReplicaId> agreeing, Set<ReplicaId> differing) {}

    /** Called when the replica can no longer catch up from the log, and starts fetching a stable checkpoint from its peers. */
    default void stateTransferStarted(SequenceNumber target) {}

    /**
     * Called when the replica has fetched a state, or has caught up without one.
     *
     * @param target the final target, which may be later than the initial one
     * @param bytes how much state data arrived, used or not
     * @param duration the time since {@link #stateTransferStarted}
     */
    default void stateTransferFinished(SequenceNumber target, long bytes, Duration duration) {}

    /**
     * Called when this replica's state differs from the one that a quorum vouches for: its service is not deterministic, or its
     * machine is faulty. It stops voting, and repairs itself by state transfer.
     */
    default void diverged(SequenceNumber sequenceNumber) {}

    // --- the listener itself

    /** Called in place of events that were dropped because the listener was too slow. */
    default void missed(long calls) {}

    /** Called last, when the replica has been closed or has stopped itself. The log says why. */
    default void stopped() {}

    /**
     * A lightweight listener, such as one that only counts events. The replica calls it inline, one call at a time, which avoids
     * thread wake-ups and gives exact timings. It must neither block nor call the replica.
     */
    interface NonBlocking extends ReplicaListener {}
}

package dev.quorate.simulator.network;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/** The queue at a machine's processor. As in production's {@code WorkerPool}, replicas get several turns for one of a client. */
public final class Turns<T> {
    private static final int TURNS_OF_REPLICAS = 4;

    private final Deque<T> ofReplicas = new ArrayDeque<>();
    private final Deque<T> ofClients = new ArrayDeque<>();
    private int replicasInARow;

    public void add(T work, boolean isOfReplica) {
        (isOfReplica ? ofReplicas : ofClients).add(work);
    }

    /** Removes the work whose turn it is. */
    public Optional<T> next() {
        boolean isReplicasTurn = !ofReplicas.isEmpty() && (replicasInARow < TURNS_OF_REPLICAS || ofClients.isEmpty());
        replicasInARow = isReplicasTurn ? replicasInARow + 1 : 0;
        return Optional.ofNullable((isReplicasTurn ? ofReplicas : ofClients).poll());
    }
}

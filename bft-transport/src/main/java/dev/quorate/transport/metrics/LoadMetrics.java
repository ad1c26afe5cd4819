package dev.quorate.transport.metrics;

import dev.quorate.core.ReplicaId;
import java.util.Map;

/**
 * Whether a replica's links keep up with the load. Immutable.
 *
 * @param linkBusyRatios for each connected peer, the share of a recent period of ten seconds in which a message from it was arriving.
 *     Near 1, the link from that peer limits the rate
 * @param waitingReservations the clients' reservations that wait for a turn to send large requests
 */
public record LoadMetrics(Map<ReplicaId, Double> linkBusyRatios, int waitingReservations) {
    public LoadMetrics {
        linkBusyRatios = Map.copyOf(linkBusyRatios);
    }
}

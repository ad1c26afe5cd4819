package dev.quorate.transport.metrics;

import dev.quorate.core.ReplicaId;
import java.util.Map;

/**
 * The load on a replica's links. Immutable.
 *
 * @param linkBusyRatios for each connected peer, the fraction of a recent ten-second period spent receiving its messages.
 *     Near 1, the link from that peer limits throughput
 * @param waitingReservations the number of client reservations waiting to send large requests
 */
public record LoadMetrics(Map<ReplicaId, Double> linkBusyRatios, int waitingReservations) {
    public LoadMetrics {
        linkBusyRatios = Map.copyOf(linkBusyRatios);
    }
}

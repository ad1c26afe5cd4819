package dev.quorate.simulator.fault;

import dev.quorate.core.ReplicaId;
import dev.quorate.simulator.node.service.ServiceOnMap;
import java.util.List;
import java.util.Optional;

/**
 * What is particular to a run whose service has a map.
 *
 * @param shape how the simulator's own service uses the map; empty for a user's {@link dev.quorate.core.MapService}
 * @param inMemory the replicas that run with the durability {@code memory}; they count among the {@code f}
 * @param watches whether correct clients also watch ranges of the map
 * @param isWrapped whether a plain service hides the map from the replicas
 */
public record MapPlan(
        Optional<ServiceOnMap.Shape> shape, List<ReplicaId> inMemory, boolean watches, boolean isWrapped) {
    public MapPlan {
        inMemory = List.copyOf(inMemory);
    }
}

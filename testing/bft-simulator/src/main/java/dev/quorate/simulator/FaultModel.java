package dev.quorate.simulator;

import dev.quorate.core.ClusterConfig;
import dev.quorate.simulator.check.ClusterView;
import dev.quorate.simulator.fault.FaultInjector;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.node.client.SimClient;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides whether a run is still within the faults that its cluster tolerates. */
record FaultModel(World world, RunPlan plan, SimCluster cluster, FaultInjector injector) implements ClusterView {
    @Override
    public ClusterConfig config() {
        return cluster.config();
    }

    @Override
    public List<SimReplica> correctReplicas() {
        return cluster.correctReplicas();
    }

    @Override
    public long calmSinceNanos() {
        // In a run with operators, the faults end before the links heal.
        return Math.max(injector.calmSinceNanos(), world.network().firstSetNanos(plan.healed()));
    }

    @Override
    public long queueNanos() {
        return world.network()
                .queueNanos(Stream.concat(
                                correctReplicas().stream().map(SimReplica::peer),
                                cluster.activeClients().stream().map(SimClient::peer))
                        .toList());
    }

    @Override
    public void failUnlessExempt(Violation violation) {
        exemption()
                .filter(exemption -> exemption.waives(violation))
                .ifPresentOrElse(world::exempt, () -> world.violated(violation));
    }

    /** Why nothing has to happen in time any more; empty within the fault model. */
    Optional<Exemption> exemption() {
        if (cluster.hasLostState()) {
            return Optional.of(Exemption.STATE_LOST_IN_CHANGE);
        } else if (cluster.hasTooManyWrongClocks()) {
            return Optional.of(Exemption.TOO_MANY_WRONG_CLOCKS);
        }
        return canOrder() ? Optional.empty() : Optional.of(Exemption.CANNOT_ORDER);
    }

    boolean canOrder() {
        return correctReplicas().size() >= config().protocol().quorum(config().n());
    }
}

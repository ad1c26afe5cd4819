package dev.quorate.simulatedapp.planted;

import dev.quorate.core.Protocol;
import dev.quorate.simulatedapp.Shop;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.observation.Invariant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs of the smallest cluster that have only the features which a fault needs, so that they are cheap.
 *
 * @param liar a kind of lie that some replica has to tell
 * @param isAlone whether other invariants are ignored, because they would find the fault first
 */
record Runs(
        Protocol protocol,
        Supplier<Simulation> workload,
        List<Feature> features,
        Optional<ByzantineKind> liar,
        boolean isAlone) {
    static Runs pbft(Feature... features) {
        return new Runs(Protocol.PBFT, Simulation::ofRegisters, List.of(features), Optional.empty(), false);
    }

    static Runs minbft(Feature... features) {
        return new Runs(Protocol.MINBFT, Simulation::ofRegisters, List.of(features), Optional.empty(), false);
    }

    static Runs application(Feature... features) {
        return new Runs(
                Protocol.MINBFT,
                () -> Simulation.ofApplication(new Shop()),
                List.of(features),
                Optional.empty(),
                false);
    }

    static Runs leakSearch(Protocol protocol) {
        return new Runs(protocol, LeakSearch::simulation, List.of(Feature.FAST_READS), Optional.empty(), false);
    }

    Runs withLiar(ByzantineKind kind) {
        return new Runs(protocol, workload, features, Optional.of(kind), isAlone);
    }

    Runs alone() {
        return new Runs(protocol, workload, features, liar, true);
    }

    Simulation simulation(Invariant wanted) {
        Simulation simulation = workload.get()
                .protocol(protocol)
                .replicas(protocol == Protocol.PBFT ? 4 : 3)
                .without(Feature.values())
                .with(features.toArray(Feature[]::new));
        liar.ifPresent(kind -> simulation.with(Feature.FAULTY_REPLICAS));
        // These still end a run that the fault has stalled.
        EnumSet<Invariant> judged =
                EnumSet.of(wanted, Invariant.LIVENESS, Invariant.REPLACES_PRIMARY, Invariant.BOUNDED_WORK);
        return isAlone ? simulation.watchedBy(world -> world.ignore(EnumSet.complementOf(judged))) : simulation;
    }

    boolean includes(RunPlan plan) {
        return liar.isEmpty()
                || plan.faulty().stream().anyMatch(replica -> replica.kinds().contains(liar.get()));
    }
}

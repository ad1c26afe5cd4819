package dev.quorate.simulator.shrink;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.SimulationResult;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.observation.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Minimises a failing run by removing faults, Byzantine behaviours, clients and operations while it still violates the same
 * invariant.
 */
public final class Shrinker {
    private static final int MAX_RUNS = 300;

    private final Supplier<Simulation> simulations;
    private final long seed;
    private final String invariant;
    private SimulationResult best;
    private Reduction reduction;
    private int runs;

    private Shrinker(Supplier<Simulation> simulations, SimulationResult failure) {
        this.simulations = simulations;
        this.seed = failure.seed().value();
        this.invariant = failure.violation().map(Violation::invariant).orElseThrow();
        this.best = failure;
        this.reduction = failure.reduction();
    }

    /**
     * Returns the smallest failing run found.
     *
     * @param simulations creates the simulation that failed, without any reduction
     * @param failure the run to minimise, which must have a violation
     */
    public static SimulationResult shrink(Supplier<Simulation> simulations, SimulationResult failure) {
        Shrinker shrinker = new Shrinker(simulations, failure);
        while (shrinker.round() && shrinker.runs < MAX_RUNS) {
            // Each round may make possible what the last one could not do.
        }
        return shrinker.best;
    }

    /** Tries one thing after the other until something helps; false if nothing does. */
    private boolean round() {
        for (Reduction candidate : candidates(best.plan())) {
            if (runs++ >= MAX_RUNS) {
                return false;
            }
            SimulationResult result = simulations.get().reduced(candidate).run(seed);
            if (result.violation().filter(v -> v.invariant().equals(invariant)).isPresent()) {
                best = result;
                reduction = candidate;
                return true;
            }
        }
        return false;
    }

    /** Smaller runs, those that leave out most first. */
    private List<Reduction> candidates(RunPlan plan) {
        List<Reduction> candidates = new ArrayList<>();
        Set<Integer> faults = faultsOf(plan);
        Set<String> behaviours = behavioursOf(plan);
        if (faults.size() > 1) {
            candidates.add(reduction.withFaults(Set.of()));
        }
        if (plan.activeByzantineClients() > 0) {
            candidates.add(reduction.withByzantineClients(0));
        }
        for (int fault : faults) {
            Set<Integer> rest = new TreeSet<>(faults);
            rest.remove(fault);
            candidates.add(reduction.withFaults(rest));
        }
        for (String behaviour : behaviours) {
            Set<String> rest = new TreeSet<>(behaviours);
            rest.remove(behaviour);
            candidates.add(reduction.withBehaviours(rest));
        }
        if (plan.activeClients() > 1) {
            candidates.add(reduction.withClients(plan.activeClients() - 1));
        }
        int operations = plan.clients().subList(0, plan.activeClients()).stream()
                .mapToInt(client -> client.operations())
                .max()
                .orElse(0);
        if (operations > 0) {
            candidates.add(reduction.withOperations(operations / 2));
            candidates.add(reduction.withOperations(operations - 1));
        }
        return candidates;
    }

    /** The behaviours of a plan, named as {@link Reduction#behaviours} names them. */
    private static Set<String> behavioursOf(RunPlan plan) {
        Set<String> names = new TreeSet<>();
        for (FaultyReplica replica : plan.faulty()) {
            if (replica.nature() == FaultyReplica.Nature.TWINS) {
                names.add(replica.id().value() + ":TWINS");
            }
            replica.kinds().forEach(kind -> names.add(replica.id().value() + ":" + kind));
        }
        return names;
    }

    /** The indexes of the faults of a plan. */
    private static Set<Integer> faultsOf(RunPlan plan) {
        return plan.faults().stream().map(Fault::index).collect(Collectors.toCollection(TreeSet::new));
    }
}

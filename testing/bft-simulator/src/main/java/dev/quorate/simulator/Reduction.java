package dev.quorate.simulator;

import dev.quorate.simulator.fault.FaultyReplica;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.client.ClientPlan;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The parts of a run to omit, to see whether it still fails. They are still drawn from the seed, so the rest of the plan is
 * unchanged.
 *
 * @param faults the indexes of the faults to keep; empty to keep all
 * @param behaviours what to keep of the faulty replicas' behaviours, as {@code replica:KIND}; empty to keep all
 * @param clients the maximum number of active correct clients
 * @param byzantineClients the maximum number of active faulty clients
 * @param operations the maximum number of operations per client
 */
public record Reduction(
        Optional<Set<Integer>> faults,
        Optional<Set<String>> behaviours,
        OptionalInt clients,
        OptionalInt byzantineClients,
        OptionalInt operations) {
    /** Leaves nothing out. */
    public static final Reduction NONE = new Reduction(
            Optional.empty(), Optional.empty(), OptionalInt.empty(), OptionalInt.empty(), OptionalInt.empty());

    public Reduction {
        faults = faults.map(TreeSet::new);
        behaviours = behaviours.map(TreeSet::new);
    }

    public Reduction withFaults(Set<Integer> kept) {
        return new Reduction(Optional.of(kept), behaviours, clients, byzantineClients, operations);
    }

    public Reduction withBehaviours(Set<String> kept) {
        return new Reduction(faults, Optional.of(kept), clients, byzantineClients, operations);
    }

    public Reduction withClients(int max) {
        return new Reduction(faults, behaviours, OptionalInt.of(max), byzantineClients, operations);
    }

    public Reduction withByzantineClients(int max) {
        return new Reduction(faults, behaviours, clients, OptionalInt.of(max), operations);
    }

    public Reduction withOperations(int max) {
        return new Reduction(faults, behaviours, clients, byzantineClients, OptionalInt.of(max));
    }

    RunPlan apply(RunPlan plan) {
        return plan.with(draft -> {
            draft.clients = plan.clients().stream().map(this::apply).toList();
            draft.activeClients = Math.min(plan.activeClients(), clients.orElse(Integer.MAX_VALUE));
            draft.activeByzantineClients =
                    Math.min(plan.activeByzantineClients(), byzantineClients.orElse(Integer.MAX_VALUE));
            draft.faulty = plan.faulty().stream().map(this::apply).toList();
            draft.faults = plan.faults().stream()
                    .filter(fault ->
                            faults.map(kept -> kept.contains(fault.index())).orElse(true))
                    .toList();
        });
    }

    private ClientPlan apply(ClientPlan plan) {
        return plan.withOperations(Math.min(plan.operations(), operations.orElse(Integer.MAX_VALUE)));
    }

    /** A faulty replica stays one of the faulty, even if it does nothing wrong any more. */
    private FaultyReplica apply(FaultyReplica replica) {
        if (behaviours.isEmpty() || !replica.nature().lies()) {
            return replica;
        }
        Set<String> kept = behaviours.get();
        if (replica.nature() == FaultyReplica.Nature.TWINS) {
            return kept.contains(replica.id().value() + ":TWINS")
                    ? replica
                    : new FaultyReplica(replica.id(), FaultyReplica.Nature.AMNESIC, List.of());
        }
        return new FaultyReplica(
                replica.id(),
                FaultyReplica.Nature.BYZANTINE,
                replica.kinds().stream()
                        .filter(kind -> kept.contains(replica.id().value() + ":" + kind))
                        .toList());
    }

    /** As options of the command line, each with a space before it. */
    String options() {
        StringBuilder options = new StringBuilder();
        faults.ifPresent(kept -> options.append(" --limit-faults ").append(list(kept)));
        behaviours.ifPresent(kept -> options.append(" --limit-behaviours ").append(list(kept)));
        clients.ifPresent(max -> options.append(" --limit-clients ").append(max));
        byzantineClients.ifPresent(
                max -> options.append(" --limit-byzantine-clients ").append(max));
        operations.ifPresent(max -> options.append(" --limit-operations ").append(max));
        return options.toString();
    }

    private static String list(Set<?> kept) {
        return kept.isEmpty() ? "none" : kept.stream().map(Object::toString).collect(Collectors.joining(","));
    }
}

package dev.quorate.simulator.broken;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Seeds;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.PlannedChange;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.observation.Violation;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a run demands after the faults have healed, it notices when it is missing. */
final class BrokenRecoveryTest {
    private static final int MAX_RUNS = 10;

    /** The seeds of small clusters without liars whose plans fit. */
    private static LongStream seeds(Predicate<RunPlan> fits) {
        return LongStream.range(0, 2_000)
                .filter(seed -> {
                    RunPlan plan = Simulation.ofRegisters().plan(seed);
                    return plan.replicas() == 4
                            && plan.changes().isEmpty()
                            && !plan.has(Feature.OPERATORS)
                            && plan.byzantineClients() == 0
                            && plan.faulty().stream()
                                    .noneMatch(faulty -> faulty.nature().lies())
                            && fits.test(plan);
                })
                .limit(MAX_RUNS);
    }

    private static Set<Integer> divergences(RunPlan plan) {
        return plan.faults().stream()
                .filter(fault -> fault.kind() == Fault.Kind.DIVERGENCE)
                .map(Fault::index)
                .collect(Collectors.toSet());
    }

    private static boolean failsWith(String words, CoreFactory cores, long seed, Set<Integer> faults) {
        return Simulation.ofRegisters()
                .cores(cores)
                .reduced(Reduction.NONE.withFaults(faults))
                .run(seed)
                .violation()
                .filter(violation -> violation.explanation().contains(words))
                .isPresent();
    }

    @Test
    @Tag("long")
    void aDivergedReplicaThatNeverGetsTheRightStateFailsTheRun() {
        CoreFactory cores = BrokenCores.ignoring(event ->
                event instanceof Event.Received received && received.message().message() instanceof StatePart);

        assertThat(seeds(plan -> !divergences(plan).isEmpty())
                        .anyMatch(seed -> failsWith(
                                "has not repaired its state",
                                cores,
                                seed,
                                divergences(Simulation.ofRegisters().plan(seed)))))
                .isTrue();
    }

    @Test
    @Tag("long")
    void clientsThatAllGiveUpFailTheRun() {
        long seed = seeds(plan -> plan.limits().get(Limit.CLIENT_TIMEOUT) == 2_000
                        && plan.clients().size() == 1)
                .findFirst()
                .orElseThrow();

        assertThat(failsWith("nobody got a result", BrokenCores.withoutRepliesOfBackups(), seed, Set.of()))
                .isTrue();
    }

    @Test
    @Tag("long")
    void anOperatorThatNeverSeesItsChangeInForceFailsTheRun() {
        Violation violation = Seeds.of(Seeds.only(Protocol.PBFT))
                .withChanges(new PlannedChange(1_000_000, List.of(PlannedChange.Kind.ADDRESS), 0))
                .edited(draft -> {
                    Peer operator = new Peer.OfClient(new ClientId(draft.clients.size() + draft.byzantineClients));
                    draft.faults = List.of(new Fault(0, Fault.Kind.PARTITION, 0, Fault.FOR_EVER, List.of(operator), 0));
                })
                .maxRuns(1)
                .firstViolation();

        assertThat(violation.explanation()).contains("its reconfiguration has not taken effect");
    }
}

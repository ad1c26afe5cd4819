package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.smr.Notice;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.observation.Situation;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What runs are like; that they keep every invariant is in {@link SimulationPropertiesTest}. */
final class SimulationTest {
    @Test
    @Tag("long")
    void anotherSeedGivesAnotherRun() {
        assertThat(Simulation.ofRegisters().run(1).digest())
                .isNotEqualTo(Simulation.ofRegisters().run(2).digest());
    }

    @Test
    @Tag("long")
    void realSignaturesDoAsWell() {
        SimulationResult result = Simulation.ofRegisters()
                .signatures("ed25519-bc")
                .reduced(Reduction.NONE.withOperations(5))
                .run(3)
                .requireHolds();

        assertThat(result.replay()).contains("--signatures ed25519-bc").contains("--limit-operations 5");
    }

    @Test
    @Tag("long")
    void whatIsLeftOutDoesNotHappen() {
        long seed = LongStream.range(0, 100)
                .filter(one -> !Simulation.ofRegisters().plan(one).faults().isEmpty())
                .findFirst()
                .orElseThrow();
        SimulationResult whole = Simulation.ofRegisters().run(seed);
        assertThat(whole.plan().faults()).isNotEmpty();

        Reduction none = Reduction.NONE.withFaults(Set.of()).withClients(1);
        SimulationResult reduced = Simulation.ofRegisters().reduced(none).run(seed);

        assertThat(reduced.plan().faults()).isEmpty();
        assertThat(reduced.plan().limits()).isEqualTo(whole.plan().limits());
        assertThat(reduced.plan().activeClients()).isEqualTo(1);
        assertThat(reduced.replay()).contains("--limit-faults none").contains("--limit-clients 1");
    }

    @Test
    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES) // Its runs share the cores with all other tests.
    void runsMeetFaultsOfEveryKind() {
        Coverage all = new Coverage();
        for (long seed = 200; seed < 260; seed++) {
            all.add(Simulation.ofRegisters().run(seed).requireHolds().coverage());
            // Some ways to be faulty need a trusted counter.
            all.add(Simulation.ofRegisters()
                    .protocol(Protocol.MINBFT)
                    .run(seed)
                    .requireHolds()
                    .coverage());
        }
        for (Fault.Kind kind : Fault.Kind.values()) {
            requireCounted(all, kind.counter(), plan -> plan.faults().stream().anyMatch(fault -> fault.kind() == kind));
        }
        for (ByzantineKind kind : ByzantineKind.values()) {
            if (!kind.isStrategy()) { // See StrategiesTest.
                requireCounted(
                        all,
                        "byzantine replica: " + kind,
                        plan -> plan.faulty().stream()
                                .anyMatch(liar -> liar.kinds().contains(kind)));
            }
        }
        assertThat(all.of("byzantine replica: TWINS")).isPositive();
        assertThat(all.ofNotices(Notice.CheckpointStable.class)).isPositive();
        assertThat(all.ofNotices(Notice.Equivocation.class)).isPositive();
        assertThat(all.ofNotices(Notice.ViewEntered.class)).isPositive();
        assertThat(all.of("store: INTACT")).isPositive();
        assertThat(all.of("store: LOST")).isPositive();
        assertThat(all.ofMark(Situation.CRASH_AT_DISK)).isPositive();
        assertThat(all.of("replica is closed")).isPositive();
        assertThat(all.ofNotices(Notice.ReadyToStop.class)).isPositive();
        assertThat(all.ofMark(Situation.COUNTER_AHEAD)).isPositive();
        assertThat(all.ofMark(Situation.COUNTER_LOST)).isPositive();
    }

    /** Searches further seeds for what is too rare for the first ones. */
    private static void requireCounted(Coverage all, String what, Predicate<RunPlan> fits) {
        for (Protocol protocol : Protocol.values()) {
            if (all.of(what) == 0) {
                Seeds.of(Simulation.ofRegisters().protocol(protocol))
                        .where(fits)
                        .maxRuns(3)
                        .runs()
                        .forEach(run -> all.add(run.requireHolds().coverage()));
            }
        }
        assertThat(all.of(what)).as(what).isPositive();
    }
}

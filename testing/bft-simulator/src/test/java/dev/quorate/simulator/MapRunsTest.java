package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.StateMap;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Peer;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.fault.Trigger;
import dev.quorate.simulator.node.MapDamage;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.simulator.workload.SimService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What runs on a map are like. */
final class MapRunsTest {
    /** Counts how often it was asked for each name. */
    private static final class Tally extends MapService {
        @Override
        protected byte[] execute(Operation operation, StateMap state) {
            int count = state.get(operation.bytes()).map(Bytes::length).orElse(0) + 1;
            state.put(operation.bytes(), Bytes.wrap(new byte[count]));
            return new byte[] {(byte) count};
        }
    }

    private static Simulation tallies() {
        return Simulation.of(Tally::new, random -> Bytes.wrap(new byte[] {(byte) random.below(20)}))
                .inOneJvm();
    }

    private static LongStream seeds(Simulation simulation, Predicate<RunPlan> fits) {
        return LongStream.range(0, 20_000).filter(seed -> {
            RunPlan plan = simulation.plan(seed);
            return plan.replicas() <= 4
                    && plan.clients().size() == 1
                    && plan.byzantineClients() == 0
                    && plan.changes().isEmpty()
                    && !plan.hasStrategies()
                    && !plan.has(Feature.OPERATORS)
                    && plan.limits().get(Limit.CHECKPOINT_INTERVAL) <= 2
                    && fits.test(plan);
        });
    }

    @Test
    void mildRunsHaveAMapOnlyIfAskedFor() {
        Simulation mild = Simulation.ofRegisters().mild();

        assertThat(LongStream.range(0, 50).mapToObj(mild::plan))
                .allMatch(plan -> plan.service().map().isEmpty());
        assertThat(mild.onMap().plan(0).service().map()).isPresent();
    }

    @Test
    void aServiceWithoutAMapCannotBePutOnOne() {
        assertThatIllegalStateException()
                .isThrownBy(() -> Simulation.of(SimService::new, SimService::randomOperation)
                        .onMap())
                .withMessageContaining("extend MapService");
    }

    /** A large state has a wrapper in other runs. */
    @Test
    void aUsersMapServiceRestartsFromItsEngine() {
        List<Event.Recovered> starts = new ArrayList<>();
        Simulation simulation = tallies()
                .mild()
                .replicas(4)
                .with(Feature.LARGE_STATE, Feature.FULL_RESTARTS)
                .without(Feature.FAULTY_CLIENTS, Feature.CHANGES, Feature.FAULTY_REPLICAS)
                .reduced(Reduction.NONE.withClients(1).withOperations(10))
                .watchedBy(world -> world.observe(observation -> {
                    if (observation instanceof Observation.Began began) {
                        starts.add(began.memory());
                    }
                }));

        Seeds.of(simulation)
                .where(plan -> plan.limits().get(Limit.CHECKPOINT_INTERVAL) <= 2)
                .first(run -> starts.stream()
                        .anyMatch(
                                start -> start.state().flatMap(StateImage::map).isPresent()));
    }

    @Test
    @Tag("long")
    void aUsersMapServiceInMemoryRejoinsAfterEachStop() {
        Seeds.of(tallies().replicas(4).without(Feature.FAULTY_CLIENTS, Feature.CHANGES))
                .where(plan -> plan.service().map().orElseThrow().inMemory().stream()
                        .anyMatch(id -> plan.faults().stream()
                                .anyMatch(fault -> fault.kind() == Fault.Kind.CRASH
                                        && fault.trigger().isEmpty()
                                        && fault.group().equals(List.of(new Peer.OfReplica(id))))))
                .firstCounting("store: LOST", Situation.REJOINED.description());
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aDamagedMapIsRepairedAlikeEachTime(Protocol protocol) {
        Simulation simulation =
                Simulation.ofRegisters().onMap().with(Feature.MAP_DAMAGE).protocol(protocol);
        LongStream damaging = seeds(
                simulation,
                plan -> plan.faults().stream()
                        .anyMatch(fault -> fault.kind() == Fault.Kind.DAMAGED_MAP
                                && fault.trigger()
                                        .filter(at -> at.moment() == Trigger.Moment.STORES_MAP && at.occurrence() < 4)
                                        .isPresent()
                                && MapDamage.ofStrength(fault.strength()) == MapDamage.CORRUPT_FILES));

        // A run may end before the damage strikes, or before it is noticed.
        long seed = damaging.limit(32)
                .filter(each -> simulation.run(each).requireHolds().coverage().ofMark(Situation.MAP_REPAIRED) > 0)
                .findFirst()
                .orElseThrow();

        SimulationResult result = simulation.run(seed);

        assertThat(result.replay()).contains("--with map");
        assertThat(simulation.run(seed).digest()).isEqualTo(result.digest());
    }
}

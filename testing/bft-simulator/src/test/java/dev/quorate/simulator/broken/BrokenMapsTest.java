package dev.quorate.simulator.broken;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.MapPlan;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.simulator.node.MapDamage;
import dev.quorate.simulator.observation.Violation;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs on a map notice each mistake in how replicas keep it. */
final class BrokenMapsTest {
    private static final int MAX_RUNS = 60;

    static Stream<Arguments> rareMistakes() {
        return Stream.of(
                Arguments.of("nodes that no state", BrokenMaps.releasingNothing()),
                Arguments.of("is missing or wrong", BrokenMaps.releasingTheStableMap()),
                Arguments.of("offers a peer", BrokenMaps.ignoringTheLease()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rareMistakes")
    @Tag("long")
    void aFewRunsShow(String words, CoreFactory cores) {
        Simulation simulation = Simulation.ofRegisters()
                .onMap()
                .without(Feature.OPERATORS, Feature.WRAPPED_MAP, Feature.ATTACKERS)
                .replicas(4)
                .cores(cores);

        Optional<Violation> first = LongStream.range(0, MAX_RUNS)
                .mapToObj(seed -> simulation.run(seed).violation())
                .filter(Optional::isPresent)
                .findFirst()
                .orElse(Optional.empty());

        assertThat(first.orElseThrow().explanation()).contains(words);
    }

    /** Operations soon meet the damage in a small map, so this needs a large one with few calls. */
    @Test
    @Tag("long")
    void damageThatNoOperationMeetsHasToBeFound() {
        Simulation simulation = Simulation.ofRegisters()
                .onMap()
                .without(Feature.OPERATORS, Feature.WRAPPED_MAP, Feature.ATTACKERS)
                .replicas(4)
                .reduced(Reduction.NONE.withClients(1).withByzantineClients(0))
                .cores(BrokenMaps.withoutScrubbing());

        Stream<String> failures = LongStream.range(0, 20_000)
                .filter(seed -> losesFewRecordsOfMany(simulation.plan(seed)))
                .limit(MAX_RUNS)
                .mapToObj(seed -> simulation
                        .run(seed)
                        .violation()
                        .map(Violation::explanation)
                        .orElse(""));

        assertThat(failures.anyMatch(failure -> failure.contains("has not repaired its state")))
                .isTrue();
    }

    private static boolean losesFewRecordsOfMany(RunPlan plan) {
        return plan.service().map().flatMap(MapPlan::shape).orElseThrow().ballastKeys() >= 200
                && plan.faults().stream()
                        .anyMatch(fault -> fault.kind() == Fault.Kind.DAMAGED_MAP
                                && MapDamage.ofStrength(fault.strength()) == MapDamage.LOST_RECORDS);
    }
}

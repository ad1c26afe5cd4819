package dev.quorate.simulator.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.simulator.Simulation;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the standard campaign covers, from its plans alone. */
final class CampaignPlansTest {
    private static final List<RunPlan> PLANS = Stream.of(Protocol.values())
            .flatMap(protocol -> Stream.of(
                    Simulation.ofRegisters().protocol(protocol),
                    Simulation.ofRegisters().protocol(protocol).manyChanges()))
            .flatMap(simulation ->
                    LongStream.rangeClosed(0, Campaign.LAST_STANDARD_SEED).mapToObj(simulation::plan))
            .toList();

    @Test
    void everyPairOfFeaturesMeetsUnlessTheTableSaysWhyNot() {
        List<String> wrong = new ArrayList<>();
        for (Feature one : Feature.values()) {
            Set<Feature> met = EnumSet.noneOf(Feature.class);
            PLANS.stream().filter(plan -> plan.has(one)).forEach(plan -> met.addAll(plan.features()));
            for (Feature other : Feature.values()) {
                if (one.compareTo(other) <= 0
                        && met.contains(other) == one.whyNotWith(other).isPresent()) {
                    wrong.add(one + " and " + other
                            + one.whyNotWith(other)
                                    .map(reason -> " meet, although " + reason)
                                    .orElse(" never meet"));
                }
            }
        }

        assertThat(wrong).isEmpty();
    }

    @Test
    void mostRunsBeginAtTheNewestLevelOnAMap() {
        assertThat(PLANS.stream()
                        .filter(plan -> plan.versions().equals(Versions.newest(0))
                                && plan.service().map().isPresent())
                        .count())
                .isGreaterThan(PLANS.size() / 2);
        assertThat(PLANS.stream().map(plan -> plan.versions().level()).distinct())
                .hasSize(Versions.newestLevel());
    }

    @ParameterizedTest
    @EnumSource
    void everyKindOfLiarIsDrawn(Protocol protocol) {
        assertThat(PLANS.stream()
                        .filter(plan -> plan.protocol() == protocol)
                        .flatMap(plan -> plan.faulty().stream())
                        .flatMap(liar -> liar.kinds().stream())
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(Stream.of(ByzantineKind.values())
                        .filter(kind -> kind.appliesTo(protocol))
                        .toList());
    }

    @Test
    void everyKindOfFaultIsDrawn() {
        assertThat(PLANS.stream()
                        .flatMap(plan -> plan.faults().stream())
                        .map(Fault::kind)
                        .distinct())
                .containsExactlyInAnyOrderElementsOf(EnumSet.allOf(Fault.Kind.class));
    }
}

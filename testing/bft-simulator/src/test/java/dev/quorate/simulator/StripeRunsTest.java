package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.broken.BrokenCores;
import dev.quorate.simulator.byzantine.ByzantineKind;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** That the liars of runs with stripes have their effect, and that the bound on memory can fail. */
@Tag("long")
final class StripeRunsTest {
    private static Simulation striped(Protocol protocol) {
        return Seeds.only(protocol, Feature.STRIPES).replicas(4);
    }

    private static Seeds flooded(Simulation simulation) {
        return Seeds.of(simulation).timely(2_000_000_000L).withLiar(1, ByzantineKind.FLOODS_STRIPES);
    }

    @ParameterizedTest
    @EnumSource
    void theNextPrimaryFillsTheBuffers(Protocol protocol) {
        flooded(striped(protocol)).reach(Situation.RELAY_FULL, Situation.ASSEMBLER_FULL);
    }

    @ParameterizedTest
    @EnumSource
    void tenuresAreJudgedBesideAFaultyRelay(Protocol protocol) {
        Seeds.of(striped(protocol)
                        .with(Feature.ATTACKERS, Feature.UNDISTURBED, Feature.SLOWDOWNS, Feature.PLAYING_FOR_TIME))
                .reach(Situation.TENURE_WITH_BAD_RELAY);
    }

    @Test
    void aReplicaThatKeepsEveryStripeExceedsTheBound() {
        Simulation broken = striped(Protocol.PBFT).cores(BrokenCores.keepingEveryMessage());

        assertThat(flooded(broken).firstViolation().toString()).contains("bounded-memory", "bytes of stripes");
    }
}

package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Versions;
import org.junit.jupiter.api.Test;

class ScenarioLevelTest {
    @Test
    void aScenarioRunsAtTheNewestLevel() {
        assertThat(Scenario.pbft(4).start().members().config().versions().level())
                .isEqualTo(Versions.newestLevel());
    }
}

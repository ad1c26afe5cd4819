package dev.quorate.simulator.scenario;

import static dev.quorate.simulator.scenario.CrashScripts.ask;
import static dev.quorate.simulator.scenario.CrashScripts.small;
import static dev.quorate.simulator.scenario.Scripts.LATER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A correct client sends to a former primary just after a slow period. */
final class StalePrimaryTest {
    @Test
    @Tag("long")
    void aClientThatMissedTwoViewChangesCausesNoThird() {
        Scenario scenario =
                small(Protocol.PBFT, CoreFactory.PRODUCTION).clients(2).start();
        ClockScripts.storm(scenario);
        replacePrimary(scenario);
        replacePrimary(scenario);
        scenario.runFor(Duration.ofSeconds(4));
        View settled = scenario.status(1).view();

        for (int i = 0; i < 4; i++) {
            ask(scenario, 20);
            scenario.runUntil(scenario.client(0)::isIdle, LATER);
            scenario.runFor(Duration.ofSeconds(3));
        }

        assertThat(scenario.client(0).isIdle()).isTrue();
        assertThat(scenario.status(1).view()).isEqualTo(settled);
    }

    private static void replacePrimary(Scenario scenario) {
        int primary = scenario.status(1).view().primary(4).value();
        Valve silence = scenario.lose(Flow.all().from(primary));
        scenario.client(1).invoke("add y 1");
        scenario.runUntil(scenario.client(1)::isIdle, LATER);
        silence.open();
    }
}

package dev.quorate.simulator.scenario;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What clocks, timers and too much work do to a cluster: row O1 of scenarios.md. */
final class ClockScenariosTest {
    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 the clock of one machine after the other jumps, forth and back")
    @FirstCasesInGate
    void o1ClocksJump(Protocol protocol) {
        ClockScripts.o1ClocksJump(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 all clocks jump at the same time")
    void o1AllClocksJump(Protocol protocol) {
        ClockScripts.o1AllClocksJump(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 messages take longer than anybody's patience lasts: a storm of view changes settles")
    @Tag("long")
    void o1AStormOfViewChanges(Protocol protocol) {
        ClockScripts.o1AStormOfViewChanges(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 the timers of one machine are fast, those of another one slow")
    @FirstCasesInGate
    void o1TimersAtAnotherPace(Protocol protocol) {
        ClockScripts.o1TimersAtAnotherPace(protocol, CoreFactory.PRODUCTION);
    }
}

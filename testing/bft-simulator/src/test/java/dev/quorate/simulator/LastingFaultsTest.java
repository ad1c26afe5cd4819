package dev.quorate.simulator;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.observation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first runs in which something lasts long enough to do harm: that it happens, and that the cluster gets over it. */
final class LastingFaultsTest {
    private static Seeds seeds(Protocol protocol, Feature feature) {
        return Seeds.of(Seeds.only(protocol, feature, Feature.RANDOM_FAULTS).reduced(Reduction.NONE.withClients(2)));
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N13 connections break and come back, again and again")
    @FirstCasesInGate
    void n13FlappingLinks(Protocol protocol) {
        seeds(protocol, Feature.FLAPPING_LINKS).reach(Situation.LINK_FLAPS);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N14 a link is broken in one direction while another replica is down")
    @FirstCasesInGate
    void n14OneWayLink(Protocol protocol) {
        seeds(protocol, Feature.ONE_WAY_LINK).firstCounting(Fault.Kind.ONE_WAY_LINK.counter());
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("T7 a state of many parts is fetched over narrow links while others crash")
    @Tag("long")
    void t7LongStateTransfer(Protocol protocol) {
        seeds(protocol, Feature.LARGE_STATE).reach(Situation.LARGE_STATE_FETCHED);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 a client's clock is set back, and with it the ids of its sessions")
    @Tag("long")
    void o1AClientsClockIsSetBack(Protocol protocol) {
        seeds(protocol, Feature.WRONG_CLOCKS).reach(Situation.CLIENT_CLOCK_SET_BACK);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("C8 a replica stands still while others write, and handles what has piled up")
    @Tag("long")
    void c8LongPause(Protocol protocol) {
        Seeds.of(Seeds.only(protocol, Feature.LONG_PAUSES).reduced(Reduction.NONE))
                .where(plan -> plan.clients().size() == 4)
                .reach(Situation.LONG_BACKLOG);
    }
}

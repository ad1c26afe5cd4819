package dev.quorate.simulator;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.situation.Situation;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first runs in which something lasts long enough to do harm: that it happens, and that the cluster gets over it. */
final class LastingFaultsTest {
    private static void happens(Protocol protocol, Feature feature, String what) {
        Seeds.of(Seeds.only(protocol, feature, Feature.RANDOM_FAULTS).reduced(Reduction.NONE.withClients(2)))
                .firstCounting(what);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N13 connections break and come back, again and again")
    @FirstCasesInGate
    void n13FlappingLinks(Protocol protocol) {
        happens(protocol, Feature.FLAPPING_LINKS, "link breaks and comes back");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N14 a link is broken in one direction while another replica is down")
    @FirstCasesInGate
    void n14OneWayLink(Protocol protocol) {
        happens(protocol, Feature.ONE_WAY_LINK, "fault: one-way link");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("T7 a state of many parts is fetched over narrow links while others crash")
    @Tag("long")
    void t7LongStateTransfer(Protocol protocol) {
        happens(protocol, Feature.LARGE_STATE, "replica has fetched a state of many parts");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 a client's clock is set back, and with it the ids of its sessions")
    @Tag("long")
    void o1AClientsClockIsSetBack(Protocol protocol) {
        happens(
                protocol,
                Feature.WRONG_CLOCKS,
                "client opens a session with a lower id, because its clock was set back");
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

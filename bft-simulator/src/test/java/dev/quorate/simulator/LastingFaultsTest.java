package dev.quorate.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.testing.FirstCasesInGate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The first runs in which something lasts long enough to do harm: that it happens, and that the cluster gets over it. */
final class LastingFaultsTest {
    private static Predicate<RunPlan> has(Fault.Kind kind) {
        return plan -> plan.faults().stream().anyMatch(fault -> fault.kind() == kind);
    }

    /** Runs seeds with such a plan until {@code what} has happened. */
    private static void happens(Protocol protocol, Predicate<RunPlan> plan, String what) {
        assertThat(LongStream.range(0, 200)
                        .filter(seed -> plan.test(
                                Simulation.ofRegisters().protocol(protocol).plan(seed)))
                        .map(seed -> Simulation.ofRegisters()
                                .protocol(protocol)
                                .run(seed)
                                .requireHolds()
                                .coverage()
                                .of(what))
                        .anyMatch(times -> times > 0))
                .as(what)
                .isTrue();
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N13 connections break and come back, again and again")
    @FirstCasesInGate
    void n13FlappingLinks(Protocol protocol) {
        happens(protocol, has(Fault.Kind.FLAPPING_LINKS), "link breaks and comes back");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N14 a link is broken in one direction while another replica is down")
    @FirstCasesInGate
    void n14OneWayLink(Protocol protocol) {
        happens(protocol, has(Fault.Kind.ONE_WAY_LINK), "fault: one-way link");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("T7 a state of many parts is fetched over narrow links while others crash")
    @Tag("long")
    void t7LongStateTransfer(Protocol protocol) {
        happens(protocol, has(Fault.Kind.NARROW_LINKS), "replica has fetched a state of many parts");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("O1 a client's clock is set back, and with it the ids of its sessions")
    @Tag("long")
    void o1AClientsClockIsSetBack(Protocol protocol) {
        happens(
                protocol,
                has(Fault.Kind.WRONG_CLOCK),
                "client opens a session with a lower id, because its clock was set back");
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("C8 a replica stands still while others write, and handles what has piled up")
    @Tag("long")
    void c8LongPause(Protocol protocol) {
        happens(
                protocol,
                plan -> plan.faults().stream()
                        .anyMatch(fault -> fault.kind() == Fault.Kind.PAUSE && fault.strength() > 0),
                "replica resumes when much has piled up");
    }
}

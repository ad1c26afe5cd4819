package dev.quorate.simulator.scenario;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A replica that has forgotten what it said listens until the epoch ends for its sake: the scripts, with production's replicas. */
final class RejoinScenariosTest {
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("C6 a replica returns with an empty disk, and is needed later")
    void c6WithAnEmptyDisk(Protocol protocol) {
        RejoinScripts.c6WithAnEmptyDisk(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName(
            "C6 two replicas lose their disks one after the other, and with them all that a third one has committed")
    void c6OneAfterTheOther() {
        RejoinScripts.c6OneAfterTheOther(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("C6 two replicas return with empty disks at the same time")
    void c6TwoAtTheSameTime(Protocol protocol) {
        RejoinScripts.c6TwoAtTheSameTime(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("C6 a replica returns with an empty disk while the primary is cut off")
    void c6WithoutThePrimary(Protocol protocol) {
        RejoinScripts.c6WithoutThePrimary(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("C6 a replica returns with an empty disk while a faulty one rejoins for ever")
    @FirstCasesInGate
    void c6WhileOneRejoinsForEver(Protocol protocol) {
        RejoinScripts.c6WhileOneRejoinsForEver(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("H3 a faulty replica rejoins, and goes on with its old USIG where somebody was left behind")
    void h3LeftBehindInAnEpoch() {
        RejoinScripts.h3LeftBehindInAnEpoch(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("R5 the configuration changes while a replica rejoins")
    void r5AcrossAChange(Protocol protocol) {
        RejoinScripts.r5AcrossAChange(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("R6 replicas rejoin in a cluster that goes from PBFT to MinBFT, and back")
    void r6AcrossProtocols() {
        RejoinScripts.r6AcrossProtocols(CoreFactory.PRODUCTION);
    }

    @Test
    void aReplicaThatLearnsOfAChangeBeforeItsFirstTickRenewsItsUsigOnce() {
        RejoinScripts.afterAMissedChange(CoreFactory.PRODUCTION);
    }
}

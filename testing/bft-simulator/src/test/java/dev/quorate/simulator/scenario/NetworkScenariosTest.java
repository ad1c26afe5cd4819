package dev.quorate.simulator.scenario;

import dev.quorate.core.Protocol;
import dev.quorate.simulator.node.CoreFactory;
import dev.quorate.testing.FirstCasesInGate;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the network does to a cluster: rows N of scenarios.md. */
final class NetworkScenariosTest {
    @ParameterizedTest
    @EnumSource
    @DisplayName("N1 half of all frames are lost, others repeated and reordered, while the primary restarts")
    void n1HalfOfAllFramesAreLost(Protocol protocol) {
        NetworkScripts.n1HalfOfAllFramesAreLost(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N2 the primary is cut off, and then the next one")
    void n2PrimariesAreCutOff(Protocol protocol) {
        NetworkScripts.n2PrimariesAreCutOff(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N3 a backup is cut off; the view stays, and it catches up")
    void n3ABackupIsCutOff(Protocol protocol) {
        NetworkScripts.n3ABackupIsCutOff(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N4 the primary can send, and hears nothing")
    void n4ThePrimaryIsDeaf(Protocol protocol) {
        NetworkScripts.n4ThePrimaryIsDeaf(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N4 the primary hears everything, and cannot send")
    void n4ThePrimaryIsMute(Protocol protocol) {
        NetworkScripts.n4ThePrimaryIsMute(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N5 no side has a quorum: nothing is ordered until they meet again")
    void n5NobodyHasAQuorum(Protocol protocol) {
        NetworkScripts.n5NobodyHasAQuorum(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("N6 backups reach only the primary until its window is used up")
    void n6BackupsReachOnlyThePrimary() {
        NetworkScripts.n6BackupsReachOnlyThePrimary(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("N6 backups of MinBFT that reach only the primary get from it what the others said")
    void n6StreamsComeThroughThePrimary() {
        NetworkScripts.n6StreamsComeThroughThePrimary(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N7 the primary does not hear the client: backups pass requests on")
    void n7ThePrimaryDoesNotHearTheClient(Protocol protocol) {
        NetworkScripts.n7ThePrimaryDoesNotHearTheClient(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N7 the client does not hear the primary: the others answer")
    void n7TheClientDoesNotHearThePrimary(Protocol protocol) {
        NetworkScripts.n7TheClientDoesNotHearThePrimary(protocol, CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("N9 messages of an old view come after the new view")
    void n9MessagesOfAnOldView() {
        NetworkScripts.n9MessagesOfAnOldView(CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N10 no message of one phase arrives in a view")
    void n10APhaseIsLostForAll(Protocol protocol) {
        NetworkScripts.n10APhaseIsLostForAll(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N10 one replica gets no message of one phase")
    void n10APhaseIsLostForOne(Protocol protocol) {
        NetworkScripts.n10APhaseIsLostForOne(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N10 no CHECKPOINT arrives until the window is used up")
    void n10CheckpointsAreLost(Protocol protocol) {
        NetworkScripts.n10CheckpointsAreLost(protocol, CoreFactory.PRODUCTION);
    }

    @ParameterizedTest
    @EnumSource
    @DisplayName("N12 a replica is alone for long, and comes back into the same view")
    @FirstCasesInGate
    void n12AloneForLong(Protocol protocol) {
        NetworkScripts.n12AloneForLong(protocol, CoreFactory.PRODUCTION);
    }
}

package dev.quorate.simulator.scenario;

import dev.quorate.core.Limit;
import dev.quorate.core.View;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Two of three replicas have moved on, and one of them falls silent. The other one alone has to bring the third up
 * to date.
 */
final class MinBftScenariosTest {
    @Test
    @DisplayName("B2 (history) only one replica can still answer a laggard")
    void b2OneIsLeftWhoCanAnswer() {
        MinBftScripts.b2OneIsLeftWhoCanAnswer(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("B3 (history) CHECKPOINTs move the window of a replica whose streams wait")
    void b3CheckpointsOfBlockedStreams() {
        MinBftScripts.b3CheckpointsOfBlockedStreams(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("B8 (history) a replica was away when another one rejoined with a new USIG")
    void b8AwayAcrossAnEpoch() {
        MinBftScripts.b8AwayAcrossAnEpoch(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("U2 a certificate that the USIG did not make")
    void u2ForgedUis() {
        MinBftScripts.u2ForgedUis(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("U3 a volatile counter is gone after a restart, and its replica rejoins with a USIG of a new epoch")
    void u3VolatileCounter() {
        MinBftScripts.u3VolatileCounter(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("C7 more replicas than are tolerated have lost the counters of their USIGs")
    @Tag("long")
    void c7TooManyWithoutCounters() {
        MinBftScripts.c7TooManyWithoutCounters(CoreFactory.PRODUCTION);
    }

    @Test
    @DisplayName("U11 exactly f+1 replicas are left, one of them slow")
    void u11OneOfTheLastIsSlow() {
        MinBftScripts.u11OneOfTheLastIsSlow(CoreFactory.PRODUCTION);
    }

    /**
     * Replica 0 is faulty, and sends one message in its life: VIEW-CHANGE for a view far away, to replica 1 only. Replica 1 cannot
     * handle it, but learns from it that 0 has left. So it goes from view to view while 2 is away, and 2 has to learn the same.
     */
    @Test
    @DisplayName("F35 a VIEW-CHANGE that one replica was shown does not keep it apart from another one")
    void f35ViewChangeForAFarView() {
        Scenario scenario = Scenario.minbft(3)
                .played(0)
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .start();
        PlayedReplica faulty = scenario.played(0);
        faulty.send(faulty.seal(new MinViewChange(faulty.id(), new View(1_000_000_000))), 1);
        Valve away = scenario.lose(Flow.all().across(2));
        scenario.client(0).invoke("put x 5");
        scenario.runFor(Duration.ofMinutes(10));

        away.open();

        scenario.runUntil(() -> !scenario.client(0).results().isEmpty(), Duration.ofMinutes(10));
    }
}

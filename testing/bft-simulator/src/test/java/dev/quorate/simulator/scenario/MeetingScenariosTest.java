package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.wire.Peer;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Correct replicas meet in one view, and stay there for as long as its primary does its work. */
final class MeetingScenariosTest {
    /**
     * A correct replica loses its connections one after the other, while {@code f} faulty ones tell it alone that they want a
     * high view. It went on from view to view by itself. When the network was good again and the faulty ones were silent,
     * the others needed it, and came to its view by one timeout after the other, each twice as long: that took minutes.
     */
    @ParameterizedTest
    @CsvSource({"PBFT, 1", "PBFT, 4", "MINBFT, 1", "MINBFT, 4"})
    @DisplayName("V2 f faulty replicas do not lead one that is cut off to where the others do not find it")
    void v2AReplicaIsLedAway(Protocol protocol, int f) {
        int n = Scripts.replicas(f, protocol);
        int alone = n - 1;
        int[] faulty = IntStream.range(n - 1 - f, n - 1).toArray();
        int[] others = IntStream.range(0, n - 1 - f).toArray();
        Scenario scenario = Scripts.tolerating(f, protocol, CoreFactory.PRODUCTION)
                .played(faulty)
                .start();
        Valve in = scenario.lose(Flow.all().from(others).to(alone));
        Valve out = scenario.lose(Flow.all().from(alone).to(others));
        for (int liar : faulty) {
            PlayedReplica one = scenario.played(liar);
            one.send(one.seal(new ReqViewChange(one.id(), new View(alone))), alone);
        }
        scenario.runFor(Duration.ofMillis(50));
        for (int peer = 0; peer < alone; peer++) {
            scenario.replica(alone).disconnected(new Peer.OfReplica(new ReplicaId(peer)));
            scenario.runFor(Duration.ofMillis(1));
        }

        in.open();
        out.open();
        for (int peer = 0; peer < alone; peer++) {
            scenario.replica(alone).reconnected(new Peer.OfReplica(new ReplicaId(peer)));
        }
        for (int other : others) {
            scenario.replica(other).reconnected(new Peer.OfReplica(new ReplicaId(alone)));
        }
        ScriptedClient client = scenario.client(0);
        client.invoke("add x 1");
        scenario.runUntil(client::isIdle, Duration.ofSeconds(8));
    }

    /**
     * All messages are slow, so that each request takes longer than the timeout. One primary after the other was replaced for
     * that, for as long as it lasted.
     */
    @ParameterizedTest
    @EnumSource
    @DisplayName("where everything is slow the primary is replaced until patience fits, and not any more then")
    @Tag("long")
    void everythingIsSlow(Protocol protocol) {
        Scenario scenario = Scripts.tolerating(1, protocol, CoreFactory.PRODUCTION)
                .clients(4)
                .start();
        scenario.network(new LinkConditions(400_000_000, 0, 0, 1, 0, 0, 0));
        keepBusy(scenario, 4, Duration.ofMinutes(2));
        View after = scenario.status(1).view();
        assertThat(after.number()).isLessThan(5);

        keepBusy(scenario, 4, Duration.ofMinutes(8));
        assertThat(scenario.status(1).view()).isEqualTo(after);
    }

    /**
     * A request may take 150 ms, and takes 60. Status intervals of 100 ms were rounded down, so that whatever was under way when
     * one ended had a backup suspect the primary.
     */
    @ParameterizedTest
    @EnumSource
    @DisplayName("a timeout that is hardly longer than a status interval changes no view without a fault")
    @Tag("long")
    void aShortTimeout(Protocol protocol) {
        Scenario scenario = Scripts.tolerating(1, protocol, CoreFactory.PRODUCTION)
                .clients(4)
                .limit(Limit.VIEW_TIMEOUT, 150)
                .start();
        scenario.network(new LinkConditions(10_000_000, 0, 0, 1, 0, 0, 0));
        keepBusy(scenario, 4, Duration.ofSeconds(20));
        assertThat(scenario.status(1).view()).isEqualTo(View.ZERO);
    }

    /** Each client has one request under way all the time. */
    private static void keepBusy(Scenario scenario, int clients, Duration time) {
        for (long passed = 0; passed < time.toMillis(); passed += 20) {
            for (int client = 0; client < clients; client++) {
                if (scenario.client(client).isIdle()) {
                    scenario.client(client).invoke("add x 1");
                }
            }
            scenario.runFor(Duration.ofMillis(20));
        }
        for (int client = 0; client < clients; client++) {
            assertThat(scenario.client(client).results()).isNotEmpty();
        }
    }
}

package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Request;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** A client's operations are executed in the order of its calls, also across epochs. Nobody is faulty here. */
class OrderOfCallsAcrossEpochsTest {
    private static final Duration SOON = Duration.ofSeconds(5);

    @Test
    @DisplayName("a call does not overtake those that wait, when a change raises requestsPerSession")
    void aCallDoesNotOvertakeWaitingOnes() {
        Scenario cluster = Scenario.pbft(4).clients(2).start();
        ScriptedClient client = cluster.client(0);
        client.invoke("put x 0");
        cluster.runUntil(client::isIdle, SOON);

        // 64 calls are under way when the epoch ends, and 6 wait for their turn.
        Valve slow =
                cluster.hold(Flow.of(Request.class, request -> request.client().value() == 0));
        for (int i = 1; i <= 70; i++) {
            client.invoke("put x " + i);
        }
        ClusterConfig inForce = cluster.config(0);
        ClusterConfig next =
                ClusterChange.of(inForce).limit(Limit.REQUESTS_PER_SESSION, 128).next();
        cluster.client(1)
                .change(SignedChange.of(inForce, next, cluster.members().replicas()));
        cluster.runUntil(() -> client.config().epoch().number() == 1, SOON);

        client.invoke("put x 71");
        slow.open();
        cluster.runUntil(client::isIdle, SOON);
        long read = client.invoke("get x");
        cluster.runUntil(client::isIdle, SOON);

        assertThat(client.results().get(read)).as("what was put last").isEqualTo("71");
    }
}

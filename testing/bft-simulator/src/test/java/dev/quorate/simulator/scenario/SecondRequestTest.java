package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * PBFT's faulty primary lets only replica 1 execute. It adds its own reply to the client's earlier requests, but not to the last
 * one, and falls silent. The others time that request only if it is the next of its session for them. The network loses and
 * delays nothing.
 */
final class SecondRequestTest {
    private static final Duration MOMENT = Duration.ofMillis(5);

    @ParameterizedTest(name = "requests: {0}")
    @ValueSource(ints = {1, 2})
    void aClientGetsItsResultOnceThePrimaryIsSilent(int requests) {
        Scenario scenario = Scenario.pbft(4)
                .played(0)
                .limit(Limit.HISTORY_BYTES, Limits.defaults().get(Limit.HISTORY_BYTES))
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .start();
        PlayedReplica primary = scenario.played(0);
        ScriptedClient client = scenario.client(0);

        primary.send(primary.seal(new ReqViewChange(primary.id(), new View(1))), 3); // Replica 3 leaves, alone.
        for (int at = 1; at <= requests; at++) {
            client.invoke("put a " + at);
            scenario.runFor(MOMENT);
            Batch batch = PlayedReplica.batch(primary.received(Request.class).get(at - 1));
            primary.send(primary.prePrepare(0, at, batch), 1, 2);
            primary.send(primary.commit(0, at, batch.digest()), 1);
            scenario.runFor(MOMENT);
            if (at < requests) {
                // As if the client had its result: one of release 2.0 believes replica 1 and the primary.
                RequestId first =
                        primary.received(Request.class).getFirst().message().id();
                scenario.lose(Flow.of(Request.class, request -> request.id().equals(first)));
            }
        }
        for (int seconds = 0; seconds < 300 && !client.isIdle(); seconds++) {
            scenario.runFor(Duration.ofSeconds(1));
        }

        assertThat(client.results())
                .as(
                        "results after five minutes%n1: %s%n2: %s%n3: %s",
                        scenario.status(1), scenario.status(2), scenario.status(3))
                .hasSize(requests);
    }
}

package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.simulator.network.LinkConditions;
import dev.quorate.simulator.node.CoreFactory;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Rules 5 and 6 of docs/internals/liveness.md. They matter only under more load than random runs have. */
final class ClientsInTurnTest {
    private static final int CLIENTS = 3;
    private static final int BACKLOG = 8;

    /** The caller's id lies between the others, and its request is the newest, so no fixed order would serve it early. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aCallDoesNotWaitForTheBacklogOfOtherClients(Protocol protocol) {
        Scenario scenario = cluster(protocol)
                .limit(Limit.MAX_BATCH_REQUESTS, 1)
                .limit(Limit.PIPELINE_DEPTH, 1)
                .start();
        scenario.network(new LinkConditions(5_000_000, 0, 0, 1, 0, 0, 0));
        List<ScriptedClient> busy = List.of(scenario.client(0), scenario.client(2));
        for (ScriptedClient client : busy) {
            for (int i = 0; i < BACKLOG; i++) {
                client.invoke("put x 1");
            }
        }
        scenario.runFor(Duration.ofMillis(50));

        scenario.client(1).invoke("put y 1");
        scenario.runUntil(scenario.client(1)::isIdle, Scripts.SOON);

        assertThat(busy).as("the busy clients, when the call has completed").noneMatch(ScriptedClient::isIdle);
    }

    /** The calls exceed what an idle backup has saved up. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void backupsAdmitTheClientsOfAPrimaryThatGrantsNoTurn(Protocol protocol) {
        Scenario scenario = cluster(protocol).start();
        scenario.lose(
                Flow.of(Request.class, request -> request.id().isQuestion()).to(0));
        // No replica holds a request yet, so only a heuristic could replace this primary.
        scenario.lose(Flow.of(ReqViewChange.class));
        List<ScriptedClient> clients =
                IntStream.range(0, CLIENTS).mapToObj(scenario::client).toList();

        clients.forEach(client -> client.invoke("put " + "x".repeat(256 << 10) + " 1"));
        scenario.runUntil(() -> clients.stream().allMatch(ScriptedClient::isIdle), Scripts.LATER);

        assertThat(clients).flatMap(client -> client.results().values()).containsOnly("ok");
    }

    private static Scenario.Builder cluster(Protocol protocol) {
        return Scripts.tolerating(1, protocol, CoreFactory.PRODUCTION)
                .clients(CLIENTS)
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000);
    }
}

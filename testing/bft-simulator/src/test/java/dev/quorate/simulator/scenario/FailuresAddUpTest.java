package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Verified;
import dev.quorate.testing.FirstCasesInGate;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Replica 1 hangs, and a faulty client repeats one request, so that the others take turns. A correct client calls every two seconds.
 * No view has the 32 batches that halve the timeout, so the failures of the hung replica must not add up.
 */
final class FailuresAddUpTest {
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void oneHungReplicaDoesNotDoubleTheTimeout(Protocol protocol) {
        int n = protocol == Protocol.PBFT ? 4 : 3;
        Scenario scenario = (protocol == Protocol.PBFT ? Scenario.pbft(n) : Scenario.minbft(n))
                .played(1)
                .versions(Versions.newest(0))
                .clients(2)
                .faultyClients(1)
                .limit(Limit.HISTORY_BYTES, Limits.defaults().get(Limit.HISTORY_BYTES))
                .start();
        ScriptedClient client = scenario.client(0);
        Verified<Request> repeated = scenario.client(1).sign(1, "put b 1");
        for (int half = 0; half < 120 && !client.results().containsValue("gave up"); half++) {
            if (half % 4 == 0 && client.isIdle()) {
                client.invoke("put a " + half);
            }
            scenario.client(1).send(repeated, IntStream.range(0, n).toArray());
            scenario.runFor(Duration.ofMillis(500));
        }

        assertThat(client.results().containsValue("gave up"))
                .as(
                        "call %d timed out in %s, whose timeout is %s",
                        client.results().size(),
                        scenario.status(2).view(),
                        scenario.replica(2).viewTimeout())
                .isFalse();
        assertThat(scenario.replica(2).viewTimeout())
                .as("in %s", scenario.status(2).view())
                .isLessThan(Duration.ofSeconds(2));
    }
}

package dev.quorate.core.client.order;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static dev.quorate.core.client.ClientSteps.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replies match only if the replicas have also written the same data. */
class WritesAgreeTest {
    private static final Result DONE = Result.ok(bytes("done"));

    private final ClientSteps client =
            ClientSteps.ofFourReplicas().invokes(1, "put").whatever();

    private List<ClientEffect> reply(int replica, long writes) {
        return client.repliesTo(replica, 0, new RequestId(SELF, SESSION, 1), DONE.withWrites(writes))
                .take();
    }

    @ParameterizedTest
    @CsvSource({"8,false", "9,true"})
    void aCallAsksForThemFromLevel9(int level, boolean asks) {
        assertThat(ClientSteps.messagesIn(
                        ClientSteps.atLevel(level).invokes(1, "put").take(), Request.class))
                .extracting(Request::asksForWrites)
                .containsExactly(asks);
    }

    @ParameterizedTest
    @CsvSource({"7,8", "7,0"})
    void equalResultsWithOtherWritesAreNoQuorumAndBlameNobody(long some, long others) {
        for (int replica = 0; replica < 4; replica++) {
            assertThat(reply(replica, replica < 2 ? some : others)).noneMatch(ClientEffect.Complete.class::isInstance);
        }
        assertThat(client.liars()).isEmpty();
    }

    @Test
    void aQuorumCompletesTheCallAndNamesTheReplicaThatHasWrittenOtherData() {
        reply(0, 7);
        reply(1, 8);
        reply(2, 7);

        assertThat(reply(3, 7)).contains(new ClientEffect.Complete(1, DONE));
        assertThat(client.liars()).containsExactly(new ReplicaId(1));
    }
}

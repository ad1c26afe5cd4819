package dev.quorate.core.client.link;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.wire.Sealer;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 0 is the first to answer each call, with a result of 1 MiB. The client has kept one if digests alone complete its call. */
class UnvouchedBytesTest {
    private static final String LARGE = "r".repeat(1 << 20);
    private static final Answer DIGEST = Answer.byDigest(Result.ok(ClientSteps.bytes(LARGE)));

    private static boolean completes(ClientSteps client) {
        return client.take().stream().anyMatch(ClientEffect.Complete.class::isInstance);
    }

    private static ClientSteps withUnvouchedResults(ClientSteps client, int results) {
        client.invokesAll(1, Collections.nCopies(results, "a").toArray(String[]::new))
                .whatever();
        IntStream.rangeClosed(1, results)
                .forEach(number -> client.replies(0, number, LARGE)
                        .whatever()
                        .repliesByDigest(2, number, LARGE)
                        .whatever());
        return client;
    }

    @Test
    void beyond16MibOnlyTheDigestIsKeptAndStillCounts() {
        ClientSteps client = withUnvouchedResults(ClientSteps.withDeepPipeline(false), 17);

        assertThat(completes(client.repliesByDigest(1, 16, LARGE))).isTrue();
        assertThat(completes(client.repliesByDigest(1, 17, LARGE))).isFalse();
        assertThat(completes(client.replies(0, 17, LARGE))).isTrue();
    }

    @Test
    void aResultThatHasItsQuorumIsTakenEvenAtTheLimit() {
        ClientSteps client = withUnvouchedResults(ClientSteps.withDeepPipeline(false), 17);
        client.repliesByDigest(1, 17, LARGE).whatever();

        assertThat(completes(client.replies(0, 17, LARGE))).isTrue();
    }

    @Test
    void eachReplicaHasItsOwnLimitAndEndedCallsFreeIt() {
        ClientSteps client = withUnvouchedResults(ClientSteps.withDeepPipeline(false), 18);

        assertThat(completes(client.replies(1, 18, LARGE))).isTrue();
        assertThat(completes(client.repliesByDigest(1, 1, LARGE))).isTrue();
        assertThat(completes(client.replies(0, 17, LARGE).whatever().repliesByDigest(1, 17, LARGE)))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 16", "10, 6"})
    void fastReadsShareTheLimitWithResults(int results, int kept) {
        ClientSteps client = withUnvouchedResults(ClientSteps.withDeepPipeline(true), results);
        IntStream.rangeClosed(1, 17)
                .forEach(read -> client.readsIndependently(100 + read, "get")
                        .whatever()
                        .repliesToRead(0, read, 5, LARGE)
                        .whatever());

        assertThat(IntStream.rangeClosed(1, 17)
                        .filter(read -> completes(client.repliesToRead(1, read, 5, DIGEST)
                                .whatever()
                                .repliesToRead(2, read, 5, DIGEST))))
                .hasSize(kept);
    }

    @Test
    void soDoSignedRepliesThatWaitForAReceipt() {
        ClientSteps client = ClientSteps.withDeepPipeline(false).epochBegins().whatever();
        Sealer liar = client.cluster().in(client.client().config()).replicaSealer(0);
        Answer stated = Answer.whole(new Result(Result.Outcome.STATED, ClientSteps.bytes(LARGE)));
        Bytes signature = liar.signStatement(stated.digest());
        for (int number = 1; number <= 16; number++) {
            client.on(new ClientEvent.Invoke(number, Bytes.EMPTY, Request.Kind.RECEIPT))
                    .whatever();
            RequestId id = new RequestId(SELF, SESSION, number);
            client.on(new ClientEvent.ReplyReceived(
                            liar.seal(new Reply(new ReplicaId(0), View.ZERO, id, stated, signature))))
                    .whatever();
        }
        client.invokes(17, "a").whatever().replies(0, 17, LARGE).whatever().repliesByDigest(2, 17, LARGE);

        assertThat(completes(client.repliesByDigest(1, 17, LARGE))).isFalse();
    }
}

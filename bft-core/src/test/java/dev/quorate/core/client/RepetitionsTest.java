package dev.quorate.core.client;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client must not order an invocation again. */
class RepetitionsTest {
    private static final RequestId FIRST = new RequestId(SELF, SESSION, 1);
    private static final Result FORGOTTEN = Result.error(Result.Outcome.NUMBER_TOO_OLD);

    private final ClientSteps client = ClientSteps.atLevel(4);

    @Test
    void anOrderedReadDoesNotSeeALaterWrite() {
        client.reads(1, "get").whatever().invokes(2, "remove").whatever();
        client.replies(0, 2, "removed").replies(1, 2, "removed").whatever();

        client.repliesTo(0, 0, FIRST, FORGOTTEN).repliesTo(1, 0, FIRST, FORGOTTEN);

        assertThat(ClientSteps.messagesIn(client.take(), Request.class)).isEmpty();
    }

    @Test
    void anEvictedReadDoesNotSeeALaterWrite() {
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        client.reads(1, "get").whatever().invokes(2, "remove").whatever();

        client.repliesTo(0, 0, FIRST, evicted)
                .repliesTo(1, 0, FIRST, evicted)
                .stopsTimer(-1)
                .completes(1, evicted);
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "3, 1"})
    void aCallWithAKeyIsRepeatedOnlyIfTheClusterKnowsKeys(int level, int repetitions) {
        ClientSteps keyed = ClientSteps.atLevel(level);
        keyed.on(new ClientEvent.Invoke(1, Bytes.fromHex("e7a41c90d35b6f28b1c4097e5ad2f386" + "01" + "00".repeat(33))))
                .whatever();

        keyed.repliesTo(0, 0, FIRST, FORGOTTEN).repliesTo(1, 0, FIRST, FORGOTTEN);

        assertThat(ClientSteps.messagesIn(keyed.take(), Request.class)).hasSize(repetitions);
    }
}

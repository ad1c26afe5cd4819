package dev.quorate.core.client.order;

import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.client.call.Call;
import dev.quorate.core.client.call.Calls;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a client may order an invocation again. */
class RepetitionsTest {
    private static final RequestId FIRST = new RequestId(SELF, SESSION, 1);
    private static final Result FORGOTTEN = Result.error(Result.Outcome.NUMBER_TOO_OLD);
    private static final Bytes KEYED = Bytes.fromHex("e7a41c90d35b6f28b1c4097e5ad2f386" + "01" + "00".repeat(33));

    private final ClientSteps client = ClientSteps.ofFourReplicas();

    @Test
    void anOrderedReadDoesNotSeeALaterWrite() {
        client.reads(1, "get").whatever().invokes(2, "remove").whatever();
        client.quorumReplies(2, "removed").whatever();

        client.quorumReplies(FIRST, FORGOTTEN);

        assertThat(ClientSteps.messagesIn(client.take(), Request.class)).isEmpty();
    }

    @Test
    void anOrderedReadDoesNotSeeANewerStateThanALaterRead() {
        client.reads(1, "get").whatever().reads(2, "get").whatever();
        client.quorumReplies(2, "old").whatever();

        client.quorumReplies(FIRST, FORGOTTEN);

        client.stopsTimer(-1).completes(1, FORGOTTEN).nothingElse();
    }

    @Test
    void aFastReadWhoseResultWasCrowdedOutByLaterReadsIsRepeated() {
        ClientSteps fast = ClientSteps.withFastReads();
        fast.reads(1, "first").whatever().reads(2, "second").whatever();
        fast.loses(2).whatever().loses(3);
        assertThat(ClientSteps.messagesIn(fast.take(), Request.class)).hasSize(2);
        fast.regains(2).whatever();

        for (int replica = 0; replica < 3; replica++) {
            fast.repliesTo(replica, 0, FIRST, FORGOTTEN);
        }

        fast.sends(0, 3, "first");
    }

    @Test
    void anEvictedReadDoesNotSeeALaterWrite() {
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        client.reads(1, "get").whatever().invokes(2, "remove").whatever();

        client.quorumReplies(FIRST, evicted).stopsTimer(-1).completes(1, evicted);
    }

    @Test
    void aCallWithAKeyIsRepeated() {
        client.on(new ClientEvent.Invoke(1, KEYED)).whatever();
        client.quorumReplies(FIRST, FORGOTTEN);

        assertThat(ClientSteps.messagesIn(client.take(), Request.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"130, false", "131, true"})
    void aCallWithAKeyIsRepeatedOnlyIfItsOutcomeOutlastsTheTimeoutAndThreeLifetimes(int keptSeconds, boolean repeats) {
        ClusterConfig config = ClusterChange.of(client.cluster().config())
                .limit(Limit.MAX_CLOCK_SKEW, 10_000)
                .limit(Limit.KEYED_CALL_SECONDS, keptSeconds)
                .next();

        assertThat(repeatsFirst(new Repetitions(), new ClientEvent.Invoke(1, KEYED), config))
                .isEqualTo(repeats);
    }

    @Test
    void aWriteOfAnEarlierSessionKeepsNoReadFromBeingRepeated() {
        Result evicted = Result.error(Result.Outcome.SESSION_EVICTED);
        long next = SESSION + RequestId.SESSION_STEP;
        client.invokes(1, "put").whatever().quorumReplies(FIRST, evicted).whatever();
        client.usesSession(next).quorumAllows(next).reads(2, "get").whatever();

        RequestId read = new RequestId(SELF, next, 1);
        client.quorumReplies(read, FORGOTTEN);

        client.sends(0, 2, "get").nothingElse();
    }

    private static Call call(ClientEvent.Invoke invoke) {
        return new Calls(new CallTimes()).open(invoke, 0);
    }

    private boolean repeatsFirst(Repetitions repetitions, ClientEvent.Invoke invoke, ClusterConfig config) {
        repetitions.onStarted(1, call(invoke));
        Outstanding request = new Outstanding(
                call(invoke), client.cluster().clientSealer(SELF.value()).seal(new Request(FIRST, invoke.operation())));
        return repetitions.isDue(request, FORGOTTEN, config);
    }
}

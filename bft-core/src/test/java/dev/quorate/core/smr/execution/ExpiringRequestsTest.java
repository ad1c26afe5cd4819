package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a replica does with a request's deadline, and which agreed times it tells a client. */
class ExpiringRequestsTest extends TestParts {
    private static final long HOUR = 3_600_000;
    private static final long NOON = 12 * HOUR;
    private static final Result OK = Result.ok(Bytes.wrap(new byte[] {1}));

    ExpiringRequestsTest() {
        use(keys, new CommonParts());
    }

    private static RequestId number(long number) {
        return new RequestId(new ClientId(0), 1, number);
    }

    private Verified<Request> request(long number, Request.Kind kind, long deadline) {
        return keys.clientSealer(0).seal(new Request(number(number), Bytes.EMPTY, kind, 0, deadline));
    }

    private Step order(long millis, Verified<Request> request) {
        parts.readings.onClock(millis);
        return step(() -> schedule(Batches.of(List.of(request), millis, Bytes.EMPTY, Bytes.EMPTY)));
    }

    private Step complete(Result... results) {
        return step(() ->
                bare.complete(new Event.Executed(parts.execution.executed().next(), List.of(results))));
    }

    private static List<Result> replies(Step step) {
        return step.of(Effect.SendToClient.class).stream()
                .map(sent -> ((Reply) sent.reply().message()).answer().whole().orElseThrow())
                .toList();
    }

    private List<Result> receive(long clockMillis, Verified<Request> request) {
        parts.replies.onTick();
        parts.readings.onClock(clockMillis);
        return replies(new Step(bare.handle(new Event.Received(request))));
    }

    @Test
    void aRequestRunsUpToItsDeadline() {
        assertThat(order(NOON, request(1, Request.Kind.OPERATION, NOON))
                        .of(Effect.Execute.class)
                        .get(0)
                        .operations())
                .hasSize(1);
        assertThat(replies(complete(OK))).containsExactly(OK);
    }

    @ParameterizedTest
    @EnumSource(Request.Kind.class)
    void afterThatItOnlyUsesUpItsNumber(Request.Kind kind) {
        Step late = order(NOON + 1, request(1, kind, NOON));
        assertThat(late.of(Effect.Execute.class).get(0).operations()).isEmpty();
        assertThat(late.notices(Notice.BatchScheduled.class).get(0).requests()).isEmpty();
        assertThat(late.of(Effect.Execute.class).get(0).timers().isPresent())
                .as("timers fire in any batch with calls")
                .isEqualTo(kind.isForService());
        Step done = complete();
        assertThat(replies(done)).containsExactly(Result.expired(NOON + 1));
        assertThat(done.notices(Notice.RequestExecuted.class)).isEmpty();

        assertThat(order(NOON + 1, request(2, Request.Kind.OPERATION, 0))
                        .of(Effect.Execute.class)
                        .get(0)
                        .operations())
                .hasSize(1);
    }

    @Test
    void aBackdatedBatchDoesNotReviveIt() {
        order(NOON + 1, request(1, Request.Kind.TIME, 0));
        complete();
        assertThat(order(NOON, request(2, Request.Kind.OPERATION, NOON)).notices(Notice.RequestExpired.class))
                .hasSize(1);
    }

    @Test
    void anExpiryIsSentWholeEvenIfNoOtherResultIs() {
        use(keys.with(Limit.WHOLE_REPLY_BYTES, 0), new CommonParts());
        for (int number = 1; number <= 2; number++) {
            order(NOON, request(number, Request.Kind.TIME, 0));
            assertThat(replies(complete())).containsExactly(Result.expired(NOON));
        }
    }

    @Test
    void aReplicaVouchesForTheTimeOfAnExpiryForOneLifetime() {
        Verified<Request> time = request(1, Request.Kind.TIME, 0);
        order(NOON, time);
        complete();

        assertThat(receive(NOON + HOUR, time)).containsExactly(Result.expired(NOON));
        assertThat(receive(NOON + HOUR + 1, time)).containsExactly(Result.error(Result.Outcome.EXPIRED));
    }

    @ParameterizedTest
    @CsvSource({"TIME, 20, 16, true", "TIME, 21, 16, false", "TIME, 20, 15, false", "OPERATION, 20, 16, false"})
    void aNewSessionThatAsksLearnsARecentTimeRoundedDown(
            Request.Kind kind, int minutes, int maxResultBytes, boolean learns) {
        use(keys.with(Limit.MAX_RESULT_BYTES, maxResultBytes), new CommonParts());
        order(NOON + 599_999, request(1, Request.Kind.TIME, 0));
        complete();

        Bytes both = Bytes.wrap(ByteBuffer.allocate(16).putLong(1).putLong(NOON).array());
        assertThat(receive(NOON + minutes * 60_000L, request(RequestId.QUESTION, kind, 0)))
                .containsExactly(Result.ok(both.first(learns ? 16 : 8)));
    }

    @ParameterizedTest
    @CsvSource({"86400, 3600000", "864000, 3600000", "2400, 100000", "30, 40000"})
    void theLifetimeIsAPartOfTheRetentionButOutlastsACall(int keyedCallSeconds, long millis) {
        assertThat(Request.lifetimeMillis(Limits.defaults().with(Limit.KEYED_CALL_SECONDS, keyedCallSeconds)))
                .isEqualTo(millis);
    }
}

package dev.quorate.core.client.order;

import static dev.quorate.core.client.ClientSteps.AGREED_MILLIS;
import static dev.quorate.core.client.ClientSteps.DEADLINE;
import static dev.quorate.core.client.ClientSteps.SELF;
import static dev.quorate.core.client.ClientSteps.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.Limit;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.ClientSteps;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which deadline a request gets, and what becomes of a call whose request has expired. Times count from the first agreed one. */
class SessionDeadlineTest {
    private static final long HOUR = 3_600_000;
    private static final Result NO_TIME = Result.error(Result.Outcome.EXPIRED);

    private ClientSteps client = ClientSteps.withManyOutstanding();

    private List<String> sent() {
        return ClientSteps.messagesIn(client.take(), Request.class).stream()
                .map(SessionDeadlineTest::describe)
                .toList();
    }

    private static String describe(Request request) {
        if (request.id().isQuestion()) {
            return "id?";
        }
        String what = request.isForService()
                ? new String(request.operation().toArray(), StandardCharsets.UTF_8)
                : request.kind().name();
        long hours = (request.deadline() - AGREED_MILLIS) / HOUR;
        return request.id().number() + " " + what
                + (request.deadline() == 0 ? "" : hours < 0 ? " long past" : " until " + hours + " h");
    }

    private List<String> invoke(long ticket, String operation) {
        client.invokes(ticket, operation);
        return sent();
    }

    private List<String> answer(long number, Result result) {
        RequestId id = new RequestId(SELF, SESSION, number);
        client.quorumReplies(id, result);
        return sent();
    }

    private List<String> expire(long number, long hours) {
        return answer(number, Result.expired(AGREED_MILLIS + hours * HOUR));
    }

    private void namesTime(int replica, long... idAndTime) {
        ByteBuffer value = ByteBuffer.allocate(idAndTime.length * Long.BYTES);
        LongStream.of(idAndTime).forEach(value::putLong);
        client.repliesTo(
                replica, 0, new RequestId(SELF, SESSION, RequestId.QUESTION), Result.ok(Bytes.wrap(value.array())));
    }

    private List<String> follow(ClusterConfig next) {
        client.on(new ClientEvent.EpochBegan(next, client.cluster().in(next).clientSealer(SELF.value())));
        return sent();
    }

    @Test
    void aRequestLivesForAnHourFromTheTimeThatCameWithTheSessionId() {
        assertThat(ClientSteps.messagesIn(client.invokes(1, "a").take(), Request.class))
                .extracting(Request::deadline)
                .containsExactly(DEADLINE);
    }

    @ParameterizedTest
    @ValueSource(longs = {-HOUR, 1_000 * HOUR})
    void aLiarsTimeIsNotBelievedAndDoesNotKeepTheSessionClosed(long lie) {
        client = ClientSteps.beforeItsSessionIsOpen();
        assertThat(invoke(1, "a")).containsExactly("id?");
        namesTime(0, SESSION, AGREED_MILLIS + lie);
        namesTime(1, SESSION, AGREED_MILLIS);
        namesTime(2, SESSION);
        assertThat(sent()).containsExactly("1 TIME");
        assertThat(invoke(2, "b")).isEmpty();
        assertThat(expire(1, 0)).containsExactly("2 a until 1 h", "3 b until 1 h");
    }

    @Test
    void expiredCallsAreRepeatedInOrderOnceAllHaveExpired() {
        client.invokesAll(1, "a", "b").whatever();
        assertThat(expire(2, 5)).isEmpty();
        assertThat(invoke(3, "c")).isEmpty();
        assertThat(expire(1, 5)).containsExactly("3 a until 6 h", "4 b until 6 h", "5 c until 6 h");
        client.quorumReplies(3, "A").stopsTimer(-1).completes(1, "A").nothingElse();
    }

    @Test
    void aLargeResultThatIsStillMissingDoesNotHoldUpTheRepetition() {
        client.invokesAll(1, "a", "b").whatever();
        client.quorumRepliesByDigest(1, "large").whatever();
        assertThat(expire(2, 5)).containsExactly("3 b until 6 h");
    }

    @Test
    void aCallThatHasTimedOutOrIsCancelledIsNotRepeated() {
        client.invokesAll(1, "late", "cancelled", "wanted").whatever();
        client.timerFires(-1)
                .fails(1, Reason.TIMEOUT)
                .on(new ClientEvent.Cancel(2))
                .whatever();
        expire(1, 5);
        expire(2, 5);
        assertThat(expire(3, 5)).containsExactly("4 wanted until 6 h");
    }

    @Test
    void norIsOneWhoseTimerIsLateBecauseTheProcessWasPaused() {
        client.invokes(1, "a").whatever().waits(10_000).whatever();
        RequestId id = new RequestId(SELF, SESSION, 1);
        Result expired = Result.expired(DEADLINE + 1);
        client.quorumReplies(id, expired);
        client.stopsTimer(-1).fails(1, Reason.TIMEOUT).nothingElse();
    }

    @Test
    void afterAThirdOfALifetimeTheSessionAsksForTheTimeBeforeItsNextCall() {
        invoke(1, "a");
        answer(1, Result.ok(Bytes.EMPTY));
        client.waits(HOUR / 3);
        assertThat(invoke(2, "b")).containsExactly("2 b until 1 h");
        client.waits(1);
        assertThat(invoke(3, "c")).containsExactly("3 TIME");
        assertThat(expire(3, 1)).isEmpty();
        assertThat(answer(2, Result.ok(Bytes.EMPTY))).containsExactly("4 c until 2 h");
    }

    @Test
    void aFastReadThatHasToBeOrderedNeedsNoTime() {
        client = ClientSteps.withFastReads().invokes(1, "a").whatever();
        client.replies(0, 1, "A")
                .replies(1, 1, "A")
                .replies(2, 1, "A")
                .whatever()
                .waits(HOUR);

        client.loses(2).loses(3).reads(2, "get");
        assertThat(sent()).containsExactly("2 get");
        assertThat(invoke(3, "put")).containsExactly("3 TIME");
    }

    @Test
    void aTimeIsAsOldAsTheQuestionForIt() {
        invoke(1, "a");
        client.timerFires(-1).whatever().waits(HOUR).whatever();
        assertThat(expire(1, 2)).isEmpty();
        assertThat(invoke(2, "b")).containsExactly("2 TIME");
    }

    @Test
    void anAnswerToTheIdQueryMayBeAsOldAsTheFirstQuery() {
        client.waits(HOUR);
        assertThat(invoke(1, "a")).containsExactly("id?");
        client.quorumAllows(SESSION);
        assertThat(sent()).containsExactly("1 TIME");
    }

    @Test
    void soItDoesNotReplaceAFresherTimeAfterAnEviction() {
        invoke(1, "a");
        answer(1, Result.ok(Bytes.EMPTY));
        client.waits(HOUR);
        assertThat(invoke(2, "b")).containsExactly("2 TIME");
        assertThat(expire(2, 1)).containsExactly("3 b until 2 h");
        assertThat(answer(3, Result.error(Result.Outcome.SESSION_EVICTED))).containsExactly("id?");

        long next = SESSION + RequestId.SESSION_STEP;
        client.usesSession(next).quorumAllows(next).whatever();

        assertThat(invoke(3, "c")).containsExactly("1 c until 2 h");
    }

    /**
     * A call may be backdated by a lifetime and the age of its time, and a copy may run a lifetime late. The slowest clock may
     * vouch for the first time, and the second may be a skew ahead of the fastest clock. All this has to fit into three lifetimes.
     */
    @Test
    void aTimeIsNotUsedForLongerThanALifetimeLessTwoSkews() {
        long skew = HOUR * 3 / 10;
        follow(ClusterChange.of(client.client().config())
                .limit(Limit.MAX_CLOCK_SKEW, (int) skew)
                .next());
        invoke(1, "a");
        answer(1, Result.ok(Bytes.EMPTY));

        client.waits(HOUR - 2 * skew + 1);

        assertThat(invoke(2, "b")).containsExactly("2 TIME");
    }

    @ParameterizedTest
    @EnumSource(names = {"RECEIPT", "CHECKPOINT", "CHANGE"})
    void otherKindsOfCallsAreRepeatedToo(Request.Kind kind) {
        client.on(new ClientEvent.Invoke(1, ClientSteps.bytes(kind.name()), kind))
                .whatever();

        assertThat(expire(1, 5)).containsExactly("2 " + kind + " until 6 h");
    }

    @Test
    void expiredCallsKeepTheirOrderAcrossAnEviction() {
        client.invokes(1, "a").whatever().reads(2, "b").whatever();
        assertThat(answer(2, Result.error(Result.Outcome.SESSION_EVICTED))).isEmpty();
        assertThat(expire(1, 0)).containsExactly("id?");

        long next = SESSION + RequestId.SESSION_STEP;
        client.usesSession(next).quorumAllows(next);

        assertThat(sent()).containsExactly("1 a until 1 h", "2 b until 1 h");
    }

    @Test
    void aTimeThatReplicasWithholdIsAskedForAgainAndNobodyIsBlamed() {
        invoke(1, "a");
        client.repliesTo(0, 0, new RequestId(SELF, SESSION, 1), Result.expired(DEADLINE + 1));
        assertThat(answer(1, NO_TIME)).containsExactly("2 TIME");
        assertThat(answer(2, Result.error(Result.Outcome.NUMBER_TOO_OLD))).containsExactly("3 TIME");
        assertThat(expire(3, 30)).containsExactly("4 a until 31 h");
        assertThat(client.liars()).isEmpty();
    }

    @Test
    void anOrdinaryReconfigurationKeepsTheDeadline() {
        invoke(1, "a");
        client.epochBegins();
        assertThat(sent()).containsExactly("1 a until 1 h");
    }

    @Test
    void aShorterLifetimeEndsIt() {
        invoke(1, "a");
        assertThat(follow(ClusterChange.of(client.client().config())
                        .limit(Limit.KEYED_CALL_SECONDS, 3_600)
                        .next()))
                .containsExactly("1 a long past");
    }

    @Test
    void soDoesARecovery() {
        invoke(1, "a");
        ClusterConfig next = ClusterChange.of(client.client().config()).next();
        assertThat(follow(next.toBuilder()
                        .recoveries(next.recoveries().with(0, new SequenceNumber(64)))
                        .build()))
                .containsExactly("1 a long past");
    }

    @Test
    void aSessionClosesWithoutADeadline() {
        invoke(1, "a");
        client.on(new ClientEvent.Close(2));
        assertThat(sent()).containsExactly("2 CLOSE");
        assertThat(expire(1, 5)).isEmpty();
    }
}

package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.Completions;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A request is cheap to repeat, and its result may be large. */
class RepeatBudgetTest extends TestParts {
    private static final Result LARGE = Result.ok(Bytes.wrap(new byte[1 << 20]));

    RepeatBudgetTest() {
        use(4, Limits.defaults());
    }

    private RequestId execute(int client, int number) {
        return execute(client, number, LARGE);
    }

    private RequestId execute(int client, int number, Result result) {
        RequestId request = install(client, number, result);
        step(() -> parts.replies.executed(request, result, View.ZERO));
        return request;
    }

    /** Keeps a result without a reply, as a state transfer does. */
    private RequestId install(int client, int number, Result result) {
        RequestId request = new RequestId(new ClientId(client), 7, number);
        parts.sessions.schedule(request, new SequenceNumber(number));
        Completions.complete(parts.sessions, new SequenceNumber(number), List.of(request), List.of(result));
        return request;
    }

    /** Repeats the requests in a new status interval, and returns how many are answered. */
    private int repeat(List<RequestId> requests) {
        parts.replies.onTick();
        return step(() -> {
                    for (RequestId request : requests) {
                        if (!parts.replies.hasAnsweredAgain(request, false)) {
                            parts.replies.again(
                                    request, parts.sessions.kept(request).orElseThrow(), View.ZERO, false);
                        }
                    }
                })
                .effects()
                .size();
    }

    @Test
    void aClientGetsEachResultOnceMoreAndThenOnlyATrickle() {
        List<RequestId> hoard = IntStream.rangeClosed(1, 10)
                .mapToObj(number -> execute(0, number))
                .toList();
        assertThat(repeat(hoard)).isEqualTo(10);
        assertThat(repeat(hoard)).isEqualTo(1);
        assertThat(IntStream.range(0, 80).map(tick -> repeat(hoard)).sum()).isEqualTo(10);

        assertThat(parts.replies.hasAnsweredAgain(execute(1, 1), false)).isFalse();
        assertThat(parts.replies.hasAnsweredAgain(new RequestId(new ClientId(0), 7, 11), false))
                .as("a new request")
                .isFalse();
    }

    @Test
    void eachExecutedResultEarnsARepeat() {
        List<RequestId> hoard = IntStream.rangeClosed(1, 10)
                .mapToObj(number -> execute(0, number))
                .toList();
        repeat(hoard);
        for (int number = 11; number <= 15; number++) {
            execute(0, number);
        }
        assertThat(repeat(hoard)).isEqualTo(6);
    }

    @Test
    void aClientSavesUpOnlyWhatAReplicaHoldsForDownloads() {
        List<RequestId> hoard = IntStream.rangeClosed(1, 40)
                .mapToObj(number -> execute(0, number))
                .toList();
        assertThat(IntStream.range(0, 40)
                        .map(tick -> repeat(hoard.subList(0, 1)))
                        .sum())
                .isEqualTo(33);
    }

    @Test
    void eachResultFromAStateTransferIsSentOnce() {
        execute(0, 1);

        List<RequestId> transferred = IntStream.rangeClosed(2, 21)
                .mapToObj(number -> install(0, number, LARGE))
                .toList();
        assertThat(repeat(transferred)).isEqualTo(20);
        assertThat(repeat(transferred)).isZero();
    }

    @Test
    void aDebtDoesNotWithholdTheNextResultNorDoesThatResultCancelIt() {
        List<RequestId> old = List.of(execute(0, 1));
        assertThat(repeat(old) + repeat(old)).isEqualTo(2);

        Result smaller = Result.ok(Bytes.wrap(new byte[2 << 10]));
        RequestId next = execute(0, 2, smaller);

        step(() -> parts.replies.again(next, smaller, View.ZERO, /* isForwarded= */ true));
        assertThat(repeat(List.of(next))).isEqualTo(1);
        assertThat(repeat(List.of(next))).isZero();
        assertThat(repeat(old)).isZero();
    }

    @Test
    void aKeptResultIsHashedOnce() {
        RequestId request = execute(0, 1);

        assertThat(parts.sessions.withDigest(request, LARGE).digest())
                .isEqualTo(Answer.whole(LARGE).digest())
                .isSameAs(parts.sessions.withDigest(request, LARGE).digest());
    }

    @Test
    void aRepeatIsNotLookedUpAgainUntilTheNextInterval() {
        Result large = Result.ok(Bytes.wrap(new byte[2 << 10]));
        RequestId own = execute(0, 1, large);
        RequestId forwarded = execute(0, 2, large);
        step(() -> parts.replies.again(own, large, View.ZERO, /* isForwarded= */ false));
        step(() -> parts.replies.again(forwarded, large, View.ZERO, /* isForwarded= */ true));
        assertThat(List.of(own, forwarded)).allMatch(request -> parts.replies.hasAnsweredAgain(request, true));

        parts.replies.onTick();
        assertThat(List.of(own, forwarded)).noneMatch(request -> parts.replies.hasAnsweredAgain(request, true));
    }
}

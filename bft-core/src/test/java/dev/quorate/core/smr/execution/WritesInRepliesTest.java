package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.Versions;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica keeps and sends the digest of a call's writes, but only if the request asks for it. */
class WritesInRepliesTest extends TestParts {
    private static final long FIRST = -7;
    private static final long THIRD = 9;

    WritesInRepliesTest() {
        use(keys, new CommonParts());
    }

    private static RequestId number(long number) {
        return new RequestId(new ClientId(0), 1, number);
    }

    private Verified<Request> request(long number, Request.Kind kind, int level) {
        return keys.clientSealer(0)
                .seal(new Request(number(number), Bytes.fromHex("01"), kind).askingForWrites(new Versions(level, 0)));
    }

    private static List<Long> writesIn(Step step) {
        return step.of(Effect.SendToClient.class).stream()
                .map(sent -> ((Reply) sent.reply().message()).answer())
                .map(Answer::writes)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 20_000})
    void repliesRepeatsAndStatesCarryIt(int resultBytes) {
        Result result = Result.ok(Bytes.wrap(new byte[resultBytes]));
        List<Verified<Request>> requests = List.of(
                request(1, Request.Kind.OPERATION, 9),
                request(2, Request.Kind.TIME, 9),
                request(3, Request.Kind.OPERATION, 9),
                request(4, Request.Kind.OPERATION, 8));
        step(() -> schedule(Batches.of(requests, 1, Bytes.EMPTY, Bytes.EMPTY)));

        Step done = step(() -> bare.complete(new Event.Executed(
                parts.execution.executed().next(),
                List.of(result, result, result),
                Writes.NONE,
                List.of(FIRST, THIRD, 11L))));
        assertThat(writesIn(done)).containsExactly(FIRST, Result.NO_WRITES, THIRD, Result.NO_WRITES);

        assertThat(writesIn(new Step(bare.handle(new Event.Received(requests.getFirst())))))
                .containsExactly(FIRST);

        Bookkeeping.Head head = new Bookkeeping.Head(1, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);
        SessionTable fetched = new SessionTable(Limits.defaults());
        Bookkeeping.restore(TestImages.of(Bookkeeping.of(head, parts.sessions), Bytes.EMPTY), fetched);
        assertThat(fetched.answer(number(1))).contains(result.withWrites(FIRST));
        assertThat(fetched.answer(number(3))).contains(result.withWrites(THIRD));
        assertThat(fetched.answer(number(4))).contains(result);
    }
}

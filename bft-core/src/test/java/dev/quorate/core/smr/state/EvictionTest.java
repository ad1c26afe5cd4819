package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A client has one session, so each new one evicts the last. */
class EvictionTest {
    private static final Result RESULT = Result.ok(Bytes.EMPTY);

    private final SessionTable table = new SessionTable(Limits.defaults().with(Limit.SESSIONS_PER_CLIENT, 1));

    private static RequestId id(long session, long number) {
        return new RequestId(new ClientId(0), session, number);
    }

    private void execute(RequestId request, long at) {
        table.schedule(request, new SequenceNumber(at));
        Completions.complete(table, new SequenceNumber(at), List.of(request), List.of(RESULT));
    }

    private long keptResults() {
        return table.takeNewResultBytes() / Limits.RESULT_OVERHEAD;
    }

    @Test
    void l3ARequestThatIsNotTheFirstOfItsSessionEvictsNothing() {
        execute(id(1, 1), 1);

        table.schedule(id(2, 2), new SequenceNumber(2));

        assertThat(table.answer(id(1, 1))).contains(RESULT);
    }

    @Test
    void theResultsOfAnEvictedSessionGoWhenTheBatchThatEvictedItIsComplete() {
        execute(id(1, 1), 1);
        table.schedule(id(2, 1), new SequenceNumber(3));
        Completions.complete(table, new SequenceNumber(2), List.of(), List.of());
        assertThat(keptResults()).isEqualTo(1);

        Completions.complete(table, new SequenceNumber(3), List.of(), List.of());

        assertThat(keptResults()).isZero();
    }

    @Test
    void t8ARestoredTableForgetsEvictionsThatWereUnderWay() {
        execute(id(1, 1), 1);
        StateImage state = TestImages.of(
                Bookkeeping.of(new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY), table),
                Bytes.EMPTY);
        table.schedule(id(2, 1), new SequenceNumber(2));

        Bookkeeping.restore(state, table);
        Completions.complete(table, new SequenceNumber(2), List.of(), List.of());

        assertThat(table.answer(id(1, 1))).contains(RESULT);
        assertThat(table.scheduled(id(1, 2))).isEqualTo(1);
    }

    @Test
    void a9TheIdOfAnEvictedSessionIsNotUsableButAHigherOneIs() {
        execute(id(5, 1), 1);
        execute(id(6, 1), 2);

        assertThat(table.usableSession(id(5, RequestId.QUESTION))).isEqualTo(5 + RequestId.SESSION_STEP);
        assertThat(table.usableSession(id(7, RequestId.QUESTION))).isEqualTo(7);
    }

    @Test
    void a9NeitherALiveSessionWithALowerIdNorANewHigherOneCountsAsEvicted() {
        execute(id(5, 1), 1);
        execute(id(3, 1), 2);

        assertThat(LongStream.of(3, 4, 5, 6).mapToObj(session -> table.isEvicted(id(session, 1))))
                .containsExactly(false, true, true, false);
    }

    @Test
    void aSessionMayBeEvictedWhileItsRequestIsWithTheService() {
        table.schedule(id(1, 1), new SequenceNumber(1));
        table.schedule(id(2, 1), new SequenceNumber(1));

        Completions.complete(table, new SequenceNumber(1), List.of(id(1, 1), id(2, 1)), List.of(RESULT, RESULT));

        assertThat(table.answer(id(2, 1))).contains(RESULT);
    }
}

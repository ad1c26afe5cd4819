package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How many bytes of results are kept, and how many of them are new in a state. */
class KeptResultsTest {
    private static final int LARGE = KeptResult.LARGE_BYTES;
    private static final int OVERHEAD = Limits.RESULT_OVERHEAD;

    private final Limits limits =
            Limits.defaults().with(Limit.REQUESTS_PER_SESSION, 2).with(Limit.KEPT_RESULT_BYTES, 65_536);
    private final KeptResults results = new KeptResults(limits);

    private static RequestId id(int client, long session, long number) {
        return new RequestId(new ClientId(client), session, number);
    }

    private static Result of(int bytes) {
        byte[] value = new byte[bytes];
        new Random(bytes).nextBytes(value);
        return Result.ok(Bytes.wrap(value));
    }

    @Test
    void smallResultsAreNewInEveryStateAndLargeOnesOnlyInTheFirst() {
        results.add(id(0, 1, 1), of(LARGE), 0);
        results.add(id(0, 1, 2), of(LARGE - 1), 0);
        assertThat(results.takeNewBytes()).isEqualTo(2 * (LARGE + OVERHEAD) - 1);
        assertThat(results.takeNewBytes()).isEqualTo(LARGE + OVERHEAD - 1);

        results.add(id(0, 1, 3), of(LARGE), 0);
        results.add(id(0, 1, 4), of(0), 0);

        assertThat(results.takeNewBytes()).isEqualTo(LARGE + 2 * OVERHEAD);
    }

    @Test
    void l1TheClientThatKeepsMostLosesItsOldestResultOnlyBeyondTheLimit() {
        results.add(id(0, 1, 1), of(20_000), 0);
        results.add(id(0, 2, 1), of(20_000), 0);
        results.add(id(1, 1, 1), of(65_536 - 40_000 - 3 * OVERHEAD), 0);
        assertThat(results.find(id(0, 1, 1))).isNotNull();

        results.add(id(2, 1, 1), of(0), 0);
        assertThat(results.find(id(0, 1, 1))).isNull();

        results.add(id(3, 1, 1), of(20_001), 0);
        assertThat(results.find(id(1, 1, 1))).isNull();
        assertThat(results.freeze()).extracting(client -> client.id().value()).containsExactly(0, 2, 3);
    }

    @Test
    void aSessionThatIsRemovedGivesItsBytesBack() {
        results.add(id(0, 1, 1), of(10), 0);
        results.add(id(0, 2, 1), of(20), 0);
        results.add(id(1, 1, 1), of(30), 0);
        results.freeze();

        results.removeSession(new ClientId(0), 1);
        results.removeSession(new ClientId(0), 1);
        results.removeSession(new ClientId(2), 1);
        results.retain(Set.of(new ClientId(0)));

        assertThat(results.takeNewBytes()).isEqualTo(20 + OVERHEAD);
        assertThat(results.freeze())
                .singleElement()
                .satisfies(client -> assertThat(client.results()).hasSize(1));
    }

    @Test
    void aSessionIsForgottenWithItsLastResult() {
        results.add(id(0, 1, 1), of(40_000), 0);
        results.add(id(0, 2, 1), of(40_000), 0);

        assertThat(results.hasSession(new ClientId(0), 1)).isFalse();
        assertThat(results.hasSession(new ClientId(0), 2)).isTrue();
    }

    @Test
    void resultsFromBeforeARestoreDoNotDecideWhichOneIsDropped() throws IOException {
        results.add(id(0, 1, 1), of(60_000), 0);
        DataInputStream noClients = new DataInputStream(new ByteArrayInputStream(new byte[Integer.BYTES]));
        results.decode(noClients, InputStream.nullInputStream());

        results.add(id(0, 1, 1), of(10), 0);
        results.add(id(1, 1, 1), of(40_000), 0);
        results.add(id(2, 1, 1), of(30_000), 0);

        assertThat(results.freeze()).extracting(client -> client.id().value()).containsExactly(0, 2);
    }

    @Test
    void aResultOfSeveralChunksComesOutWhole() {
        Result result = of(StateImage.CHUNK_BYTES + 1);
        KeptResult kept = new KeptResult(id(0, 1, 1), 0, result);

        assertThat(kept.result()).isEqualTo(result);
        assertThat(kept.parts()).hasSize(2).isSameAs(kept.parts());
    }

    @Test
    void t8ARestoredTableHasTheResultsOfItsStateAndNoOthers() {
        SessionTable table = new SessionTable(limits);
        execute(table, id(0, 1, 1), of(LARGE));
        execute(table, id(0, 1, 2), of(5));
        Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);
        StateImage state = TestImages.of(Bookkeeping.of(head, table), of(7).value());
        SessionTable other = new SessionTable(limits);
        execute(other, id(1, 1, 1), of(60_000));

        Bookkeeping.restore(state, other);

        assertThat(other.answer(id(0, 1, 1))).contains(of(LARGE));
        assertThat(other.answer(id(0, 1, 2))).contains(of(5));
        assertThat(other.takeNewResultBytes()).isEqualTo(5 + OVERHEAD);
        assertThat(TestImages.of(Bookkeeping.of(head, other), of(7).value()).chunks())
                .isEqualTo(state.chunks());
        assertThat(state.service()).hasBinaryContent(of(7).value().toArray());
    }

    @Test
    void aLongTableHasTheSameBytesWithOrWithoutTheStateBefore() {
        Limits wide = Limits.defaults().with(Limit.REQUESTS_PER_SESSION, 20);
        SessionTable table = new SessionTable(wide);
        Bookkeeping.Head head = new Bookkeeping.Head(0, Optional.empty(), new TreeMap<>(), Bytes.EMPTY);
        for (int number = 1; number <= 21; number++) {
            execute(table, id(0, 1, number), of(LARGE + 1 - number));
            execute(table, id(1, 1, number), of(LARGE - 1));
        }
        StateImage before = new StateImage.Builder(Bookkeeping.of(head, table), Optional.empty()).build();
        execute(table, id(0, 1, 22), of(LARGE - 1));

        StateImage state = new StateImage.Builder(Bookkeeping.of(head, table), Optional.of(before)).build();

        SessionTable restored = new SessionTable(wide);
        Bookkeeping.restore(state, restored);
        assertThat(restored.answer(id(0, 1, 22))).contains(of(LARGE - 1));
        assertThat(state.service()).isEmpty();
        assertThat(state.chunks().get(2)).isSameAs(before.chunks().get(2));
        assertThat(state.manifest())
                .isEqualTo(new StateImage.Builder(Bookkeeping.of(head, restored), Optional.empty())
                        .build()
                        .manifest());
    }

    @Test
    void aRequestReleasesTheResultsBeforeItsSpan() {
        SessionTable sessions = new SessionTable(Limits.defaults());
        IntStream.rangeClosed(1, 3).forEach(number -> execute(sessions, id(0, 1, number), of(number)));
        sessions.schedule(id(0, 1, 4), new SequenceNumber(2));
        sessions.complete(new SequenceNumber(2), List.of(id(0, 1, 4)), List.of(of(4)), List.of(2));

        assertThat(sessions.answer(id(0, 1, 2))).contains(Result.error(Result.Outcome.NUMBER_TOO_OLD));
        assertThat(sessions.answer(id(0, 1, 3))).contains(of(3));
    }

    private static void execute(SessionTable table, RequestId request, Result result) {
        table.schedule(request, new SequenceNumber(1));
        Completions.complete(table, new SequenceNumber(1), List.of(request), List.of(result));
    }
}

package dev.quorate.core.smr.state;

import static dev.quorate.core.smr.state.SessionTable.Admission.EVICTED;
import static dev.quorate.core.smr.state.SessionTable.Admission.EXECUTE;
import static dev.quorate.core.smr.state.SessionTable.Admission.SKIP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two sessions for each client, two results for each session. */
class SessionTableTest {
    private static final Limits LIMITS =
            Limits.defaults().with(Limit.SESSIONS_PER_CLIENT, 2).with(Limit.REQUESTS_PER_SESSION, 2);

    private static final int KEPT_BYTES = 65_536;
    private static final Limits SMALL = LIMITS.with(Limit.KEPT_RESULT_BYTES, KEPT_BYTES)
            .with(Limit.MAX_RESULT_BYTES, KEPT_BYTES - Limits.RESULT_OVERHEAD);

    private final SessionTable table = new SessionTable(LIMITS);
    private long at;

    @Test
    void aSessionExecutesItsNumbersInOrderAndOnce() {
        assertThat(schedule(1, 2)).isEqualTo(SKIP);
        assertThat(schedule(1, 1)).isEqualTo(EXECUTE);
        assertThat(schedule(1, 1)).isEqualTo(SKIP);
        assertThat(schedule(1, 3)).isEqualTo(SKIP);
        assertThat(schedule(1, 2)).isEqualTo(EXECUTE);
    }

    @Test
    @DisplayName("L3 a number that jumps harms only itself")
    void l3AJumpOpensNoSession() {
        assertThat(schedule(1, Long.MAX_VALUE)).isEqualTo(SKIP);
        assertThat(schedule(Long.MAX_VALUE, Long.MAX_VALUE)).isEqualTo(SKIP);
        assertThat(schedule(1, 1)).isEqualTo(EXECUTE);
    }

    @Test
    @DisplayName("L1 a repeated request gets its kept result, and later a definite error")
    void l1ARepeatedRequestIsAnswered() {
        assertThat(table.answer(id(1, 1))).isEmpty();
        execute(1, 1);
        assertThat(table.answer(id(1, 1))).contains(result(1));
        execute(1, 2);
        execute(1, 3);
        assertThat(table.answer(id(1, 3))).contains(result(3));
        assertThat(table.answer(id(1, 1))).contains(Result.error(Result.Outcome.NUMBER_TOO_OLD));
    }

    @Test
    void closedSessionsEvictNoOpenOneAndNeverExecuteAgain() {
        execute(1, 1);
        for (long job = 2; job < 10; job++) {
            executeAndClose(job);
        }

        assertThat(schedule(1, 2)).isEqualTo(EXECUTE);
        for (long job = 2; job < 10; job++) {
            assertThat(schedule(job, 1)).isEqualTo(EVICTED);
            assertThat(schedule(job, 3)).isEqualTo(EVICTED);
        }
    }

    @Test
    void onlyTheLatestClosedSessionsLeaveLowerIdsUsable() {
        executeAndClose(5);
        executeAndClose(6);
        assertThat(table.isEvicted(id(4, 1))).isFalse();

        executeAndClose(7);
        assertThat(table.isEvicted(id(4, 1))).isTrue();
    }

    @Test
    void aClosedIdIsNotOfferedAsUsable() {
        executeAndClose(5);

        assertThat(schedule(table.usableSession(id(5, RequestId.QUESTION)), 1)).isEqualTo(EXECUTE);
    }

    private void executeAndClose(long session) {
        execute(session, 1);
        schedule(session, 2);
        Result result = table.close(id(session, 2), new SequenceNumber(at));
        Completions.complete(table, new SequenceNumber(at), List.of(id(session, 2)), List.of(result));
        assertThat(table.answer(id(session, 2))).contains(result);
    }

    @Test
    void whatIsWithTheServiceHasNoAnswerYet() {
        schedule(1, 1);
        assertThat(table.answer(id(1, 1))).isEmpty();
        assertThat(table.scheduled(id(1, 1))).isEqualTo(1);
    }

    @Test
    @DisplayName("A9 a request of an evicted session never executes again")
    void a9AnEvictedSessionStaysEvicted() {
        execute(1, 1);
        execute(2, 1);
        execute(1, 2);
        execute(3, 1);
        // Session 2 is the one that was used least recently.
        assertThat(table.isEvicted(id(2, 1))).isTrue();
        assertThat(schedule(2, 1)).isEqualTo(EVICTED);
        assertThat(table.answer(id(2, 2))).contains(Result.error(Result.Outcome.SESSION_EVICTED));
        // Session 1 is older, and alive.
        assertThat(schedule(1, 3)).isEqualTo(EXECUTE);
        // Once it is gone too, nothing at or below the highest evicted id comes back.
        execute(4, 1);
        execute(5, 1);
        assertThat(schedule(1, 1)).isEqualTo(EVICTED);
    }

    @Test
    void nothingIsKeptOfAClientThatWasRemoved() {
        int length = length(table);
        execute(1, 1);
        execute(2, 1);
        table.retain(Set.of(new ClientId(7)));
        assertThat(table.answer(id(1, 1))).contains(result(1));
        table.retain(Set.of(new ClientId(8)));
        assertThat(length(table)).isEqualTo(length);
    }

    @Test
    void oneClientsSessionsDoNotPushOutAnothers() {
        execute(1, 1);
        for (int session = 1; session < 10; session++) {
            table.schedule(new RequestId(new ClientId(8), session, 1), next());
        }
        assertThat(schedule(1, 2)).isEqualTo(EXECUTE);
    }

    @Property(seed = "1")
    void equalHistoriesGiveEqualTablesAndEachRequestExecutesAtMostOnce(
            @ForAll @Size(max = 60) List<@IntRange(min = 1, max = 5) Integer> sessions,
            @ForAll @Size(max = 60) List<@IntRange(min = 1, max = 4) Integer> numbers) {
        SessionTable one = new SessionTable(LIMITS);
        SessionTable other = new SessionTable(LIMITS);
        List<RequestId> executed = new ArrayList<>();
        for (int i = 0; i < Math.min(sessions.size(), numbers.size()); i++) {
            RequestId id = id(sessions.get(i), numbers.get(i));
            SequenceNumber position = new SequenceNumber(i + 1);
            SessionTable.Admission admission = one.schedule(id, position);
            assertThat(other.schedule(id, position)).isEqualTo(admission);
            if (admission == EXECUTE) {
                assertThat(executed).doesNotContain(id);
                executed.add(id);
                Completions.complete(one, position, List.of(id), List.of(result(id.number())));
                Completions.complete(other, position, List.of(id), List.of(result(id.number())));
            }
        }
        assertThat(written(one).chunks()).isEqualTo(written(other).chunks());
    }

    /** Sizes are in quarters of what may be kept. */
    @Property(seed = "1")
    void howFarItIsAheadOfTheServiceMakesNoDifference(
            @ForAll @Size(max = 40) List<@IntRange(min = 0, max = 23) Integer> requests,
            @ForAll @IntRange(min = 1, max = 10) int ahead) {
        SessionTable one = new SessionTable(SMALL);
        SessionTable other = new SessionTable(SMALL);
        NavigableMap<SequenceNumber, List<RequestId>> inService = new TreeMap<>();
        for (int i = 0; i < requests.size(); i++) {
            int drawn = requests.get(i);
            SequenceNumber position = new SequenceNumber(i + 1);
            RequestId any = new RequestId(new ClientId(drawn % 3), 1 + i % 7, 1);
            RequestId id = new RequestId(any.client(), any.session(), other.scheduled(any) + 1);
            boolean executes = other.schedule(id, position) == EXECUTE;
            assertThat(one.schedule(id, position) == EXECUTE).isEqualTo(executes);
            List<RequestId> batch = executes ? List.of(id) : List.of();
            Completions.complete(other, position, batch, results(batch, drawn));
            inService.put(position, batch);
            if (inService.size() == ahead || i == requests.size() - 1) {
                inService.forEach((at, waiting) ->
                        Completions.complete(one, at, waiting, results(waiting, requests.get((int) at.value() - 1))));
                inService.clear();
            }
        }
        assertThat(written(one).chunks()).isEqualTo(written(other).chunks());
        assertThat(length(one)).isLessThan(2 * KEPT_BYTES);
        SessionTable copy = new SessionTable(SMALL);
        copy.decode(written(one).bookkeeping(), written(one).largeResults());
        assertThat(written(copy).chunks()).isEqualTo(written(one).chunks());
    }

    private static List<Result> results(List<RequestId> batch, int drawn) {
        return batch.stream()
                .map(id -> Result.ok(Bytes.wrap(new byte[drawn / 6 * KEPT_BYTES / 4])))
                .toList();
    }

    /**
     * Kept results are part of the state. Without a bound in bytes, two clients with large results made it longer than
     * an array, and every replica stopped.
     */
    @Test
    @DisplayName("L1 who keeps much loses its oldest results, with a definite error, and others lose nothing")
    void l1WhoKeepsMuchLosesItsOldest() {
        SessionTable small = new SessionTable(SMALL);
        RequestId modest = new RequestId(new ClientId(8), 1, 1);
        small.schedule(modest, next());
        Completions.complete(small, new SequenceNumber(at), List.of(modest), List.of(result(1)));
        for (int session = 1; session <= 2; session++) {
            for (int number = 1; number <= 2; number++) {
                small.schedule(id(session, number), next());
                Result large = Result.ok(Bytes.wrap(new byte[KEPT_BYTES / 3]));
                Completions.complete(small, new SequenceNumber(at), List.of(id(session, number)), List.of(large));
            }
        }
        assertThat(small.answer(modest)).contains(result(1));
        assertThat(small.answer(id(1, 1))).contains(Result.error(Result.Outcome.NUMBER_TOO_OLD));
        assertThat(small.answer(id(1, 2))).contains(Result.error(Result.Outcome.NUMBER_TOO_OLD));
        assertThat(small.answer(id(2, 1)).orElseThrow().value().length()).isEqualTo(KEPT_BYTES / 3);
        assertThat(small.answer(id(2, 2)).orElseThrow().value().length()).isEqualTo(KEPT_BYTES / 3);
        assertThat(length(small)).isLessThan(KEPT_BYTES + 1000);
    }

    /**
     * The clock of a client's machine was once decades ahead. As soon as a session of that time had been evicted, every later
     * one was taken for evicted, too.
     */
    @Test
    void aClientWhoseClockWasAheadGetsSessions() {
        long ahead = 4_070_000_000_000_000L;
        execute(ahead, 1);
        for (long now = 1_800_000_000_000_000L; now < 1_800_000_000_000_040L; now++) {
            long session = table.usableSession(id(now, RequestId.QUESTION));
            assertThat(RequestId.sessionName(session)).isEqualTo(RequestId.sessionName(now));
            execute(session, 1);
            assertThat(schedule(ahead, 1)).isNotEqualTo(EXECUTE);
            assertThat(schedule(session, 1)).isNotEqualTo(EXECUTE);
        }
    }

    /**
     * A client had 90 results of 1 MiB, and then was silent. Each later checkpoint wrote them again, since they shared their
     * chunks with the small results of others.
     */
    @Test
    @Tag("slow")
    void largeResultsAreWrittenOnce() {
        SessionTable large = new SessionTable(Limits.defaults());
        for (int i = 0; i < 90; i++) {
            byte[] value = new byte[1 << 20];
            Arrays.fill(value, (byte) i);
            execute(large, new RequestId(new ClientId(1), 1 + i / 45, 1 + i % 45), Result.ok(Bytes.wrap(value)));
        }
        execute(large, new RequestId(new ClientId(0), 1, 1), result(1));
        Set<Digest> before = new TreeSet<>(written(large).digests());
        execute(large, new RequestId(new ClientId(0), 1, 2), result(2));

        StateImage after = written(large);
        long anew = 0;
        for (int i = 0; i < after.chunks().size(); i++) {
            anew += before.contains(after.digests().get(i))
                    ? 0
                    : after.chunks().get(i).length();
        }
        assertThat(anew).isPositive().isLessThan(10_000);
        SessionTable copy = new SessionTable(Limits.defaults());
        copy.decode(after.bookkeeping(), after.largeResults());
        assertThat(copy.answer(new RequestId(new ClientId(1), 2, 45))
                        .orElseThrow()
                        .value()
                        .unsafeArray())
                .hasSize(1 << 20)
                .containsOnly(89);
    }

    private void execute(SessionTable on, RequestId request, Result result) {
        assertThat(on.schedule(request, next())).isEqualTo(EXECUTE);
        Completions.complete(on, new SequenceNumber(at), List.of(request), List.of(result));
    }

    /** As it stands in a state, with a service that writes nothing. */
    private static StateImage written(SessionTable table) {
        return TestImages.of(table.freeze(Bytes.EMPTY), Bytes.EMPTY);
    }

    private static int length(SessionTable table) {
        return written(table).chunks().stream().mapToInt(Bytes::length).sum();
    }

    private void execute(long session, long number) {
        assertThat(schedule(session, number)).isEqualTo(EXECUTE);
        Completions.complete(table, new SequenceNumber(at), List.of(id(session, number)), List.of(result(number)));
    }

    private SessionTable.Admission schedule(long session, long number) {
        return table.schedule(id(session, number), next());
    }

    private SequenceNumber next() {
        return new SequenceNumber(++at);
    }

    private static RequestId id(long session, long number) {
        return new RequestId(new ClientId(7), session, number);
    }

    private static Result result(long number) {
        return Result.ok(Bytes.copyOf(new byte[] {(byte) number}));
    }

    @Test
    void openingASessionForgetsNoClosedOneSoLowerIdsStayUsable() {
        execute(1, 1);
        executeAndClose(5);

        execute(6, 1);

        assertThat(schedule(1, 2)).isEqualTo(EXECUTE);
        assertThat(schedule(4, 1)).isEqualTo(EXECUTE);
    }
}

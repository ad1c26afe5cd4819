package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.InstantLinks;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigBudget;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 does with requests and reservations. It is the primary of view 1. */
class RequestHandlerTest extends TestParts {
    private Step on(Event event) {
        step();
        return new Step(bare.handle(event));
    }

    private Step receive(Verified<Request> request) {
        return on(new Event.Received(request));
    }

    private Step reserve(int client, long session, long number, int bytes) {
        ClientId id = new ClientId(client);
        Reservation reservation = new Reservation(new RequestId(id, session, number), bytes);
        return receive(keys.clientSealer(client)
                .seal(new Request(new RequestId(id, session, RequestId.QUESTION), reservation.encode())));
    }

    private Step finish(long at) {
        return on(new Event.Executed(seq(at), List.of(Result.ok(Unsigned.ROOT.toBytes()))));
    }

    private void pass(int ticks) {
        repeat(ticks, () -> bare.passInterval(true));
    }

    private static int answers(Step step) {
        return step.of(Effect.SendToClient.class).size();
    }

    // --- repetitions

    @Test
    void aRepeatedRequestDrawsAStatus() {
        schedule(batch(1));
        finish(1);

        assertThat(receive(request(0, 1, 1)).sent(Status.class)).hasSize(1);
    }

    @Test
    void aClusterThatAwaitsARaiseRejectsOnlyCallsWithoutAResult() {
        use(keys.atLevel(1), InstantLinks.pbft());
        schedule(batch(1));
        finish(1);

        repeat(2, () -> assertThat(receive(request(0, 1, 1)).rejections()).isEmpty());
        assertThat(receive(request(0, 1, 2)).rejections()).containsExactly(RejectionReason.NOT_PERMITTED);
        assertThat(parts.pool.isEmpty()).isTrue();
    }

    // --- reservations

    @Test
    void reservingForAHeldRequestForATenureIsAComplaint() {
        stable(4); // A replica that is behind blames nobody for the wait itself.
        parts.pool.offer(request(0, 1, 1), 0);
        assertThat(answers(reserve(0, 1, 1, 1))).isZero();
        pass(30);

        assertThat(reserve(0, 1, 1, 1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aReservationForAVeryLargeRequestExcusesThePrimarysSilence() {
        reserve(0, 1, 1, 1_000_000);

        assertThat(parts.monitor.ticksForProposal()).isEqualTo(25);
    }

    @Test
    void x4AClientHasTwoWaitingReservationsForEachSessionThatItMayKeep() {
        use(4, SMALL.with(Limit.SESSIONS_PER_CLIENT, 1));
        assertThat(answers(reserve(0, 1, 1, 1_000_000))).isEqualTo(1);

        assertThat(reserve(0, 2, 1, 1_000_000).rejections()).isEmpty();
        assertThat(reserve(0, 3, 1, 1_000_000).rejections()).isEmpty();
        assertThat(reserve(0, 4, 1, 1_000_000).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);
    }

    /** An idle backup has credit for three of these reservations. */
    @ParameterizedTest
    @CsvSource({"1, true, 4", "1, false, 3", "0, true, 3"})
    void onlyAnActivePrimaryAdmitsBeyondItsCreditAtOnce(long view, boolean isActive, int admitted) {
        parts.synchronizer.resume(new View(view), isActive);
        pass(1);
        int answers = 0;
        for (int client = 0; client < 4; client++) {
            if (answers(reserve(client, 1, 1, 100_000)) > 0) {
                answers++;
                receive(request(client, 1, 1));
            }
        }
        assertThat(answers).isEqualTo(admitted);

        pass(4);
        assertThat(answers(on(new Event.ClockRead(0)))).isEqualTo(4 - admitted);
    }

    /** At the least throughput, two such turns fill the window. */
    @ParameterizedTest
    @CsvSource({"0, 2", "1000000, 3"})
    void thePrimaryKeepsMoreTurnsOpenTheMoreItHasOrdered(int orderedBytes, int admitted) {
        parts.synchronizer.enter(new View(1));
        pass(1);
        Request ordered = new Request(request(3, 1, 1).message().id(), Bytes.wrap(new byte[orderedBytes]));
        schedule(Batches.of(List.of(keys.unsignedSealer(3).seal(ordered)), 0, Bytes.EMPTY, Bytes.EMPTY));

        assertThat(IntStream.range(0, 3)
                        .map(client -> answers(reserve(client, 1, 1, 150_000)))
                        .sum())
                .isEqualTo(admitted);
    }

    // --- changes

    private Verified<Request> change(int client, long session, Bytes operation) {
        RequestId id = new RequestId(new ClientId(client), session, 1);
        return keys.clientSealer(client).seal(new Request(id, operation, Request.Kind.CHANGE));
    }

    private Bytes signed(ClusterChange change) {
        List<Identity> administrators =
                IntStream.range(0, 3).mapToObj(keys::replica).toList();
        return SignedChange.of(keys.config(), change.next(), administrators).encode();
    }

    private Bytes plainChange() {
        return signed(ClusterChange.of(keys.config()).limit(Limit.CLIENT_TIMEOUT, 20_000));
    }

    @Test
    void aSignedChangeOpensASpentBudgetOnceItsClientHasAnotherVerification() {
        Verified<Request> signed = change(0, 2, plainChange());
        on(new Event.BudgetRead(new UsigBudget(0, 100, 40)));
        receive(change(0, 1, Bytes.EMPTY));
        receive(signed);
        assertThat(parts.budget.permitsOrdering()).isFalse();

        pass(1);
        receive(signed);

        assertThat(parts.budget.permitsOrdering()).isTrue();
    }

    @Test
    void afterAFailedMigrationOnlyMigrationsWaitForTheDelay() {
        Carryover none = Carryover.NONE;
        Carryover.Ends failed = new Carryover.Ends(List.of(List.of()), true);
        bare.inherit(new Carryover(
                none.timing(),
                none.judging(),
                none.coolDown(),
                failed,
                0,
                none.chunks(),
                List.of(),
                List.of(),
                Map.of()));
        Verified<Request> migration =
                change(0, 1, signed(ClusterChange.of(keys.config()).raiseServiceVersion()));

        assertThat(receive(migration).rejections()).containsExactly(RejectionReason.QUOTA_EXCEEDED);
        receive(change(1, 1, plainChange()));
        receive(request(2, 1, 1));
        assertThat(parts.pool.size()).isEqualTo(2);

        pass(50);
        receive(migration);
        assertThat(parts.pool.canOrder(migration.message())).isTrue();
    }
}

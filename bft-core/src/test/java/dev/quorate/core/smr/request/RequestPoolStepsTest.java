package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.admission.RequestPool.Offer;
import dev.quorate.core.smr.policy.admission.RequestPoolTest;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A client has two sessions of two requests each. */
class RequestPoolStepsTest extends TestParts {
    private static final Limits LIMITS = SMALL.with(Limit.MAX_OPERATION_BYTES, 1000)
            .with(Limit.SESSIONS_PER_CLIENT, 2)
            .with(Limit.REQUESTS_PER_SESSION, 2);

    private final RequestPool pool = new RequestPool(LIMITS);

    /** It counts as half of its client's bytes. */
    private Verified<Request> half(long session, long number) {
        RequestId id = new RequestId(new ClientId(0), session, number);
        int around = keys.clientSealer(0)
                        .seal(new Request(id, Bytes.wrap(new byte[1000])))
                        .frame()
                        .length()
                - 1000;
        long bytes = LIMITS.pendingBytesPerClient() / 2 - Limits.REQUEST_OVERHEAD - around;
        return keys.clientSealer(0).seal(new Request(id, Bytes.wrap(new byte[(int) bytes])));
    }

    private void settle(long number, long scheduled) {
        pool.settle(request(0, 1, number).message().id(), scheduled);
    }

    @Test
    void l3OnlyNumbersInTheWindowOfTheirSessionAreTaken() {
        assertThat(LongStream.of(5, 6, 9, 10).mapToObj(number -> pool.offer(request(0, 1, number), 5)))
                .containsExactly(Offer.REFUSED, Offer.ADDED, Offer.ADDED, Offer.REFUSED);
    }

    @Test
    void x4AtItsClientsLimitOnlyTheNextRequestOfASessionDisplacesAnother() {
        pool.offer(half(1, 1), 0);
        assertThat(pool.offer(half(1, 2), 0)).isEqualTo(Offer.ADDED);
        assertThat(pool.bytes()).isEqualTo(LIMITS.pendingBytesPerClient());

        assertThat(pool.offer(request(0, 2, 2), 0)).isEqualTo(Offer.REFUSED);
        assertThat(pool.offer(half(2, 1), 0)).isEqualTo(Offer.ADDED);

        assertThat(pool.nextBatch(9, 1 << 20, (held, size) -> false, any -> true))
                .containsExactly(half(1, 1), half(2, 1));
        assertThat(pool.offer(request(0, 1, 2), 0)).isEqualTo(Offer.REFUSED);
    }

    @Test
    void aSessionWhoseOnlyRequestIsDisplacedLeaves() {
        pool.offer(half(1, 1), 0);
        pool.offer(half(2, 2), 0);

        pool.offer(half(2, 1), 0);

        assertThat(pool.size()).isEqualTo(2);
        assertThat(pool.nextBatch(9, half(1, 1).frame().length(), (held, size) -> false, any -> true))
                .containsExactly(half(1, 1));
    }

    @Test
    void p6ARequestWaitsFromWhenItIsNextInItsSession() {
        pool.offer(request(0, 1, 2), 0);
        repeat(5, pool::tick);
        assertThat(pool.oldestWaiting()).isEmpty();

        pool.offer(request(0, 1, 1), 0);
        repeat(2, pool::tick);
        assertThat(RequestPoolTest.toPassOn(pool, 3)).isEmpty();
        assertThat(RequestPoolTest.toPassOn(pool, 2)).containsExactly(request(0, 1, 1));

        settle(1, 1);
        pool.tick();
        assertThat(pool.oldestWaiting()).contains(new RequestPool.Wait(request(0, 1, 2), 1));
        assertThat(pool.nextBatch(9, 1000, (held, size) -> false, any -> true)).containsExactly(request(0, 1, 2));
    }

    @Test
    void inANewViewARequestWaitsFromTheBeginningOfThatView() {
        pool.offer(request(0, 1, 1), 0);

        repeat(5, pool::tick);
        pool.startOver();
        pool.tick();

        assertThat(pool.oldestWaiting().orElseThrow().ticks()).isOne();
    }

    @Test
    void aRequestThatCannotBeOrderedExpiresAfterTwoIdleIntervals() {
        pool.offer(request(0, 1, 2), 0);
        pool.offer(request(1, 1, 1), 0);
        repeat(21, pool::tick);
        assertThat(pool.size()).isEqualTo(2);

        pool.tick();

        assertThat(pool.all()).containsExactly(request(1, 1, 1));
    }

    @Test
    void aRequestOfAnUnknownSessionCannotBeOrdered() {
        assertThat(pool.canOrder(request(0, 1, 1).message())).isFalse();
    }

    @Test
    void aProposedRequestIsProposedAgainOnlyIfItWasSkipped() {
        LongStream.of(1, 2, 3).forEach(number -> pool.offer(request(0, 1, number), 0));
        assertThat(pool.nextBatch(9, 1 << 20, (held, size) -> false, any -> true))
                .hasSize(3);

        settle(1, 1);
        assertThat(pool.hasReady()).isFalse();

        settle(3, 1);
        assertThat(pool.nextBatch(9, 1 << 20, (held, size) -> false, any -> true))
                .containsExactly(request(0, 1, 2), request(0, 1, 3));
    }

    @Test
    void anInstalledStateDropsTheRequestsOfEvictedSessions() {
        SessionTable table = new SessionTable(LIMITS);
        LongStream.of(1, 2, 3)
                .forEach(session ->
                        table.schedule(request(0, session, 1).message().id(), seq(session)));
        pool.offer(request(0, 1, 2), 1);
        pool.offer(request(0, 2, 2), 1);

        pool.settleAll(table);

        assertThat(pool.all()).containsExactly(request(0, 2, 2));
    }

    @Test
    void aBlockedRequestAgesFromItsArrival() {
        repeat(30, pool::tick);
        pool.offer(request(0, 1, 2), 0);

        pool.tick();

        assertThat(pool.size()).isOne();
    }
}

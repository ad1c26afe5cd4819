package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.wire.Inflated;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Which request gives way in a full pool. Each client has room for four requests here, and the pool for sixteen. */
class FullPoolTest extends TestParts {
    private static final Limits LIMITS =
            SMALL.with(Limit.SESSIONS_PER_CLIENT, 4).with(Limit.MAX_OPERATION_BYTES, 1 << 17);
    private static final Bytes FRAME =
            Bytes.wrap(new byte[(int) (LIMITS.pendingBytes() / 16 - Limits.REQUEST_OVERHEAD)]);

    private final RequestPool pool = new RequestPool(LIMITS);

    /** Three clients use all their room, each with one session. */
    FullPoolTest() {
        for (int client = 1; client <= 3; client++) {
            fill(client, 1, 1, 2, 3, 4);
        }
    }

    private RequestPool.Offer offer(int client, long session, long number) {
        return pool.offer(Inflated.of(request(client, session, number), FRAME), 0);
    }

    private void fill(int client, long session, long... numbers) {
        for (long number : numbers) {
            assertThat(offer(client, session, number)).isEqualTo(RequestPool.Offer.ADDED);
        }
    }

    /** The client's waiting requests, as "session.number". */
    private List<String> heldOf(int client) {
        return pool.all().stream()
                .map(request -> request.message().id())
                .filter(id -> id.client().value() == client)
                .map(id -> id.session() + "." + id.number())
                .toList();
    }

    @Test
    void x4TheLargestClientLosesARequestThatIsNotNextInItsSession() {
        fill(0, 1, 1, 2, 3);
        fill(0, 2, 1);
        assertThat(pool.bytes()).isEqualTo(LIMITS.pendingBytes());

        fill(4, 1, 1, 2);

        assertThat(heldOf(0)).containsExactly("1.1", "1.2", "2.1");
        assertThat(heldOf(1)).containsExactly("1.1", "1.2", "1.3");
        assertThat(pool.bytes()).isEqualTo(LIMITS.pendingBytes());
    }

    @Test
    void x4AClientWithOnlyNextRequestsLosesItsLastSessionAndCannotTakeTheRoomBack() {
        LongStream.rangeClosed(1, 4).forEach(session -> fill(0, session, 1));

        fill(4, 1, 1);

        assertThat(offer(0, 4, 1)).isEqualTo(RequestPool.Offer.REFUSED);
        assertThat(heldOf(0)).containsExactly("1.1", "2.1", "3.1");
    }

    @Test
    void x4AClientThatWouldBeTheLargestDisplacesOnlyItsOwnRequestAndOnlyForANextOne() {
        fill(0, 1, 1, 2, 3);
        fill(4, 1, 1);

        assertThat(offer(0, 1, 4)).isEqualTo(RequestPool.Offer.REFUSED);
        fill(0, 2, 1);

        assertThat(heldOf(0)).containsExactly("1.1", "1.2", "2.1");
    }

    @Test
    void x4ABlockedSessionDisplacesNothingAndGivesWayFirst() {
        fill(0, 1, 1, 2, 3);
        fill(4, 1, 2);

        assertThat(List.of(offer(4, 1, 3), offer(5, 1, 2))).containsOnly(RequestPool.Offer.REFUSED);
        fill(5, 1, 1);

        assertThat(heldOf(4)).isEmpty();
        assertThat(pool.size()).isEqualTo(16);
    }

    @Test
    void aDisplacedRequestIsNotProposed() {
        fill(0, 1, 1, 2, 3);
        assertThat(pool.nextBatch(16, Integer.MAX_VALUE, (held, size) -> false, any -> true))
                .hasSize(15);
        fill(0, 1, 4);

        fill(4, 1, 1);

        assertThat(pool.nextBatch(16, Integer.MAX_VALUE, (held, size) -> false, any -> true).stream()
                        .map(Verified::message))
                .containsExactly(request(4, 1, 1).message());
    }
}

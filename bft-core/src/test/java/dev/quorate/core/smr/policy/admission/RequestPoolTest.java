package dev.quorate.core.smr.policy.admission;

import static dev.quorate.core.smr.policy.admission.RequestPool.Offer.ADDED;
import static dev.quorate.core.smr.policy.admission.RequestPool.Offer.KNOWN;
import static dev.quorate.core.smr.policy.admission.RequestPool.Offer.REFUSED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two sessions for each client, three requests for each session. */
public class RequestPoolTest {
    private static final int MIB = 1 << 20;

    private final ConfigAndKeys cluster = ConfigAndKeys.pbft(4);
    private final RequestPool pool =
            new RequestPool(Limits.defaults().with(Limit.SESSIONS_PER_CLIENT, 2).with(Limit.REQUESTS_PER_SESSION, 3));

    @Test
    void sessionsTakeTurnsAndKeepTheirOrder() {
        offer(0, 1, 1);
        offer(0, 1, 2);
        offer(1, 1, 1);
        offer(1, 1, 2);
        assertThat(next(10)).containsExactly(id(0, 1, 1), id(1, 1, 1), id(0, 1, 2), id(1, 1, 2));
        assertThat(pool.hasReady()).isFalse();
        assertThat(pool.size()).isEqualTo(4);
    }

    @Test
    void aNumberWaitsForTheOneBeforeIt() {
        offer(0, 1, 2);
        assertThat(next(10)).isEmpty();
        offer(0, 1, 1);
        assertThat(next(10)).containsExactly(id(0, 1, 1), id(0, 1, 2));
    }

    @Test
    @DisplayName("a client whose results came from faster replicas has its whole next window taken, and no more")
    void takesTwoWindowsOfASession() {
        for (int number = 1; number <= 6; number++) {
            assertThat(offer(0, 1, number)).isEqualTo(ADDED);
        }
        assertThat(offer(0, 1, 7)).isEqualTo(REFUSED);
    }

    @Test
    void aBatchStopsAtItsLimits() {
        for (int client = 0; client < 4; client++) {
            offer(client, 1, 1);
        }
        assertThat(next(3)).hasSize(3);
        assertThat(pool.nextBatch(10, 1, (held, size) -> false, any -> true)).hasSize(1);
    }

    @Test
    @DisplayName("L1 a session that was given up with a request missing makes room for one of which nothing is missing")
    void l1AGivenUpSessionMakesRoom() {
        assertThat(offer(0, 2, 3)).isEqualTo(ADDED);
        assertThat(offer(0, 3, 1)).isEqualTo(ADDED);
        assertThat(offer(0, 1, 1)).isEqualTo(ADDED);
        assertThat(offer(0, 4, 1)).isEqualTo(REFUSED);
        assertThat(pool.size()).isEqualTo(2);
        assertThat(next(10)).containsExactly(id(0, 3, 1), id(0, 1, 1));
    }

    @Test
    @DisplayName("where a request is missing before, an older session makes room for a newer one, but not the reverse")
    void ofSessionsThatWaitForSomethingTheNewerStay() {
        assertThat(offer(0, 2, 2)).isEqualTo(ADDED);
        assertThat(offer(0, 3, 2)).isEqualTo(ADDED);
        assertThat(offer(0, 1, 2)).isEqualTo(REFUSED);
        assertThat(offer(0, 4, 2)).isEqualTo(ADDED);
        assertThat(offer(0, 3, 3)).isEqualTo(ADDED);
        assertThat(offer(0, 2, 3)).isEqualTo(REFUSED);
        assertThat(pool.size()).isEqualTo(3);
    }

    @Test
    @DisplayName("L3 a client holds no more than its quota")
    void l3AClientHoldsNoMoreThanItsQuota() {
        assertThat(offer(0, 1, 6)).isEqualTo(ADDED);
        assertThat(offer(0, 1, 7)).isEqualTo(REFUSED);
        assertThat(offer(0, 1, Long.MAX_VALUE)).isEqualTo(REFUSED);
        assertThat(offer(0, 1, 1)).isEqualTo(ADDED);
        assertThat(offer(0, 2, 1)).isEqualTo(ADDED);
        assertThat(offer(0, 3, 1)).isEqualTo(REFUSED);
        assertThat(offer(1, 3, 1)).isEqualTo(ADDED);
        assertThat(pool.size()).isEqualTo(4);
    }

    @Test
    @DisplayName("L2 the first payload of a number stays")
    void l2TheFirstPayloadOfANumberStays() {
        offer(0, 1, 1);
        Verified<Request> other = cluster.clientSealer(0).seal(new Request(id(0, 1, 1), Bytes.copyOf(new byte[9])));
        assertThat(pool.offer(other, 0)).isEqualTo(KNOWN);
    }

    @Test
    void whatHasExecutedLeaves() {
        offer(0, 1, 1);
        offer(0, 1, 2);
        next(10);
        pool.settle(id(0, 1, 1), 1);
        assertThat(pool.size()).isEqualTo(1);
        pool.settle(id(0, 1, 2), 2);
        assertThat(pool.isEmpty()).isTrue();
        // The client's places are free again.
        assertThat(offer(0, 2, 1)).isEqualTo(ADDED);
        assertThat(offer(0, 3, 1)).isEqualTo(ADDED);
    }

    @Test
    @DisplayName("a backup, which never proposes, keeps no turn of a session whose requests have executed")
    void whatHasExecutedLeavesNoTurnBehind() {
        offer(0, 1, 1);
        pool.settle(id(0, 1, 1), 1);
        assertThat(pool.hasReady()).isFalse();
        offer(0, 2, 1);
        pool.drop(id(0, 2, 1));
        assertThat(pool.hasReady()).isFalse();
    }

    @Test
    void whatWasPassedOverBecomesReadyAgain() {
        offer(0, 1, 1);
        offer(0, 1, 2);
        next(10);
        pool.settle(id(0, 1, 2), 0);
        assertThat(next(10)).containsExactly(id(0, 1, 1), id(0, 1, 2));
    }

    @Test
    void anEvictedSessionsRequestsAreDropped() {
        offer(0, 1, 1);
        offer(0, 1, 2);
        pool.drop(id(0, 1, 2));
        assertThat(pool.isEmpty()).isTrue();
        assertThat(next(10)).isEmpty();
    }

    /**
     * A client used to fill a replica's memory with sessions of which the first request never came: requests of 1 MiB in
     * each of 16 sessions, and nothing to order among them.
     */
    @Test
    @DisplayName("X4 requests that cannot be ordered take up no more than their client's share")
    @Tag("slow")
    void x4RequestsWithoutTheFirst() {
        RequestPool large = new RequestPool(Limits.defaults());
        for (long session = 1; session <= 16; session++) {
            for (long number = 2; number <= 4; number++) {
                large.offer(request(0, session, number, MIB), 0);
            }
        }
        assertThat(large.size()).isEqualTo(16);
        assertThat(large.bytes()).isBetween(16L * MIB, Limits.defaults().pendingBytesPerClient());
        // What can be ordered always fits, for each session that the client may have.
        for (long session = 1; session <= 16; session++) {
            assertThat(large.offer(request(0, session, 1, MIB), 0)).isEqualTo(ADDED);
        }
        assertThat(large.nextBatch(100, Integer.MAX_VALUE, (held, size) -> false, any -> true))
                .hasSize(16);
        assertThat(large.bytes()).isLessThanOrEqualTo(Limits.defaults().pendingBytesPerClient());
        assertThat(large.offer(request(0, 1, 2, MIB), 0)).isEqualTo(REFUSED);
    }

    @Test
    @DisplayName("X4 when all clients have too much, the one that has most makes way")
    @Tag("slow")
    void x4ManyClients() {
        RequestPool large = new RequestPool(Limits.defaults());
        for (long session = 1; session <= 16; session++) {
            for (int client = 0; client < 3; client++) {
                large.offer(request(client, session, 1, MIB), 0);
            }
        }
        for (long session = 1; session <= 15; session++) {
            assertThat(large.offer(request(3, session, 1, MIB), 0)).isEqualTo(ADDED);
        }
        // All that may wait of four clients does, so a fifth one's takes the place of another's.
        List<Verified<Request>> before = toPassOn(large, 0);
        assertThat(before).hasSize(63);
        for (long session = 1; session <= 2; session++) {
            assertThat(fifth(large, session, 1)).isEqualTo(ADDED);
        }
        assertThat(large.size()).isEqualTo(64);
        assertThat(large.bytes()).isLessThanOrEqualTo(Limits.defaults().pendingBytes());
        // But nobody who has most takes it from others.
        assertThat(large.offer(request(0, 1, 2, MIB), 0)).isEqualTo(REFUSED);
    }

    @Test
    @DisplayName("X4 in a full pool, a request that cannot be ordered displaces nothing, and yields to one that can")
    @Tag("slow")
    void x4BlockedSessionsYield() {
        RequestPool large = new RequestPool(Limits.defaults());
        for (long session = 1; session <= 16; session++) {
            for (int client = 0; client < 4; client++) {
                boolean isBlocked = client == 3 && session == 1;
                assertThat(large.offer(request(client, session, isBlocked ? 2 : 1, MIB), 0))
                        .isEqualTo(ADDED);
            }
        }
        assertThat(toPassOn(large, 0)).as("all but the blocked one").hasSize(63);

        assertThat(fifth(large, 1, 2)).isEqualTo(REFUSED);
        assertThat(fifth(large, 1, 1)).isEqualTo(ADDED);
        assertThat(large.nextBatch(100, Integer.MAX_VALUE, (held, size) -> false, any -> true))
                .hasSize(64);
    }

    /** What is due to be forwarded, of the requests that have waited for so many ticks. */
    public static List<Verified<Request>> toPassOn(RequestPool from, long waited) {
        List<Verified<Request>> due = new ArrayList<>();
        from.passOn(9, waited, request -> true, due::add);
        return due;
    }

    @Test
    @DisplayName("clients get the same bytes, however many sessions they use and however large their requests are")
    void clientsTakeTurnsByBytes() {
        RequestPool large = new RequestPool(Limits.defaults());
        for (long session = 1; session <= 16; session++) {
            large.offer(request(0, session, 1, 10_000), 0);
        }
        for (long number = 1; number <= 64; number++) {
            large.offer(request(1, 1, number, 1_000), 0);
        }

        long[] bytes = new long[2];
        for (Verified<Request> request : large.nextBatch(48, Integer.MAX_VALUE, (held, size) -> false, any -> true)) {
            bytes[request.message().client().value()] += request.frame().length() + Limits.REQUEST_OVERHEAD;
        }

        assertThat(Math.abs(bytes[0] - bytes[1])).isLessThan(12_000);
    }

    @Test
    @DisplayName("a client cannot save up turns while it is idle")
    void anIdleClientEarnsNothing() {
        for (long number = 1; number <= 6; number++) {
            offer(0, 1, number);
        }
        next(4);
        for (long number = 1; number <= 3; number++) {
            offer(1, 1, number);
        }

        assertThat(next(4)).containsExactly(id(0, 1, 5), id(1, 1, 1), id(0, 1, 6), id(1, 1, 2));
    }

    private RequestPool.Offer fifth(RequestPool large, long session, long number) {
        return large.offer(
                ConfigAndKeys.of(Protocol.PBFT, 4, 5, Limits.defaults())
                        .clientSealer(4)
                        .seal(new Request(id(4, session, number), Bytes.wrap(new byte[MIB]))),
                0);
    }

    @Test
    void whatLeavesGivesItsBytesBack() {
        offer(0, 1, 1);
        offer(0, 1, 2);
        offer(0, 2, 1);
        offer(1, 1, 1);
        pool.settle(id(0, 1, 1), 1);
        pool.settle(id(0, 1, 2), 2);
        pool.drop(id(0, 2, 1));
        pool.drop(id(1, 1, 1));
        assertThat(pool.bytes()).isZero();
    }

    private RequestPool.Offer offer(int client, long session, long number) {
        return pool.offer(request(client, session, number), 0);
    }

    private Verified<Request> request(int client, long session, long number) {
        return request(client, session, number, 0);
    }

    private Verified<Request> request(int client, long session, long number, int bytes) {
        return cluster.unsignedSealer(client)
                .seal(new Request(id(client, session, number), Bytes.wrap(new byte[bytes])));
    }

    private List<RequestId> next(int max) {
        return pool.nextBatch(max, Integer.MAX_VALUE, (held, size) -> false, any -> true).stream()
                .map(request -> request.message().id())
                .toList();
    }

    private static RequestId id(int client, long session, long number) {
        return new RequestId(new ClientId(client), session, number);
    }

    @Test
    void smallRequestsPassALargeOneButOnlyWithAsManyBytes() {
        RequestPool large = new RequestPool(Limits.defaults());
        Verified<Request> bulk = request(0, 1, 1, 10_000);
        large.offer(bulk, 0);
        for (long number = 1; number <= 20; number++) {
            large.offer(request(1, 1, number, 1_000), 0);
        }
        int small = request(1, 1, 1, 1_000).frame().length() + Limits.REQUEST_OVERHEAD;

        assertThat(large.nextBatch(21, Integer.MAX_VALUE, (held, size) -> false, any -> true)
                        .indexOf(bulk))
                .isEqualTo((small + 9_000) / small);
    }
}

package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.policy.admission.RequestPool;
import org.junit.jupiter.api.Test;

class SharesAcrossViewsTest {
    private static final long CALL = 6_660; // 20 ms at the floor rate.
    private static final ClientId LIGHT = new ClientId(0);
    private static final ClientId BUSY = new ClientId(1);

    private final Steps backup = Steps.withProbes(1);
    private final RequestPool pool = new RequestPool(Limits.defaults());

    private RequestId propose() {
        return pool.nextBatch(1, 1 << 20, (client, bytes) -> false, request -> true)
                .get(0)
                .message()
                .id();
    }

    /** Lets the light client make costly calls until the busy one gets its turn, and counts them. */
    private int lightCallsBeforeBusy() {
        int passed = 0;
        for (RequestId next = propose(); next.client().equals(LIGHT); next = propose()) {
            pool.offer(backup.request(0, 1, next.number() + 1, "costly"), next.number() - 1);
            pool.settle(next, next.number());
            pool.charge(LIGHT, CALL, 0);
            passed++;
        }
        return passed;
    }

    @Test
    void aNewPrimaryDoesNotCollectDebtsFromItsTimeAsABackup() {
        long number = 1;
        pool.offer(backup.request(0, 1, number, "cheap"), 0);
        for (; number <= 10; number++) {
            pool.offer(backup.request(0, 1, number + 1, "cheap"), number - 1);
            pool.settle(new RequestId(LIGHT, 1, number), number);
            pool.charge(LIGHT, 1, 0);
            for (int call = 0; call < 50; call++) {
                pool.charge(BUSY, CALL, 0);
            }
        }

        pool.startOver();
        pool.offer(backup.request(1, 1, 501, "waits"), 500);
        assertThat(lightCallsBeforeBusy()).isLessThan(10);
    }

    @Test
    void aLongCallOnAnIdleClusterLeavesTheCreditFree() {
        long report = 50 * CALL;
        pool.charge(BUSY, report, report);

        pool.offer(backup.request(0, 1, 1, "busy"), 0);
        pool.charge(BUSY, report, report);
        pool.offer(backup.request(1, 1, 3, "short"), 2);
        assertThat(lightCallsBeforeBusy()).isLessThan(10);
    }

    @Test
    void anEvictedSessionGetsATurnWhileThePoolIsFull() {
        int sessions = Limits.defaults().get(Limit.SESSIONS_PER_CLIENT);
        for (int session = 1; session <= sessions + 1; session++) {
            backup.commits(session, Steps.batch(backup.request(0, session, 1, "opens")))
                    .whatever();
        }
        Request question = new Request(
                new RequestId(LIGHT, 1, RequestId.QUESTION),
                new Reservation(new RequestId(LIGHT, 1, 2), 20_000).encode());
        assertThat(backup.on(question).step().of(Effect.SendToClient.class))
                .as("with room")
                .hasSize(1);
        for (int session = 2; session <= sessions + 1; session++) {
            backup.on(backup.request(0, session, 2, "waits")).whatever();
        }

        assertThat(backup.on(question).step().of(Effect.SendToClient.class))
                .as("when full")
                .hasSize(1);
    }
}

package dev.quorate.core.smr.request;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.smr.policy.admission.FairQueue;
import org.junit.jupiter.api.Test;

/** A charge delays its client only until those who waited then have had as much, or want no more. */
class ChargesTest {
    private final FairQueue<Integer> queue = new FairQueue<>();

    private void ask(int client) {
        queue.add(new ClientId(client), client, 0);
    }

    private int serve() {
        int client = queue.first((any, bytes) -> false);
        queue.take(new ClientId(client), client, 0);
        if (client == 2) {
            ask(2); // It has more.
        }
        queue.charge(new ClientId(client), client == 1 ? 1 : 100, 0);
        return client;
    }

    /** Returns how many turns client 2, which is always busy, has before client 0's next one. */
    private int turnsAfterALongCall() {
        ask(2);
        queue.charge(new ClientId(0), 1_000, 1_000);
        ask(0);
        int passed = 0;
        while (serve() == 2) {
            passed++;
        }
        return passed;
    }

    @Test
    void oneLongCallIsOnCreditUntilItsClientHasLeftAsMuchUnused() {
        assertThat(turnsAfterALongCall()).isLessThan(7);
        assertThat(turnsAfterALongCall()).isGreaterThan(8);
        for (int i = 0; i < 30; i++) {
            serve();
        }
        assertThat(turnsAfterALongCall()).isLessThan(7);
    }

    /** Client 0 is busy, and client 1 always gets the little that it wants. Then client 2 becomes busy too. */
    @Test
    void timeThatNobodyElseWantedIsNoDebt() {
        for (int i = 0; i < 1_000; i++) {
            ask(0);
            queue.take(new ClientId(0), 0, 0);
            ask(1);
            queue.charge(new ClientId(0), 100, 0);
            assertThat(serve()).isEqualTo(1);
        }

        ask(0);
        int passed = 0;
        ask(2);
        while (serve() == 2) {
            passed++;
        }
        assertThat(passed).isLessThan(10);
    }
}

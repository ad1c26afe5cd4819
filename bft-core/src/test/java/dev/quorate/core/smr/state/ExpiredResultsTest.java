package dev.quorate.core.smr.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.state.ExpiredResults.Carried;
import dev.quorate.crypto.Bytes;
import org.junit.jupiter.api.Test;

/** How long a replica keeps the results that a sweep has dropped. */
class ExpiredResultsTest {
    private static final Limits LIMITS = Limits.defaults().with(Limit.KEPT_RESULT_BYTES, 65_536);
    private static final int TICK = LIMITS.get(Limit.STATUS_INTERVAL);

    private final SessionTable sessions = new SessionTable(LIMITS);
    private final ExpiredResults expired = sessions.expired();

    private static RequestId id(int client) {
        return new RequestId(new ClientId(client), 1, 1);
    }

    private static Carried result(int client, int bytes, long ticksLeft) {
        return new Carried(id(client), Result.ok(Bytes.wrap(new byte[bytes])), ticksLeft * TICK);
    }

    @Test
    void theNextEpochGetsOnlyTheTimeThatIsLeft() {
        expired.keep(result(1, 10, 2));

        expired.onTick();
        assertThat(expired.carryover()).containsExactly(result(1, 10, 1));

        expired.onTick();
        assertThat(expired.carryover()).isEmpty();
    }

    @Test
    void aResultThatIsSweptAgainCountsOnce() {
        expired.keep(result(1, 30_000, 1));
        expired.keep(result(1, 30_000, 2));
        expired.keep(result(2, 30_000, 2));

        assertThat(expired.carryover()).containsExactly(result(1, 30_000, 2), result(2, 30_000, 2));
    }

    @Test
    void aDisplacedResultLeavesNoTraceAfterItsDeadline() {
        expired.keep(result(1, 50_000, 1));
        expired.keep(result(2, 40_000, 2));

        expired.onTick();
        expired.keep(result(1, 10, 1));

        assertThat(expired.carryover()).containsExactly(result(2, 40_000, 1), result(1, 10, 1));
    }

    @Test
    void aRepeatOfAnExpiredResultIsNoted() {
        expired.keep(result(1, 10, 1));
        assertThat(sessions.wasResent(id(1))).isFalse();

        sessions.onResent(id(1));

        assertThat(sessions.wasResent(id(1))).isTrue();
    }
}

package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.map.Writes;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The turns that a primary proposes during a backlog of timers. */
class TimerTurnsTest {
    private static final ClientId CLIENT = new ClientId(0);

    private final TimerTurns turns = new TimerTurns(Limits.defaults());
    private SequenceNumber executed = SequenceNumber.ZERO;
    private long nowMillis;

    private void execute(int timers, long millisEach) {
        executed = executed.next();
        long nanos = millisEach * 1_000_000;
        turns.onExecuted(
                new Event.Executed(
                        executed,
                        List.of(),
                        ChangedKeys.NONE,
                        false,
                        Collections.nCopies(timers, Result.ok(Bytes.EMPTY)),
                        Event.NO_DEADLINE,
                        new Event.Spent(Map.of(CLIENT, timers * nanos), Map.of(CLIENT, nanos), timers * nanos),
                        Writes.NONE,
                        List.of()),
                nowMillis);
    }

    private int next() {
        return turns.take(executed.next(), executed);
    }

    /** Proposes and executes a batch, and returns its turn. */
    private int fire(long millisEach) {
        int turn = next();
        execute(turn, millisEach);
        return turn;
    }

    @Test
    void aTurnGrowsWhileTimersAreCheapAndShrinksToWhatFitsIntoARetry() {
        assertThat(List.of(fire(0), fire(0), fire(0), fire(60), fire(100), fire(0), fire(0)))
                .containsExactly(1, 4, 16, 16, 8, 5, 16);
    }

    @Test
    void afterATurnThatTookFarTooLongCheapTimersEarnNothingForTenTimesAsLong() {
        assertThat(List.of(fire(0), fire(0), fire(1_000))).containsExactly(1, 4, 16);

        nowMillis = 159_999;
        assertThat(List.of(fire(0), fire(0), fire(0))).containsOnly(1);

        nowMillis++;
        assertThat(List.of(fire(0), fire(0))).containsExactly(1, 4);
    }

    @Test
    void oneLongTimerRestrainsNothing() {
        assertThat(List.of(fire(5_000), fire(0), fire(0))).containsExactly(1, 1, 4);
    }

    @Test
    void onlyOneBatchAtATimeGetsMoreThanOneTimer() {
        fire(0);
        assertThat(next()).isEqualTo(4);
        assertThat(turns.take(executed.next().next(), executed)).isOne();

        execute(4, 0);
        execute(1, 0);

        assertThat(next()).isEqualTo(16);
    }

    @Test
    void aBatchWithoutTimersEndsWhatWasEarned() {
        fire(0);
        next();
        execute(0, 0);

        assertThat(next()).isOne();
    }
}

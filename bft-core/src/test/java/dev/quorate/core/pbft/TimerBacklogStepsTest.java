package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Whom a backup blames while due timers are left behind. */
class TimerBacklogStepsTest {
    private static final long DEADLINE = 1_000;
    private static final int TICK_MILLIS = Limit.STATUS_INTERVAL.defaultValue();
    private static final int TIMEOUT_TICKS = Limit.VIEW_TIMEOUT.defaultValue() / TICK_MILLIS;

    private final Steps backup = Steps.replica(1, Limits.defaults());
    private long now = DEADLINE;

    TimerBacklogStepsTest() {
        backup.on(new Event.Started(Bytes.EMPTY, true)).whatever();
        backup.commits(1, Steps.batch(backup.request(0, 1, "set"))).whatever();
        backup.on(new Event.Executed(
                        seq(1), List.of(Result.ok(Bytes.EMPTY)), ChangedKeys.NONE, false, List.of(), DEADLINE))
                .whatever()
                .clock(now);
    }

    private void commitPulse(long at) {
        backup.commits(at, Batches.pulse(seq(at), now, Bytes.EMPTY)).whatever();
    }

    private boolean suspectsWithin(int ticks) {
        boolean suspects = false;
        for (int tick = 0; tick < ticks; tick++) {
            now += TICK_MILLIS;
            suspects |=
                    !backup.clock(now).on(Steps.TICK).sent(ReqViewChange.class).isEmpty();
        }
        return suspects;
    }

    @Test
    void aTimerThatTheOwnServiceIsStillRunningIsNoSilenceButCountsAfterATenure() {
        commitPulse(2);
        assertThat(suspectsWithin(3 * TIMEOUT_TICKS - 1)).isFalse();
        assertThat(suspectsWithin(1)).isTrue();
    }

    @Test
    void aPrimaryThatLeavesTheServiceIdleDuringABacklogIsReplaced() {
        boolean suspects = false;
        for (int at = 2; at < 60 && !suspects; at++) {
            boolean fires = at % 3 == 2;
            if (fires) {
                commitPulse(at);
            } else {
                backup.commits(at, Batches.nullBatch()).whatever();
            }
            backup.on(new Event.Executed(
                            seq(at),
                            List.of(),
                            ChangedKeys.NONE,
                            false,
                            fires ? List.of(Result.ok(Bytes.EMPTY)) : List.of(),
                            DEADLINE))
                    .whatever();
            suspects = suspectsWithin(TIMEOUT_TICKS - 1);
        }
        assertThat(suspects).as("after %d ms", now - DEADLINE).isTrue();
    }

    @Test
    void aPrimaryThatFiresAllDueTimersOverASlowLinkStays() {
        now += Limit.MAX_CLOCK_SKEW.defaultValue();
        backup.clock(now);
        boolean suspects = false;
        for (int at = 2; at < 60 && !suspects; at++) {
            // The primary's clock is behind by the permitted skew, and a timer repeats ten times a second.
            long proposed = now - Limit.MAX_CLOCK_SKEW.defaultValue();
            backup.commits(at, Batches.pulse(seq(at), proposed, Bytes.EMPTY)).whatever();
            backup.on(new Event.Executed(
                            seq(at),
                            List.of(),
                            ChangedKeys.NONE,
                            false,
                            List.of(Result.ok(Bytes.EMPTY)),
                            proposed + TICK_MILLIS))
                    .whatever();
            suspects = suspectsWithin(TIMEOUT_TICKS / 2);
        }
        assertThat(suspects).as("after %d ms", now - DEADLINE).isFalse();
    }
}

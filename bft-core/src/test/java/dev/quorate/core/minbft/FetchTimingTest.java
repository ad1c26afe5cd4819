package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When replica 2 asks for missing messages, and for how many. An idle status interval has ten ticks. */
final class FetchTimingTest extends Solo {
    /** Counts as in transit for two ticks. */
    private Verified<MinPast> large() {
        return seal(new MinPast(id(1), Bytes.wrap(new byte[70_000])));
    }

    private boolean asksForThePrimarysStream() {
        return !on(seal(new MinStatus(id(1), View.ZERO, false, seq(0), seq(0), List.of(1L, 0L, 0L))))
                .sent(FetchLog.class)
                .isEmpty();
    }

    @Test
    void aLargeMessageDelaysAFetchByItsTimeInTransit() {
        start(2, 3);
        on(large());

        ticks(1);
        assertThat(asksForThePrimarysStream()).isFalse();
        ticks(1);
        assertThat(asksForThePrimarysStream()).isTrue();
    }

    @Test
    void aReplayedMessageDelaysNoFetch() {
        start(2, 3);
        Verified<MinPast> large = large();
        on(large);
        ticks(2);

        on(large);

        assertThat(asksForThePrimarysStream()).isTrue();
    }

    @Test
    void largeMessagesDelayEachFetchByOneIdleIntervalAtMost() {
        start(2, 3);
        ticks(3);
        List<Integer> askedAt = new ArrayList<>();
        for (int tick = 1; tick <= 21; tick++) {
            on(large());
            ticks(1);
            if (asksForThePrimarysStream()) {
                askedAt.add(tick);
            }
        }

        assertThat(askedAt).containsExactly(10, 21);
    }

    @Test
    void aNewPrimaryAsksFor64MissingBatchesAtATimeInTurn() {
        start(2, 3);
        wish(29, 0, 1);
        Batch withheld = batch(1);
        for (long view = 3; view <= 27; view += 3) {
            on(viewChange(1, view));
            for (int at = 1; at <= Cluster.WINDOW; at++) {
                on(commit(1, prepare(view, at, withheld)));
            }
            on(begun(beginning(view, 0), 0, 1));
        }
        on(viewChange(1, 29));

        assertThat(countersAskedInNextTick()).hasSize(64).startsWith(65L).endsWith(56L);
        assertThat(countersAskedInNextTick()).hasSize(64).startsWith(57L);
    }

    private List<Long> countersAskedInNextTick() {
        return ticks(1).sent(FetchLog.class).stream()
                .map(FetchLog::from)
                .distinct()
                .toList();
    }
}

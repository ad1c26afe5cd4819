package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** When replica 2 asks for missing messages, and for how many. A view timeout has ten ticks. */
final class FetchTimingTest extends Solo {

    private boolean asksForThePrimarysStream() {
        return !on(seal(new MinStatus(id(1), View.ZERO, false, seq(0), seq(0), List.of(1L, 0L, 0L))))
                .sent(FetchLog.class)
                .isEmpty();
    }

    @Test
    void thePrimarysStreamIsAskedOfAPeerOnceAProbeShowsTheLoss() {
        start(2, 3);
        ticks(1);
        assertThat(asksForThePrimarysStream()).isFalse();
        assertThat(ticks(3).sent(FetchLog.class)).isEmpty();
        assertThat(ticksWithProbes(1, 0).sent(FetchLog.class)).hasSize(1);
    }

    @Test
    void aPrimaryThatAnswersNoProbeDelaysTheFetchByOneTimeoutAtMost() {
        start(2, 3);
        ticks(1);
        assertThat(asksForThePrimarysStream()).isFalse();
        assertThat(ticks(10).sent(FetchLog.class)).hasSize(1);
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
        return ticksWithProbes(1, 0, 1).sent(FetchLog.class).stream()
                .map(FetchLog::from)
                .distinct()
                .toList();
    }
}

package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replica 0 pads its stream, and shows that to replica 1 alone, which is the next primary. */
final class PaddingStepsTest extends Solo {
    private Step leavesAfterPadding(int messages) {
        for (int i = 0; i < messages; i++) {
            on(prepare(0, 0, Batches.nullBatch()));
        }
        wish(1, 0);
        return on(viewChange(0, 1));
    }

    private static List<ReplicaId> named(Step step) {
        return step.sent(MinNewView.class).stream()
                .flatMap(newView -> newView.left().stream())
                .toList();
    }

    @Test
    void aShortStreamIsNamedAtOnce() {
        start(1, 3);

        assertThat(named(leavesAfterPadding(100))).containsExactly(id(0), id(1));
    }

    @Test
    void thePrimaryWaitsForAnotherStreamThanALongOne() {
        start(1, 3);

        assertThat(named(leavesAfterPadding(600))).isEmpty();
        assertThat(named(on(viewChange(2, 1)))).containsExactly(id(1), id(2));
    }

    @Test
    void aLongStreamIsNamedAfterHalfATimeout() {
        start(1, 3);
        leavesAfterPadding(600);

        assertThat(named(ticks(4))).isEmpty();
        assertThat(named(ticks(1))).containsExactly(id(0), id(1));
    }
}

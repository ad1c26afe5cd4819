package dev.quorate.core.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReadShareTest {
    private static final long ALLOWANCE = 250;

    private final ReadShare share = new ReadShare();
    private long now;

    /** Returns whether the read has run. */
    private boolean run(ReadShare.Place read, long nanos) {
        if (share.declines(read, now, ALLOWANCE)) {
            return false;
        }
        share.onRead(read, now, now + nanos, ALLOWANCE);
        now += nanos;
        return true;
    }

    @Test
    void aQueueOfReadsGetsOnlyTheAllowance() {
        List<ReadShare.Place> queue =
                Stream.generate(share::onReadQueued).limit(100).toList();

        assertThat(queue.stream().filter(read -> run(read, 20)).toList()).hasSize(13);
        assertThat(run(share.onReadQueued(), 20)).isTrue();
    }

    @Test
    void waitingForAnythingElseDeclinesNoRead() {
        ReadShare.Place read = share.onReadQueued();
        now += 100 * ALLOWANCE;

        assertThat(run(read, 20)).isTrue();
    }

    @Test
    void readsRestOnlyAfterALongOneHasKeptABatchWaiting() {
        run(share.onReadQueued(), 2_000);
        ReadShare.Place second = share.onReadQueued();
        share.onBatchQueued();
        assertThat(run(second, 2_000)).isTrue();

        now += 2_000 - ALLOWANCE - 1;
        assertThat(run(share.onReadQueued(), 1)).isFalse();
        now++;
        assertThat(run(share.onReadQueued(), 1)).isTrue();
    }
}

package dev.quorate.core.smr.policy.pacing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PipelineTest {
    private Pipeline pipeline = new Pipeline(8, Duration.ofSeconds(1), false);
    private SequenceNumber last = SequenceNumber.ZERO;
    private long now = 1_000_000;

    @Test
    void longLinksAreKeptBusy() {
        orderAll(100, 200, 101, 103, 100, 108);

        assertThat(pipeline.depth()).isEqualTo(8);
    }

    @Test
    void whereProposalsWaitForEachOtherFewAreOpen() {
        orderAll(100, 200, 12, 25, 9, 4);

        assertThat(pipeline.depth()).isEqualTo(1);
    }

    @Test
    void proposalsThatTakeTwiceAsLongAsOneAloneAreTwo() {
        orderAll(100, 200, 10);
        orderAll(100, 50, 20);

        assertThat(pipeline.depth()).isEqualTo(2);
    }

    @Test
    void anotherLinkIsLearned() {
        orderAll(100, 200, 3);
        orderAll(100, 20, 100, 102);
        assertThat(pipeline.depth()).isEqualTo(1);

        orderAll(100, 200, 100, 102);

        assertThat(pipeline.depth()).isEqualTo(8);
    }

    @Test
    void aClockThatIsSetBackDoesNoHarm() {
        orderAll(100, 200, 12, 25, 9, 4);
        now -= 500_000;
        orderAll(100, 400, 12, 25, 9, 4);

        assertThat(pipeline.depth()).isEqualTo(1);
    }

    @Test
    void longLinksAreKeptBusyAlthoughTheClockIsSetBackMeanwhile() {
        orderAll(100, 200, 101, 103);
        orderAll(100, 1, -5_000);

        assertThat(pipeline.depth()).isEqualTo(8);
    }

    @Test
    void whatAnEarlierViewProposedDoesNotCount() {
        orderAll(100, 200, 10);
        pipeline.onProposed(last.next(), now, 100, Long.MAX_VALUE);
        now += 5_000;
        pipeline.startOver();
        orderAll(100, 1, 10);

        assertThat(pipeline.depth()).isEqualTo(8);
    }

    /** {@code count} proposals, one every {@code every} ms, which take these times in turn. */
    private void orderAll(long every, int count, long... millis) {
        for (int i = 0; i < count; i++) {
            last = last.next();
            pipeline.onProposed(last, now, 100, Long.MAX_VALUE);
            pipeline.onOrdered(last, now + millis[i % millis.length]);
            now += every;
        }
    }

    /** Fills the window with batches of 64 KiB, which are ordered after that time. Returns how many it took. */
    private int round(long millis) {
        int batches = 0;
        for (; pipeline.hasRoom(); batches++) {
            last = last.next();
            pipeline.onProposed(last, now, 64 << 10, Long.MAX_VALUE);
        }
        now += millis;
        pipeline.onOrdered(last, now);
        return batches;
    }

    @Test
    void theWindowGrowsOnFreeLinksAndShrinksToTwoBatchesOnFullOnes() {
        assertThat(new int[] {round(1), round(1), round(1), round(1)}).containsExactly(2, 3, 6, 12);
        assertThat(pipeline.batchBytes(8)).isEqualTo(3 * (64 << 10));
        assertThat(new int[] {round(251), round(500), round(500)}).containsExactly(24, 24, 2);
        assertThat(pipeline.batchBytes(8)).isEqualTo(32 << 10);
    }

    /** If such requests are all that it sees, the primary would otherwise take their time for that of its links. */
    @ParameterizedTest
    @CsvSource({"1000, true", "2600, false"})
    void requestsThatTakeSecondsDoNotOpenTheWindow(long mostBaseMillis, boolean staysShut) {
        pipeline.onProposed(last.next(), now, 1_000_000, mostBaseMillis);
        pipeline.onOrdered(last.next(), now + 2_600);

        assertThat(pipeline.exceedsWindow(1_000_000)).isEqualTo(staysShut);
    }

    @Test
    void aNewViewBeginsWithTheSmallestWindow() {
        round(1);
        pipeline.startOver();

        assertThat(round(1)).isEqualTo(2);
    }

    @Test
    void aShallowPipelineStillFillsALongLink() {
        Pipeline shallow = new Pipeline(1, Duration.ofSeconds(1), false);
        for (long round = 1; round <= 5; round++) {
            SequenceNumber at = new SequenceNumber(round);
            shallow.onProposed(at, 200 * round, (int) shallow.batchBytes(4), Long.MAX_VALUE);
            shallow.onOrdered(at, 200 * (round + 1));
        }

        assertThat(shallow.batchBytes(4)).isGreaterThan(1 << 20);
    }

    @Test
    void withStripesTheWindowHoldsTwiceTheQueueAndTwiceTheBatches() {
        pipeline = new Pipeline(8, Duration.ofSeconds(1), true);

        assertThat(new int[] {round(1), round(1), round(1), round(501), round(501)})
                .containsExactly(2, 3, 6, 12, 12);
        assertThat(pipeline.batchBytes(4)).isEqualTo(12 * (64 << 10) / 8);
    }
}

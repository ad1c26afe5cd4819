package dev.quorate.core.smr.execution;

import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How many batches are asked of one peer, and when they are asked again. */
class BatchFetchesStepsTest extends TestParts {
    private final BatchFetches fetches = new BatchFetches(SELF, keys.replicaSealer(1), parts.effects, 5);
    private final Batch batch = batch(1);

    private void want(int count, Integer... holders) {
        for (int at = 1; at <= count; at++) {
            fetches.want(
                    seq(at),
                    batch.digest(),
                    Stream.of(holders).map(ReplicaId::new).toList());
        }
    }

    private Step comes(int from, long at) {
        return step(() -> fetches.onBatchBody(new BatchBody(id(from), seq(at), batch)));
    }

    private List<Integer> askedAtEachTick(int ticks) {
        return IntStream.range(0, ticks)
                .mapToObj(tick -> step(fetches::onTick).recipients().size())
                .toList();
    }

    @Test
    void batchesAreSharedOutAmongTheirHolders() {
        want(4, 2, 3);

        assertThat(step().recipients()).containsExactly(2, 3, 2, 3);
        assertThat(step(() -> want(4, 2, 3)).effects()).isEmpty();
    }

    @Test
    void aPeerThatAnswersIsAskedForOneMore() {
        want(20, 2);
        assertThat(step().recipients()).hasSize(8);

        assertThat(comes(2, 1).recipients()).hasSize(2);
        assertThat(comes(3, 2).recipients())
                .as("another one has answered in its place")
                .hasSize(1);
    }

    @Test
    void t5ALatePeerIsAskedForHalfAsManyAndGetsTwiceTheTimeUpToALimit() {
        want(20, 2);

        assertThat(askedAtEachTick(14)).containsExactly(0, 0, 4, 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 1);
    }

    @Test
    void aPeerGetsTwiceTheTimeThatItsLastAnswerTook() {
        askedAtEachTick(1);
        want(1, 2);
        askedAtEachTick(2);
        comes(2, 1);

        want(1, 2);

        assertThat(askedAtEachTick(5)).containsExactly(0, 0, 0, 0, 1);
    }

    @Test
    void aBatchThatIsNoLongerWantedFreesItsPlace() {
        want(8, 2);

        assertThat(step(() -> fetches.want(seq(8), ROOT, List.of(id(2)))).recipients())
                .hasSize(1);
        fetches.discard(seq(2));
        assertThat(fetches.size()).isEqualTo(6);
        assertThat(step(() -> want(2, 2)).recipients()).hasSize(2);
    }
}

package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What faulty replicas and clients can make a replica keep, and that full streams block no view. Replica 0 is faulty. */
final class MemoryTest extends History {
    private static final int MIB = 1 << 20;
    /** A batch of this size takes up a whole MiB of the heap. */
    private static final int JUST_OVER_HALF = MIB / 2 + 1000;

    private static final List<StreamPosition> PINNED = fromTheBeginning(3);

    /** Orders up to the stable checkpoint 12, whose starts belong to checkpoint 8 and have not moved. */
    private void orderWithPinnedStarts(int requestBytes) {
        for (int at = 1; at <= 12; at++) {
            Batch batch = at == 9
                    ? marks(checkpoint(0, 8, PINNED), checkpoint(1, 8, PINNED))
                    : batch(at, Cluster.START, requestBytes);
            tell(prepare(0, at, batch));
            if (at % Cluster.INTERVAL == 0) {
                tell(checkpoint(0, at, PINNED));
            }
        }
        assertThat(self().status().stable().value()).isEqualTo(12);
    }

    /** What the correct replica has of the primary's stream. */
    private List<Verified<MinPrepare>> passedOn() {
        self().sent.clear();
        tell(seal(new FetchLog(new ReplicaId(1), new ReplicaId(0), 1)));
        return sent(self(), MinPrepare.class);
    }

    private Verified<MinPrepare> header(Verified<MinPrepare> whole) {
        return cluster.keys.sealer(cluster.first, 0, TestUsigs.of(0)).quote(whole.signed());
    }

    @Test
    void x4BelowTheStableCheckpointOnlyHeadersAreKept() {
        beginAs(2, 3);
        orderWithPinnedStarts(100_000);

        assertThat(passedOn()).hasSize(12).allMatch(prepare -> prepare.frame().length() < 1000);
        assertThat(self().storedBytes())
                .as("the batch at the checkpoint itself, and headers")
                .isLessThan(150_000);

        self().restart();
        tell(prepare(0, 13, batch(13)));
        assertThat(votes()).contains("0:13");
    }

    @Test
    @Tag("slow")
    void x4BatchesForPositionsLongPastTakeNoRoom() {
        beginAs(2, 3);
        orderWithPinnedStarts(1);
        Batch large = batch(1, Cluster.START, MIB);

        for (int i = 0; i < 20; i++) {
            tell(prepare(0, 1, large));
        }

        assertThat(passedOn()).hasSize(32);
        assertThat(self().storedBytes()).isLessThan(MIB);
    }

    @Test
    void aHeaderDoesNotDisplaceAPrepareWhoseBatchIsNeeded() {
        beginAs(2, 3);
        Verified<MinPrepare> whole = prepare(0, 1, batch(1));

        tell(header(whole), whole);

        assertThat(votes()).containsExactly("0:1");
    }

    @Test
    void aPrepareDoesNotContradictItsOwnHeader() {
        beginAs(2, 3);
        orderWithPinnedStarts(1);
        Verified<MinPrepare> whole = prepare(0, 1, batch(1));

        tell(header(whole), whole);

        assertThat(passedOn()).hasSize(13);
        assertThat(notices(self(), Notice.Equivocation.class)).isEmpty();
    }

    /** A primary that joined the stream later skips this vote. If others waited for its view's beginning, none could accept. */
    @Test
    void x4ASettledVoteInAViewThatNeverBeganBlocksNobody() {
        beginAs(2, 3);
        orderWithPinnedStarts(1);
        demand(4, 0, 1);

        tell(viewChange(0, 3), prepare(3, 8, batch(1)), viewChange(0, 4));
        tell(viewChange(1, 4), newView(4, 12, 0, 1));

        assertThat(said(self(), MinAccept.class)).hasSize(1);
    }

    /** The new primary had a little more room for the stream that it names. */
    @Test
    void x4AFullStreamIsReadInTheEndIfAViewNeedsIt() {
        beginAs(2, 3);
        Batch large = batch(1, Cluster.START, JUST_OVER_HALF);
        for (int i = 0; i <= 16; i++) {
            tell(prepare(0, 1, large));
        }
        tell(prepare(0, 1, batch(1, Cluster.START, 40_000)), viewChange(0, 1));
        demand(1, 0, 1);
        tell(viewChange(1, 1), newView(1, 0, 0, 1));
        assertThat(said(self(), MinAccept.class)).isEmpty();

        cluster.tick(5);

        assertThat(said(self(), MinAccept.class)).hasSize(1);
    }

    /** The batches that do not count fit until the votes before them are ignored, too. */
    @Test
    void x4APrimaryDoesNotNameAStreamThatOthersHaveNoRoomFor() {
        beginAs(2, 3);
        for (int at = 1; at <= 13; at++) {
            tell(prepare(0, at, at == 9 ? marks(checkpoint(0, 8, PINNED), checkpoint(1, 8, PINNED)) : batch(at)));
            if (at == 8) {
                tell(checkpoint(0, 8, PINNED));
            }
        }
        Batch large = batch(1, Cluster.START, JUST_OVER_HALF);
        int around = 0;
        for (int i = 0; i < 16; i++) {
            Verified<MinPrepare> repeated = prepare(0, 13, large);
            around = repeated.frame().length() - JUST_OVER_HALF + 512;
            tell(repeated);
        }
        int left = 32 * 1024 - 16 * 512 - around; // Of a room of 16 MiB and 32 KiB.

        tell(prepare(0, 13, batch(1, Cluster.START, left - 100)), checkpoint(0, 12, PINNED), viewChange(0, 2));

        demand(2, 0, 1);
        assertThat(said(self(), MinNewView.class)).isEmpty();

        tell(viewChange(1, 2));
        assertThat(said(self(), MinNewView.class).get(0).left())
                .extracting(ReplicaId::value)
                .containsExactly(1, 2);
    }

    private void orderWithLargeResults() {
        beginAs(2, 3, Limits.defaults().with(Limit.KEPT_RESULT_BYTES, 4 * MIB));
        self().result = Bytes.wrap(new byte[MIB]);
        for (int at = 1; at <= 6; at++) {
            tell(prepare(0, at, batch(at)));
        }
        assertThat(self().executed).hasSize(Cluster.INTERVAL);
    }

    @Test
    void executionDoesNotWaitForEverForACheckpoint() {
        orderWithLargeResults();

        cluster.tick(50);

        assertThat(self().executed).hasSize(6);
    }

    @Test
    void x4AfterManyNewResultsExecutionWaitsForAStableCheckpoint() {
        orderWithLargeResults();

        tell(checkpoint(0, 4, PINNED));

        assertThat(self().executed).hasSize(6);
    }

    /** Nothing new is kept between 4 and 8, but a state does not share small results with the one before. */
    @Test
    void x4SmallResultsCountInEveryState() {
        beginAs(2, 3, Limits.defaults().with(Limit.MAX_RESULT_BYTES, 1 << 14).with(Limit.KEPT_RESULT_BYTES, 1 << 17));
        self().result = Bytes.wrap(new byte[10_000]);
        for (int at = 1; at <= 8; at++) {
            tell(prepare(0, at, at <= 4 ? batch(at) : Batches.nullBatch()));
        }
        tell(checkpoint(0, 4, PINNED), prepare(0, 9, marks(checkpoint(0, 4, PINNED), checkpoint(1, 4, PINNED))));
        assertThat(self().status().executed().value()).isEqualTo(8);

        tell(checkpoint(0, 8, PINNED));

        assertThat(self().status().executed().value()).isEqualTo(9);
    }
}

package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The bytes of one stream. */
final class StreamCapacityTest extends StreamParts {
    private final Stream stream = streams.of(id(0));
    private final StreamCapacity capacity = stream.capacity;
    private final Optional<Beginning> beginning =
            Optional.of(new Beginning(View.ZERO, seq(0), List.of(batch(1).digest())));

    private MinPrepare proposal(long at, Batch batch) {
        return new MinPrepare(id(0), View.ZERO, seq(at), batch.digest(), 0, Optional.of(batch));
    }

    private int fill(Verified<?> ignored) {
        int count = 0;
        for (; count < 100_000 && capacity.hasCapacityForIgnored(ignored); count++) {
            capacity.addIgnored(ignored);
        }
        return count;
    }

    /** With what it takes up beside its frame, it counts as 16 KiB. */
    private Verified<MinPast> of16Kib() {
        int around =
                next(new MinPast(id(0), Bytes.wrap(new byte[1000]))).frame().length() - 1000;
        return next(new MinPast(id(0), Bytes.wrap(new byte[(16 << 10) - 512 - around])));
    }

    @Test
    void x4IgnoredMessagesHave16MibAndAVoteForEachPosition() {
        assertThat(fill(of16Kib())).isEqualTo(1024 + 2);
        assertThat(capacity.isOverfull()).isFalse();
    }

    @Test
    void x4TheQuotaGrowsOnlyWhileExhaustedAndResetsWhenTheStartAdvances() {
        Verified<MinPast> ignored = of16Kib();
        fill(ignored);
        repeat(2, capacity::grow);
        assertThat(fill(ignored)).isEqualTo(1);

        capacity.grow();
        repeat(3, () -> capacity.addIgnored(ignored));
        assertThat(capacity.isOverfull()).isTrue();
        repeat(2, capacity::grow);
        assertThat(capacity.isOverfull()).isFalse();

        stream.startFrom(new StreamPosition(1, Optional.empty()), seq(0), View.ZERO);
        assertThat(fill(ignored)).isEqualTo(1026 + 4);
        stream.startFrom(new StreamPosition(2, Optional.empty()), seq(0), View.ZERO);
        assertThat(fill(ignored)).isEqualTo(1026);
    }

    @Test
    void p9AFullSectionTakesOnlyBatchesWithoutRequestsAndWhatTheViewBeginsWith() {
        capacity.add(proposal(2, batchOf(1 << 20)));
        Batch noRequests = Batches.of(next(new Stable(id(0), StableCertificate.INITIAL)));

        assertThat(List.of(prepare(0, 1), prepare(0, 3), next(proposal(3, noRequests)), prepare(0, 5)))
                .extracting(prepare -> stream.hasCapacityFor(prepare, true, beginning))
                .containsExactly(true, false, true, true);
    }

    @Test
    void aReplicasOwnStreamAlwaysHasRoomAndKeepsWhatWaits() {
        Verified<MinPast> own = past(1);
        repeat(40_000, () -> streams.own().capacity.addIgnored(own));
        streams.own().offer(5, own);
        stream.offer(5, own);

        assertThat(streams.own().hasCapacityFor(own, false, beginning)).isTrue();
        assertThat(streams.own().lasting()).hasSize(1);
        assertThat(stream.lasting()).isEmpty();
        assertThat(stream.offerStored(5, own)).isFalse();
    }

    @Test
    void x4ShrinkingCountsWhatIsLeft() {
        Verified<MinPast> ignored = of16Kib();
        stream.offer(1, ignored);
        stream.advance(false, beginning);
        fill(ignored);

        stream.shrink(said -> said);

        assertThat(fill(ignored)).isEqualTo(1025);
    }

    @Test
    void x4AVoteIsChargedAsIgnoredOnlyOnceItsPositionIsSettled() {
        stream.offer(1, prepare(0, 2));
        stream.advance(true, beginning);
        assertThat(fill(of16Kib())).isEqualTo(1026);

        stream.startFrom(StreamPosition.FIRST, seq(4), View.ZERO);

        assertThat(fill(of16Kib())).isEqualTo(1025);
    }

    @Test
    void x4NoMoreThan1024MessagesWait() {
        Waiting waiting = new Waiting(false);
        Verified<MinPast> small = past(0);

        LongStream.rangeClosed(1, 1025).forEach(counter -> waiting.add(counter, small));

        assertThat(waiting.all()).hasSize(1024);
        assertThat(waiting.at(1025)).isNull();
    }

    @Test
    void x4MessagesWaitUpTo32MibAndGiveTheirBytesBack() {
        Waiting waiting = new Waiting(false);
        Verified<MinPast> oneRegion = next(new MinPast(id(0), Bytes.wrap(new byte[1 << 19])));
        LongStream.rangeClosed(1, 33).forEach(counter -> waiting.add(counter, oneRegion));
        assertThat(waiting.all()).hasSize(32);

        waiting.dropBefore(3);
        LongStream.rangeClosed(33, 36).forEach(counter -> waiting.add(counter, oneRegion));

        assertThat(waiting.all()).hasSize(32);
        assertThat(waiting.first().getKey()).isEqualTo(3);
    }

    @Test
    void theFirstMessageWaitsHoweverLargeItIs() {
        Waiting waiting = new Waiting(false);

        waiting.add(1, next(new MinPast(id(0), Bytes.wrap(new byte[32 << 20]))));

        assertThat(waiting.all().size()).isEqualTo(1);
    }

    @Test
    void aSlotCountsEachBatchOnceAndAlwaysHasTheNullBatch() {
        Slot slot = new Slot(seq(1));

        repeat(2, () -> slot.offer(batchOf(100)));

        assertThat(slot.bytes()).isEqualTo(100);
        assertThat(slot.batch(Batches.nullBatch().digest())).isPresent();
    }
}

package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What a stream holds, and when that is too much for a view change to depend on. */
final class StreamContentsTest extends StreamParts {
    private static final int QUARTER_OF_LONG = 64 << 10;

    private final Stream ofPrimary = streams.of(id(0));

    private void append(Verified<? extends ReplicaMessage> said, boolean counts) {
        Stream stream = streams.of(said.message().replica());
        assertThat(stream.offer(stream.next(), said)).isTrue();
        stream.advance(counts, Optional.empty());
    }

    private Batch predicting(int bytes) {
        return Batches.of(List.of(request(0, 1, 1)), 0, Bytes.EMPTY, Bytes.wrap(new byte[bytes]));
    }

    private Verified<MinPrepare> proposes(long at, int bytes) {
        int around = predicting(bytes).encoded().length() - bytes;
        Batch batch = predicting(bytes - around);
        Verified<MinPrepare> said =
                next(new MinPrepare(id(0), View.ZERO, seq(at), batch.digest(), 0, Optional.of(batch)));
        append(said, true);
        return said;
    }

    private Verified<MinPast> padding(int bytes) {
        return next(new MinPast(id(0), Bytes.wrap(new byte[bytes])));
    }

    @Test
    void aStreamIsLongIfItExceedsTheOwnOneByMoreThanOneAnswer() {
        append(leave(1, 1), true);
        for (int view = 1; view <= StatusHandler.MESSAGES + 1; view++) {
            append(leave(0, view), true);
        }
        assertThat(streams.isLong(ofPrimary)).isFalse();

        append(leave(0, 1000), true);

        assertThat(streams.isLong(ofPrimary)).isTrue();
    }

    @Test
    void aStreamIsLongWithMoreThan256KibOfPadding() {
        int around = (int) StreamCapacity.weight(padding(QUARTER_OF_LONG)) - QUARTER_OF_LONG;
        repeat(4, () -> append(padding(QUARTER_OF_LONG - around), false));
        assertThat(ofPrimary.paddingBytes()).isEqualTo(4L * QUARTER_OF_LONG);
        assertThat(streams.isLong(ofPrimary)).isFalse();

        append(past(0), false);

        assertThat(streams.isLong(ofPrimary)).isTrue();
    }

    @Test
    void aStreamIsLongWhileAPeerHasNotVotedForMoreThan256KibOfItsBatches() {
        for (int at = 1; at <= 4; at++) {
            proposes(at, QUARTER_OF_LONG);
        }
        assertThat(streams.isLong(ofPrimary)).isFalse();
        Verified<MinPrepare> last = proposes(5, 1000);
        assertThat(streams.isLong(ofPrimary)).isTrue();

        append(commit(2, last), true);

        assertThat(streams.isLong(ofPrimary)).isFalse();
    }

    @Test
    void theFirstMessageOfAViewShowsThatViewWithoutItsBatch() {
        start();
        assertThat(ofPrimary.shownView()).isEqualTo(View.ZERO);
        accept(prepare(0, 1));
        assertThat(ofPrimary.ofShownView).isEmpty();
        Verified<MinPrepare> later = prepare(3, 2);

        accept(later);

        assertThat(ofPrimary.shownView()).isEqualTo(new View(3));
        assertThat(ofPrimary.ofShownView.orElseThrow().frame())
                .isEqualTo(header(later).frame());
    }

    @Test
    void handledAndWaitingProposalsBothLoseTheirBatches() {
        start();
        Verified<MinPrepare> first = prepare(0, 1);
        prepare(0, 2);
        Verified<MinPrepare> behindGap = prepare(0, 3);
        accept(first);
        accept(behindGap);

        streams.dropBatches(seq(4));

        assertThat(ofPrimary.at(1).map(Verified::frame)).contains(header(first).frame());
        assertThat(ofPrimary.at(3).map(Verified::frame))
                .contains(header(behindGap).frame());
    }

    @Test
    void aStoredMessageIsTakenOnce() {
        Verified<MinPast> said = past(0);

        assertThat(ofPrimary.offerStored(1, said)).isTrue();
        assertThat(ofPrimary.offerStored(1, said)).isFalse();
    }

    @Test
    void aNewStartForgetsEarlierMessagesAndSettlesTheirPositions() {
        start();
        IntStream.rangeClosed(1, 3).forEach(at -> accept(prepare(0, at)));

        streams.startFrom(starts(4, History.from(4, 1, 1)), false);

        assertThat(ofPrimary.log).isEmpty();
        assertThat(ofPrimary.durableUpTo).as("the newest record").containsOnlyKeys(3L);
        assertThat(ofPrimary.sender.isSettled(prepare(0, 4).message())).isTrue();
    }

    @Test
    void ownVotesAreSettledOnlyIfTheStartSkipsOwnMessages() {
        start();
        MinCommit vote = commit(1, prepare(0, 4)).message();
        streams.startFrom(starts(4, History.from(1, 1, 1)), false);
        assertThat(streams.own().sender.isSettled(vote)).isFalse();

        streams.startFrom(starts(4, History.from(1, 2, 1)), false);

        assertThat(streams.own().sender.isSettled(vote)).isTrue();
    }

    @Test
    void v4AReplicaThatJoinsItsOwnStreamInTheMiddleDoesNotDoubtItsNextNewView() {
        streams.own().startFrom(new StreamPosition(2, Optional.empty()), seq(4), new View(1));
        append(leave(1, 1), true);

        MinNewView own = new MinNewView(SELF, new View(1), seq(4), List.of(id(0), SELF));

        assertThat(streams.own().counts(own, Optional.empty())).isTrue();
    }

    @Test
    void aPrimaryReliesOnAStreamUpToAndIncludingTheLastMessageThatItNeeds() {
        List.of(prepare(0, 1), leave(0, 1), past(0))
                .forEach(said -> append(said, !(said.message() instanceof MinPast)));

        ofPrimary.relyOn(MinViewChange.class::isInstance);

        assertThat(IntStream.of(1, 2, 3).filter(ofPrimary::isReliedOn)).containsExactly(1, 2);
    }

    @Test
    void aPeersViewChangeBindsButItsVoteDoesNot() {
        start();
        assertThat(accept(prepare(0, 1)).of(Effect.Persist.class))
                .extracting(Effect.Persist::binds)
                .containsExactly(false);
        parts.synchronizer.resume(new View(1), false);

        assertThat(accept(leave(0, 1)).of(Effect.Persist.class))
                .extracting(Effect.Persist::binds)
                .containsExactly(true);
    }
}

package dev.quorate.core.minbft;

import static dev.quorate.core.RejectionReason.QUOTA_EXCEEDED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.View;
import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whom replica 2 asks for missing messages of a stream, and what it gives to those who ask. */
final class FetchLogTest extends Solo {
    private Verified<MinStatus> has(int peer, long ofStream0) {
        List<Long> handled = new ArrayList<>(Collections.nCopies(cluster.first.n(), 0L));
        handled.set(0, ofStream0);
        return seal(new MinStatus(id(peer), View.ZERO, false, seq(0), seq(0), handled));
    }

    /** As "peer:stream:counter". */
    private static List<String> asked(Step step) {
        return step.of(Effect.Send.class).stream()
                .filter(send -> send.message().message() instanceof FetchLog)
                .map(send -> {
                    FetchLog fetch = (FetchLog) send.message().message();
                    return send.to().value() + ":" + fetch.of().value() + ":" + fetch.from();
                })
                .toList();
    }

    private Step isAskedFor(int stream, long from) {
        return on(seal(new FetchLog(id(1), id(stream), from)));
    }

    @Test
    void u1AGapIsAskedOfOnePeerAtATimeAndEverMoreRarely() {
        start(2, 5);
        prepare(0, 1, batch(1));
        on(prepare(0, 2, batch(2)));

        assertThat(asked(ticksWithProbes(8, 0, 1, 3, 4))).containsExactly("4:0:1", "1:0:1", "1:0:1", "3:0:1");
    }

    @Test
    void aNewGapIsAskedForAtOnceAfterALongQuietTime() {
        start(2, 3);
        ticks(10);
        prepare(0, 1, batch(1));
        on(prepare(0, 2, batch(2)));

        assertThat(asked(ticks(1))).hasSize(1);
    }

    @Test
    void aCommittedBatchThatWaitsBehindAGapIsNotFetched() {
        start(2, 3);
        prepare(0, 0, Batches.nullBatch());
        on(stableAt(4), prepare(0, 1, batch(1)));

        Step step = peersReport(batch(1));

        assertThat(step.sent(FetchBatch.class)).isEmpty();
        assertThat(step.of(Effect.Execute.class)).hasSize(1);
    }

    @Test
    void aBatchThatIsBeingFetchedMayAlsoComeWithItsProposalBehindAGap() {
        start(2, 3);
        prepare(0, 0, Batches.nullBatch());
        on(stableAt(4));
        assertThat(peersReport(batch(1)).sent(FetchBatch.class)).hasSize(1);

        assertThat(on(prepare(0, 1, batch(1))).of(Effect.Execute.class)).hasSize(1);
    }

    /** Both peers say that these batches are committed, from position 1 on. */
    private Step peersReport(Batch... batches) {
        List<Digest> committed = digests(batches);
        return on(seal(new Committed(id(0), seq(1), committed)), seal(new Committed(id(1), seq(1), committed)));
    }

    @Test
    void aStreamThatHasMovedInTheLastIntervalIsNotAskedFor() {
        start(2, 5);
        ticks(1);
        on(prepare(0, 1, batch(1)));
        prepare(0, 2, batch(2));
        on(prepare(0, 3, batch(3)));

        assertThat(asked(on(has(1, 3)))).isEmpty();
        assertThat(asked(ticks(1))).isEmpty();
        assertThat(asked(ticks(1))).hasSize(1);
    }

    @Test
    void batchesAreAskedOfOneClaimantAndAfterHalfATimeoutOfThree() {
        start(2, 5);
        on(prepare(0, 1, batch(1)));
        ticks(1);
        assertThat(asked(on(has(0, 1), has(0, 2), has(0, 2), has(1, 2), has(3, 9), has(4, 2))))
                .containsExactly("0:0:2");
        assertThat(asked(ticks(4))).isEmpty();
        assertThat(asked(ticks(9))).containsExactly("1:0:2", "3:0:2");
        assertThat(asked(ticksWithProbes(1, 1)))
                .as("that answer was empty or lost")
                .containsExactly("4:0:2");
    }

    @Test
    void duringAViewChangeThreeClaimantsAreAskedAtOnce() {
        start(2, 5);
        on(prepare(0, 1, batch(1)));
        wish(1, 1, 3, 4);
        ticks(1);
        assertThat(asked(on(has(0, 2), has(0, 2), has(1, 2), has(3, 9), has(4, 2))))
                .containsExactly("0:0:2", "1:0:2", "3:0:2");
    }

    @Test
    void overlappingAnswersCarryEachBatchOnce() {
        start(2, 3);
        on(prepare(0, 1, batch(1, Cluster.START, 2000)), prepare(0, 2, batch(2, Cluster.START, 2000)));
        assertThat(isAskedFor(0, 2).recipients()).hasSize(1);
        assertThat(isAskedFor(0, 1).recipients()).hasSize(1);
        ticks(1);
        assertThat(isAskedFor(0, 1).recipients()).hasSize(2);
    }

    @Test
    void t5ABatchThatIsNotSentAgainStillUsesUpTheBudgetOfMessages() {
        start(2, 3);
        on(prepare(0, 1, batch(1, Cluster.START, 2000)));
        Verified<FetchLog> fetch = seal(new FetchLog(id(1), id(0), 1));
        IntStream.range(0, StatusHandler.MESSAGES).forEach(i -> on(fetch));

        assertThat(on(fetch).rejections()).containsExactly(QUOTA_EXCEEDED);
    }

    @Test
    void aProbeDoesNotOvertakeNodesThatAreBeingRead() {
        start(2, 3);
        FetchState fetch = new FetchState(id(1), seq(4), 2, NodeId.split(Bytes.wrap(new byte[NodeId.BYTES])));
        on(seal(fetch));
        assertThat(on(seal(FetchCommitted.probe(id(1), 0)), seal(FetchCommitted.probe(id(0), 0)))
                        .recipients())
                .containsExactly(0);
        on(new Event.NodesRead(fetch, Bytes.EMPTY));
        assertThat(on(seal(FetchCommitted.probe(id(1), 1))).recipients()).containsExactly(1);
    }

    @Test
    void aMessageThatOnlyWaitsIsNotAskedFor() {
        start(2, 5);
        on(viewChange(0, 1), viewChange(0, 2));
        ticks(1);

        assertThat(asked(on(has(1, 2)))).isEmpty();
    }

    @Test
    void aReplicaThatStaysBehindAsksForNoStream() {
        start(2, 3);
        on(stableAt(4));
        ticks(1);
        prepare(0, 5, batch(1));
        on(prepare(0, 6, batch(2)));

        assertThat(asked(ticks(2))).isEmpty();
        assertThat(asked(on(has(0, 2)))).isEmpty();
    }

    @Test
    void aReplicaThatCatchesUpWithAnOlderCheckpointAsksOnceForAGap() {
        catchUpTooLate();
        prepare(0, 5, batch(5));
        on(prepare(0, 6, batch(6)));

        assertThat(asked(ticks(1))).hasSize(1);
        assertThat(asked(ticksWithProbes(3, 0, 1))).isEmpty();
    }

    @Test
    void aReplicaThatCatchesUpWithAnOlderCheckpointAsksForAClaim() {
        catchUpTooLate();

        assertThat(asked(on(has(0, 2)))).containsExactly("0:0:1");
    }

    /** The replica is never up to date, as in a busy cluster whose votes it cannot read. */
    private void catchUpTooLate() {
        start(2, 3);
        on(stableAt(4));
        ticks(1);
        on(stableAt(8));
        ticks(1);
        Batch empty = Batches.nullBatch();
        peersReport(empty, empty, empty, empty);
    }

    @Test
    void aVoteWhoseViewHasNoKnownBeginningIsAskedForAgain() {
        start(2, 3);
        wish(1, 0, 1);
        on(viewChange(1, 1), newView(1, 0, 0, 1), prepare(1, 1, batch(1)));

        assertThat(asked(ticks(1))).containsExactly("1:1:3");
    }

    @Test
    void aNewPrimaryAsksSeveralPeersForABatchUntilItHasIt() {
        start(2, 5);
        prepare(0, 1, batch(1));
        Verified<MinPrepare> withheld = prepare(0, 2, batch(2));
        wish(2, 0, 3, 4);
        on(commit(1, withheld), viewChange(1, 2));
        assertThat(asked(ticks(1))).containsExactly("4:0:2", "0:0:2", "1:0:2");

        on(withheld);

        assertThat(asked(ticks(1))).noneMatch(fetch -> fetch.endsWith(":2"));
    }

    @Test
    void aStatusCountsTheNextMessageEvenIfItWaits() {
        start(2, 3);
        on(prepare(0, 1, batch(1)), prepare(0, 9, batch(2)));

        assertThat(on(new Event.PeerConnected(id(1))).sent(MinStatus.class))
                .containsExactly(new MinStatus(id(2), View.ZERO, false, seq(0), seq(0), List.of(2L, 0L, 1L)));
        assertThat(isAskedFor(0, 1).sent(MinPrepare.class)).hasSize(2);
        assertThat(isAskedFor(0, 2).sent(MinPrepare.class)).hasSize(1);
        assertThat(isAskedFor(0, 3).effects()).isEmpty();
    }

    @Test
    void aReplicaSendsItsStatusWhenAPeerIsAhead() {
        start(2, 3);
        assertThat(ticks(1).sent(MinStatus.class)).isEmpty();

        on(seal(new MinStatus(id(0), View.ZERO, false, seq(0), seq(3), List.of(0L, 0L, 0L))));
        assertThat(ticksWithProbes(2, 0).sent(MinStatus.class)).hasSize(1);
    }

    @Test
    void aPeerIsPromptedToFetchOnlyIfItLacksMessagesAndHasExecutedLess() {
        start(2, 3);
        on(prepare(0, 1, Batches.nullBatch()));
        on(new Event.Executed(seq(1), List.of()));
        ticks(1);

        assertThat(answerTo(1, List.of(0L, 0L, 0L))).isEmpty();
        assertThat(answerTo(0, List.of(1L, 0L, 1L))).isEmpty();
        assertThat(answerTo(0, List.of(0L, 0L, 0L))).hasSize(1);
    }

    private List<MinStatus> answerTo(long executed, List<Long> handled) {
        return on(seal(new MinStatus(id(1), View.ZERO, false, seq(0), seq(executed), handled)))
                .sent(MinStatus.class);
    }

    @Test
    void aStuckReplicaRepeatsItsStatusSoonerOnceAStreamHasMoved() {
        start(0, 5);
        on(cluster.keys.request(cluster.first, 1, Bytes.EMPTY));
        ticks(4);
        assertThat(ticks(1).sent(MinStatus.class)).isEmpty();

        on(commit(1, last(MinPrepare.class)));

        assertThat(ticks(1).sent(MinStatus.class)).hasSize(1);
    }

    @Test
    void v8TheBeginningOfAViewFollowsItsFirstVote() {
        start(2, 3);
        on(viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0), 0, 1));
        on(prepare(1, 1, batch(1)), prepare(1, 2, batch(2)));

        assertThat(isAskedFor(1, 1).sent(Message.class))
                .extracting(Message::type)
                .containsExactly(
                        MessageType.MIN_VIEW_CHANGE,
                        MessageType.MIN_NEW_VIEW,
                        MessageType.MIN_PREPARE,
                        MessageType.MIN_BEGIN,
                        MessageType.MIN_PREPARE);
    }

    @Test
    void t5APeerGets512MessagesInAnInterval() {
        start(2, 3);
        IntStream.rangeClosed(1, 8).forEach(at -> on(prepare(0, at, Batches.nullBatch())));
        IntStream.range(0, 64)
                .forEach(i -> assertThat(isAskedFor(0, 1).recipients()).hasSize(8));

        assertThat(isAskedFor(0, 1).effects()).singleElement().isInstanceOf(Effect.Report.class);
        ticks(1);
        assertThat(isAskedFor(0, 1).recipients()).hasSize(8);
    }

    @Test
    void aPeerWhoseAnswerWasCutShortIsRemindedTwice() {
        start(2, 3);
        IntStream.range(0, 600).forEach(i -> on(prepare(0, 0, Batches.nullBatch())));
        isAskedFor(0, 1);

        assertThat(ticks(5).of(Effect.Send.class))
                .hasSize(2)
                .allMatch(send -> send.to().equals(id(1)) && send.message().message() instanceof MinStatus);
    }

    @Test
    void t5APeerGetsAboutOneFrameOfBytesInAnInterval() {
        start(2, 3);
        int half = cluster.first.limits().maxBatchMessageBytes() / 2;
        IntStream.range(0, 3).forEach(i -> on(prepare(0, i + 1, batch(i + 1, Cluster.START, half))));
        Step answer = isAskedFor(0, 1);
        assertThat(answer.recipients()).hasSize(2);
        assertThat(answer.rejections()).containsExactly(QUOTA_EXCEEDED);
    }

    @Test
    void u4AReplicaHaltsOnAnOwnMessageUnknownToItsUsig() {
        start(2, 3);
        on(prepare(0, 1, batch(1)));
        assertThat(on(last(MinCommit.class)).of(Effect.Halt.class)).isEmpty();
        viewChange(2, 1);

        assertThat(on(viewChange(2, 2)).of(Effect.Halt.class)).hasSize(1);
    }
}

package dev.quorate.core.minbft;

import static dev.quorate.core.RejectionReason.CONFLICTING;
import static dev.quorate.core.RejectionReason.DUPLICATE;
import static dev.quorate.core.RejectionReason.UNACCEPTABLE_VALUES;
import static dev.quorate.core.RejectionReason.UNEXPECTED;
import static dev.quorate.core.Unsigned.OTHER;
import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.LaterLevel;
import dev.quorate.core.Protocol;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Results;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a replica votes, and what it stores. */
final class OrderingStepsTest extends Solo {
    private Batch predicted(int number) {
        return Batches.of(List.of(request(number)), Cluster.START, Bytes.EMPTY, ROOT.toBytes());
    }

    private Verified<Request> request(int number) {
        return cluster.keys.request(cluster.first, number, Bytes.EMPTY);
    }

    @Test
    void aProposalAndTheVoteAreStoredBeforeTheVoteIsSentAndItIsSentOnce() {
        start(2, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        Step step = on(prepare);

        Verified<MinCommit> vote = last(MinCommit.class);
        assertThat(step.effects())
                .containsExactly(
                        new Effect.Persist(seq(1), prepare.frame(), false),
                        new Effect.Persist(seq(2 * Cluster.WINDOW), vote.frame()),
                        new Effect.Broadcast(vote));
        assertThat(votesIn(ticks(2))).isEmpty();
        assertThat(on(prepare).rejections()).containsExactly(DUPLICATE);
        assertThat(replica.status().logEntries()).isEqualTo(1);
        assertThat(replica.status().logBytes()).isEqualTo(batch(1).encoded().length());
    }

    @Test
    void aPrimaryDoesNotVoteForItsOwnProposal() {
        start(0, 3);

        Step step = on(request(1));

        assertThat(step.sent(ReplicaMessage.class)).singleElement().isInstanceOf(MinPrepare.class);
        assertThat(step.notices(Notice.Committed.class)).isEmpty();
    }

    @Test
    void v10AProposalOfAnEarlierViewGetsNoVote() {
        start(2, 3);
        on(begun(beginning(1, 0), 0, 1));

        assertThat(votesIn(on(prepare(0, 1, batch(1))))).isEmpty();
    }

    @Test
    void c4AStablePositionGetsNoVote() {
        start(2, 3);
        on(stableAt(4));

        assertThat(votesIn(on(prepare(0, 4, batch(1)), prepare(0, 5, batch(2)))))
                .containsExactly("0:5");
    }

    @Test
    void x4VotesFarBelowTheStableCheckpointTakeNoSlot() {
        start(2, 3);
        on(stableAt(12));
        Verified<MinPrepare> old = prepare(0, 4, batch(1));

        assertThat(on(old, commit(1, old)).notices(Notice.Committed.class)).isEmpty();
    }

    @Test
    void x4RecoveryKeepsNoSlotBelowAWindowThatStoredStartsHaveMoved() {
        beginAs(2, 3);
        Batch starts =
                Batches.of(seal(new MinStarts(id(0), stableAt(12).message().certificate())));
        List<Verified<? extends Message>> records = List.of(prepare(0, 1, batch(1)), prepare(0, 2, starts));
        replica = new MinBftReplica(
                cluster.first, id(2), cluster.keys.sealer(cluster.first, 2, TestUsigs.of(2)), false, new MinBftParts());

        on(new Event.Recovered(new TreeMap<>(), records, false, false));

        assertThat(replica.status().stable()).isEqualTo(seq(12));
        assertThat(replica.status().logEntries()).isZero();
    }

    @Test
    void aReplicaThatHasLostItsStoreCountsVotesButCastsNone() {
        start(2, 3);
        begin(new Event.Recovered(new TreeMap<>(), List.of(), true, false));
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        Step step = on(prepare, commit(1, prepare));

        assertThat(step.of(Effect.Execute.class)).hasSize(1);
        assertThat(step.of(Effect.Broadcast.class)).isEmpty();
        assertThat(step.of(Effect.Halt.class)).isEmpty();
    }

    @Test
    void c4AfterARestartItDoesNotVoteAgain() {
        start(2, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));
        on(prepare);

        restart(prepare, last(MinCommit.class));

        assertThat(votesIn(ticks(1))).isEmpty();
        assertThat(on(commit(1, prepare)).notices(Notice.Committed.class)).hasSize(1);
    }

    @Test
    void c4AfterARestartAPrimaryContinuesAfterItsLastProposal() {
        start(0, 3);
        on(request(1));

        restart(last(MinPrepare.class));
        assertThat(on(request(1)).sent(MinPrepare.class))
                .extracting(MinPrepare::sequenceNumber)
                .containsExactly(seq(2));
    }

    @Test
    void c4APrimaryThatDoesNotKnowItsOwnStreamYetWaits() {
        start(0, 3);
        on(request(1));

        restart(last(MinPrepare.class), stableAt(4));

        assertThat(on(request(2)).sent(ReplicaMessage.class)).isEmpty();
    }

    @Test
    void aReplicaHaltsOnceARaiseToAnUnknownLevelIsCommitted() {
        start(2, 5);
        LaterLevel later =
                new LaterLevel(ConfigAndKeys.of(Protocol.MINBFT, 5, 1, cluster.first.limits()), cluster.first);
        Verified<Request> raise = later.request(later.signed(later.text()), 1);
        Verified<MinPrepare> prepare =
                prepare(0, 1, Batches.of(List.of(raise), Cluster.START, Bytes.EMPTY, Bytes.EMPTY));

        assertThat(on(prepare).of(Effect.Halt.class)).isEmpty();
        assertThat(on(commit(1, prepare)).of(Effect.Halt.class))
                .map(Effect.Halt::cause)
                .containsExactly(Effect.Halt.Cause.UNKNOWN_LEVEL);
    }

    @Test
    void aReplicaHaltsIfTwoBatchesAreCommittedAtOnePosition() {
        start(2, 3);
        on(prepare(0, 1, batch(1)), viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0), 0, 1));

        assertThat(on(prepare(1, 1, batch(2))).of(Effect.Halt.class)).hasSize(1);
    }

    @Test
    void onlyAPrimaryIsSuspectedForAMessageThatDoesNotCount() {
        start(2, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        Step step = on(commit(1, prepare), commit(1, prepare));

        assertThat(step.rejections()).containsExactly(CONFLICTING);
        assertThat(step.sent(ReqViewChange.class)).isEmpty();
    }

    @Test
    void aMessageThatNoReplicaExpectsIsRejected() {
        start(2, 3);

        assertThat(on(seal(new Results(id(0), seq(1), ROOT))).rejections()).containsExactly(UNEXPECTED);
    }

    /** Its own VIEW-CHANGE waits behind a gap. */
    @Test
    void aReplicaThatHasNotEnteredItsViewDoesNotVoteThere() {
        start(2, 3);
        usig.createUi(ROOT);

        Step step = on(viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0), 0, 1), prepare(1, 1, batch(1)));

        assertThat(votesIn(step)).isEmpty();
    }

    // --- predictions

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void p10ABackupVotesOnlyIfItsServiceAcceptsThePrediction(boolean accepted) {
        predicts = true;
        start(2, 3);
        assertThat(on(prepare(0, 1, predicted(1))).of(Effect.Judge.class)).hasSize(1);

        Step step = on(new Event.Judged(seq(1), predicted(1).digest(), accepted));

        assertThat(votesIn(step)).hasSize(accepted ? 1 : 0);
        assertThat(step.rejections()).isEqualTo(accepted ? List.of() : List.of(UNACCEPTABLE_VALUES));
        assertThat(on(new Event.Judged(seq(1), predicted(1).digest(), true)).effects())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRefusedPredictionThatTheOthersCommitIsCounted(boolean isJudgedFirst) {
        predicts = true;
        start(2, 3);
        Verified<MinPrepare> proposal = prepare(0, 1, predicted(1));
        Event refusal = new Event.Judged(seq(1), predicted(1).digest(), false);
        on(proposal);
        if (isJudgedFirst) {
            on(refusal);
        }
        on(commit(1, proposal));
        on(refusal);

        assertThat(replica.voting().refusals()).isEqualTo(1);
    }

    @Test
    void p10AJudgementCountsOnlyForItsBatchAndPosition() {
        predicts = true;
        start(2, 3);
        Verified<MinPrepare> first = prepare(0, 1, predicted(1));
        on(first, commit(1, prepare(0, 2, predicted(2))));

        Step step = on(
                new Event.Judged(seq(1), OTHER, true),
                new Event.Judged(seq(2), predicted(2).digest(), true),
                new Event.Judged(seq(3), predicted(1).digest(), true));

        assertThat(step.effects()).isEmpty();
    }

    // --- what peers ask for

    @Test
    void t1APeerGetsCommittedBatchesThatCannotBeExecutedYet() {
        start(2, 3);
        on(prepare(0, 2, batch(1)));

        assertThat(on(seal(new FetchCommitted(id(1), seq(1)))).sent(Committed.class))
                .containsExactly(new Committed(id(2), seq(2), digests(batch(1))));
        assertThat(on(seal(new FetchBatch(id(1), seq(2), batch(1).digest()))).sent(BatchBody.class))
                .containsExactly(new BatchBody(id(2), seq(2), batch(1)));
    }

    @Test
    void t1AStableBatchIsFetchedByItsDigest() {
        start(2, 3);
        on(stableAt(4));
        on(
                seal(new Committed(id(0), seq(1), digests(batch(1)))),
                seal(new Committed(id(1), seq(1), digests(batch(1)))));

        assertThat(on(seal(new BatchBody(id(0), seq(1), batch(1)))).of(Effect.Execute.class))
                .hasSize(1);
    }
}

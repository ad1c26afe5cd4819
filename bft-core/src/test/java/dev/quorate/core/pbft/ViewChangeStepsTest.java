package dev.quorate.core.pbft;

import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.pbft.Steps.SMALL;
import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.batchAt;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.ViewMessages.body;
import static dev.quorate.core.pbft.ViewMessages.fetch;
import static dev.quorate.core.pbft.ViewMessages.newView;
import static dev.quorate.core.pbft.ViewMessages.prepared;
import static dev.quorate.core.pbft.ViewMessages.stable;
import static dev.quorate.core.pbft.ViewMessages.statusIn;
import static dev.quorate.core.pbft.ViewMessages.viewChange;
import static dev.quorate.core.pbft.ViewMessages.wish;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.Status;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Castro and Liskov 1999, section 4.4, step by step. Replica 2 is a backup, and replica 1 the primary of view 1. */
class ViewChangeStepsTest {
    private final Steps backup = Steps.replica(2, SMALL);
    private final Steps next = Steps.replica(1, SMALL);
    private final Batch batch = batch(backup.request(0, 1, "a"));

    // --- leaving

    @Test
    void aViewChangeIsStoredBeforeItIsSent() {
        backup.on(wish(1, 1)).nothingElse();

        backup.on(wish(3, 1))
                .persists(viewChange(2, 1))
                .broadcasts(viewChange(2, 1))
                .nothingElse();
    }

    @Test
    void aViewChangeShowsWhatPreparedWithNoMoreVotesThanNeeded() {
        backup.after(prepare(1, 0, 1, batch), prepare(3, 0, 1, batch), prePrepare(0, 1, batch));
        backup.after(prePrepare(0, 2, batch), wish(1, 1));

        assertThat(backup.on(wish(3, 1)).sent(ViewChange.class))
                .containsExactly(viewChange(2, 1, prepared(0, 1, batch, 1, 2)));
    }

    @Test
    void v10AReplicaThatHasLeftVotesNoMoreInItsOldView() {
        backup.after(prePrepare(0, 1, batch), wish(1, 1), wish(3, 1));

        backup.on(prepare(3, 0, 1, batch)).rejects(RejectionReason.WRONG_VIEW).nothingElse();
        backup.on(prePrepare(0, 2, batch)).rejects(RejectionReason.WRONG_VIEW).nothingElse();
    }

    @Test
    void v10ABatchThatComesAfterTheReplicaHasLeftGetsNoVote() {
        backup.after(newView(1, batch), wish(0, 3), wish(3, 3));

        backup.on(body(3, 1, batch)).nothingElse();
    }

    @Test
    void ofEachReplicaTheFirstViewChangeForItsHighestViewStands() {
        backup.on(viewChange(3, 2)).nothingElse();

        backup.on(viewChange(3, 2)).rejects(RejectionReason.DUPLICATE).nothingElse();
        backup.on(viewChange(3, 1)).rejects(RejectionReason.WRONG_VIEW).nothingElse();
        backup.on(viewChange(3, 2, prepared(0, 1, batch, 1, 3)))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class)
                .nothingElse();
        backup.on(viewChange(3, 3)).nothingElse();
    }

    @Test
    void v7AViewChangeOrANewViewTeachesItsStableCheckpoint() {
        ViewChange ahead =
                new ViewChange(new ReplicaId(3), new View(1), stable(3, 4, ROOT).certificate(), List.of());

        next.after(ahead);
        backup.after(newView(List.of(viewChange(0, 1), viewChange(1, 1), ahead)));

        assertThat(next.status().stable()).isEqualTo(seq(4));
        assertThat(backup.status().stable()).isEqualTo(seq(4));
    }

    /** Otherwise a crash between the two records would let the replica vote for any batch below the view's checkpoint. */
    @Test
    void theCheckpointOfANewViewIsStoredBeforeIt() {
        ViewChange ahead =
                new ViewChange(new ReplicaId(3), new View(1), stable(3, 4, ROOT).certificate(), List.of());
        NewView begun = newView(List.of(viewChange(0, 1), viewChange(1, 1), ahead));
        backup.after(wish(1, 1), wish(3, 1));

        backup.on(begun).startsTimer().persists(stable(2, 4, ROOT)).persists(begun);
    }

    // --- the next primary

    @Test
    void aNewViewIsStoredOnceAndBeforeItIsSent() {
        next.on(viewChange(0, 1)).nothingElse();

        next.on(viewChange(3, 1))
                .persists(viewChange(1, 1))
                .broadcasts(viewChange(1, 1))
                .persists(newView(1))
                .broadcasts(newView(1))
                .nothingElse();
        next.on(viewChange(2, 1)).nothingElse();
    }

    @Test
    void v10OnlyViewChangesForItsViewMakeAQuorum() {
        next.after(viewChange(0, 1));

        assertThat(next.on(viewChange(3, 5)).sent(NewView.class)).isEmpty();
    }

    @Test
    void aReplicaThatHasLostItsStoreBeginsNoView() {
        next.hasForgotten().after(viewChange(0, 1), viewChange(2, 1));

        assertThat(next.on(viewChange(3, 1)).sent(NewView.class)).isEmpty();
    }

    @Test
    void v6APrimaryFetchesWhatPreparedAndIsInItsOwnQuorum() {
        Steps last = Steps.replica(3, SMALL);
        PreparedCertificate prepared = prepared(0, 1, batch, 1, 2);
        last.after(viewChange(0, 3, prepared), viewChange(2, 3));
        last.on(viewChange(1, 3, prepared)).nothingElse();
        NewView begun =
                newView(List.of(viewChange(0, 3, prepared), viewChange(1, 3, prepared), viewChange(3, 3)), batch);

        last.on(body(1, 1, batch))
                .persists(begun)
                .broadcasts(begun)
                .stopsTimer()
                .nothingElse();

        assertThat(last.status().logBytes()).isEqualTo(batch.encoded().length());
    }

    @Test
    void v6AfterAThirdOfTheTimeoutTwoHoldersOweAPreparedBatch() {
        Steps last = Steps.replica(3, SMALL);
        PreparedCertificate prepared = prepared(0, 1, batch, 1, 2);
        last.after(viewChange(0, 3, prepared), viewChange(1, 3, prepared), viewChange(2, 3, prepared));

        assertThat(last.on(TICK).sent(FetchBatch.class)).isEmpty();
        assertThat(last.on(TICK).sent(FetchBatch.class))
                .as("the first request is lost")
                .hasSize(1);
        assertThat(last.on(TICK).sent(FetchBatch.class)).hasSize(1);
    }

    @Test
    void v6APrimaryAsksAgainForABatchThatDoesNotCome() {
        next.after(viewChange(0, 1, prepared(0, 1, batch, 2, 3)), viewChange(3, 1))
                .afterTicks(2);

        assertThat(next.on(TICK).sent(FetchBatch.class)).containsExactly(fetch(1, 1, batch));
    }

    @Test
    void v6APrimaryAsksForFurtherBatchesAsSoonAsOneHasCome() {
        PreparedCertificate[] prepared = LongStream.rangeClosed(1, 9)
                .mapToObj(at -> prepared(0, at, batch(next.request(0, at, "a")), 2, 3))
                .toArray(PreparedCertificate[]::new);
        Steps primary = Steps.backup(1).after(viewChange(0, 1, prepared), viewChange(3, 1));

        assertThat(primary.on(body(0, 1, batch)).sent(FetchBatch.class))
                .extracting(FetchBatch::sequenceNumber)
                .containsExactly(seq(9));
    }

    @Test
    void v6ABatchThatDidNotComeForOneViewIsFetchedAgainForALaterOne() {
        PreparedCertificate prepared = prepared(0, 1, batch, 2, 3);
        next.after(viewChange(0, 1, prepared), viewChange(3, 1), wish(0, 2), wish(3, 2))
                .afterTicks(2);
        next.after(viewChange(0, 5, prepared), viewChange(3, 5));

        assertThat(next.on(body(0, 1, batch)).sent(NewView.class)).hasSize(1);
    }

    @Test
    void v6APrimaryFetchesNothingThatItHoldsOrThatIsStable() {
        next.after(stable(0, 4, ROOT), prePrepare(0, 6, batch), viewChange(0, 1));
        PreparedCertificate[] prepared = {
            prepared(0, 4, batch, 2, 3), prepared(0, 5, Batches.nullBatch(), 2, 3), prepared(0, 6, batch, 2, 3)
        };

        assertThat(next.on(viewChange(3, 1, prepared)).sent(NewView.class)).hasSize(1);
    }

    @Test
    void theNextPrimaryKeepsNoBatchThatItHasNotAskedFor() {
        next.after(viewChange(0, 1, prepared(0, 1, batch, 2, 3)), viewChange(3, 1));

        next.on(body(0, 1, batch(next.request(0, 2, "b"))))
                .rejects(RejectionReason.UNEXPECTED)
                .nothingElse();

        assertThat(next.status().logBytes()).isZero();
    }

    @Test
    void whatWasFetchedForAViewIsDroppedWithIt() {
        Batch other = batch(next.request(0, 2, "b"));
        next.after(viewChange(0, 1, prepared(0, 1, batch, 2, 3), prepared(0, 2, other, 2, 3)), viewChange(3, 1));
        next.on(body(0, 1, batch)).nothingElse();
        assertThat(next.status().logBytes()).isEqualTo(batch.encoded().length());

        next.after(wish(0, 2), wish(3, 2));

        assertThat(next.status().logBytes()).isZero();
        next.on(body(0, 2, other)).rejects(RejectionReason.UNEXPECTED).nothingElse();
    }

    @Test
    void aNewPrimaryProposesBehindWhatItsViewBeginsWith() {
        Verified<Request> request = next.request(1, 1, "b");
        next.after(prePrepare(0, 1, batch), viewChange(0, 1), viewChange(3, 1, prepared(0, 1, batch, 1, 3)));
        assertThat(next.on(request).sent(PrePrepare.class)).containsExactly(prePrepare(1, 2, batch(request)));
    }

    // --- entering

    @Test
    void aBackupLeavesStoresTheNewViewAndVotesAgain() {
        backup.after(prePrepare(0, 1, batch));

        backup.on(newView(1, batch))
                .persists(viewChange(2, 1))
                .broadcasts(viewChange(2, 1))
                .startsTimer()
                .persists(newView(1, batch))
                .stopsTimer()
                .persists(prePrepare(1, 1, batch))
                .broadcasts(prepare(2, 1, 1, batch))
                .nothingElse();
    }

    @Test
    void v8AViewIsEnteredOnceAndNoEarlierOneAfterIt() {
        backup.after(newView(3));

        backup.on(newView(3)).rejects(RejectionReason.DUPLICATE).nothingElse();
        backup.on(newView(1)).rejects(RejectionReason.WRONG_VIEW).nothingElse();
    }

    @Test
    void messagesThatOvertakeTheNewViewAreHandledAfterIt() {
        backup.after(wish(1, 1), wish(3, 1));
        backup.on(prePrepare(1, 1, batch)).nothingElse();

        assertThat(backup.on(newView(1)).sent(Prepare.class)).containsExactly(prepare(2, 1, 1, batch));
    }

    @Test
    void v3VotesOfAnEarlierViewDoNotCountInTheNext() {
        backup.after(prePrepare(0, 1, batch), prepare(3, 0, 1, batch), commit(3, 0, 1, batch), newView(1, batch));

        backup.on(commit(1, 1, 1, batch)).nothingElse();
        backup.on(prepare(3, 1, 1, batch))
                .persists(prepare(2, 1, 1, batch))
                .persists(prepare(3, 1, 1, batch))
                .broadcasts(commit(2, 1, 1, batch))
                .nothingElse();
    }

    @Test
    void aBackupFetchesWhatTheViewBeginsWithAndVotesOnlyWhenItHoldsIt() {
        assertThat(backup.on(newView(1, batch)).sent(FetchBatch.class)).containsExactly(fetch(2, 1, batch));
        backup.on(prepare(0, 1, 1, batch)).nothingElse();
        backup.on(prepare(3, 1, 1, batch)).nothingElse();

        assertThat(backup.on(body(3, 1, batch)).sent(ReplicaMessage.class))
                .containsExactly(prepare(2, 1, 1, batch), commit(2, 1, 1, batch));
    }

    @Test
    void afterAThirdOfTheTimeoutABackupAsksThePrimaryForAMissingBatch() {
        Steps amongSilentPeers = Steps.withProbes(2).after(newView(1, batch)).afterTicks(3);

        amongSilentPeers.on(TICK).sends(1, fetch(2, 1, batch));
    }

    @Test
    void thePrimaryIsAlsoAskedForAMissingBatchBehindOneThatIsHeld() {
        Steps amongSilentPeers = Steps.withProbes(2)
                .after(newView(1, Batches.nullBatch(), batch))
                .afterTicks(3);

        amongSilentPeers.on(TICK).sends(1, fetch(2, 2, batch));
    }

    @Test
    void theBatchMayAlsoComeWithTheProposal() {
        backup.after(newView(1, batch));

        backup.on(prePrepare(1, 1, batch))
                .persists(prePrepare(1, 1, batch))
                .broadcasts(prepare(2, 1, 1, batch))
                .nothingElse();
    }

    @Test
    void p10WhatAViewBeginsWithWaitsForItsTime() {
        Batch early = batchAt(60_000, "", backup.request(0, 1, "a"));
        backup.after(newView(1, early));
        backup.on(body(3, 1, early)).nothingElse();

        assertThat(backup.clock(60_000).on(TICK).sent(Prepare.class)).containsExactly(prepare(2, 1, 1, early));
        assertThat(backup.on(TICK).sent(Prepare.class)).isEmpty();
    }

    @Test
    void whatAViewBeginsWithFarBelowTheStableCheckpointIsNotKept() {
        backup.after(stable(0, 12, ROOT), newView(1, batch));

        assertThat(backup.status().logEntries()).isZero();
    }

    @Test
    void v6OfAnEarlierViewOnlyBatchesThatPreparedAreKept() {
        Batch other = batch(backup.request(0, 2, "a longer one"));
        backup.after(prePrepare(0, 1, batch), prepare(3, 0, 1, batch), prePrepare(0, 2, other), newView(1));

        assertThat(backup.status().logBytes()).isEqualTo(batch.encoded().length());
        backup.on(fetch(3, 1, batch)).sends(3, body(2, 1, batch)).nothingElse();
        backup.on(fetch(3, 2, other)).nothingElse();
    }

    @Test
    void aNewPrimaryGetsTheFullTimeForARequest() {
        backup.on(backup.request(0, 1, "a")).whatever().afterTicks(9).after(newView(1));

        for (int tick = 1; tick < 10; tick++) {
            assertThat(backup.on(TICK).sent(ReqViewChange.class)).isEmpty();
        }
        assertThat(backup.on(TICK).sent(ReqViewChange.class)).containsExactly(wish(2, 2));
    }

    @Test
    void aPrimaryProposesARequestAgainThatWasLostWithItsEarlierView() {
        Steps primary = Steps.replica(0, SMALL);
        assertThat(primary.on(primary.request(0, 1, "a")).sent(PrePrepare.class))
                .containsExactly(prePrepare(0, 1, batch));

        primary.after(viewChange(1, 4));

        assertThat(primary.on(viewChange(3, 4)).sent(PrePrepare.class)).containsExactly(prePrepare(4, 1, batch));
    }

    @Test
    void aNewPrimaryGetsTheFullTimeForARejoin() {
        backup.after(new Rejoin(new ReplicaId(3), 1, 0, ROOT.toBytes(), Bytes.EMPTY))
                .afterTicks(9)
                .after(newView(1));

        assertThat(backup.afterTicks(8).on(TICK).sent(ReqViewChange.class)).isEmpty();
        assertThat(backup.on(TICK).sent(ReqViewChange.class)).containsExactly(wish(2, 2));
    }

    // --- helping others

    @Test
    void v8TheNewViewGoesToPeersThatAreBelowItOrWaitForIt() {
        backup.after(newView(1));

        backup.on(statusIn(0, 0, false)).sends(0, newView(1)).nothingElse();
        backup.on(statusIn(1, 1, true)).sends(1, newView(1)).nothingElse();
        backup.on(statusIn(3, 1, false)).nothingElse();
        backup.afterTicks(1).on(statusIn(3, 2, true)).nothingElse();
    }

    @Test
    void v8TheViewChangeIsRepeatedOnlyToAPrimaryWithAQuorumAndTheOthersGetTheStatus() {
        backup.after(wish(1, 1), wish(3, 1));

        backup.on(statusIn(0, 0, false)).nothingElse();
        assertThat(backup.on(Steps.TICK).sent(Status.class)).containsExactly(statusIn(2, 1, true));
        backup.on(statusIn(1, 1, true)).nothingElse();
        assertThat(backup.on(statusIn(3, 1, true)).sent(ViewChange.class)).isEmpty();
        backup.afterTicks(1).on(statusIn(1, 1, true)).sends(1, viewChange(2, 1)).nothingElse();
        assertThat(backup.afterTicks(1).on(statusIn(1, 5, true)).sent(ViewChange.class))
                .isEmpty();
    }

    // --- the store

    @Test
    void c4APrimaryThatRestartsAfterAMarkerProposesAtNoVoidPosition() {
        Steps primary =
                Steps.replica(0, SMALL).recovers(prePrepare(0, 1, Batch.MARKER)).whatever();

        assertThat(primary.on(primary.request(0, 1, "a")).sent(PrePrepare.class))
                .containsExactly(prePrepare(0, 5, batch));
    }

    @Test
    void c5TheViewIsStoredAgainBeforeOlderRecordsAreDiscarded() {
        Stable proof = stable(2, 4, ROOT);
        backup.after(wish(1, 1), wish(3, 1));
        backup.on(stable(0, 4, ROOT))
                .reports(Notice.FellBehind.class)
                .persists(proof)
                .persists(viewChange(2, 1));

        backup.whatever().after(newView(1));
        backup.on(stable(0, 8, ROOT))
                .reports(Notice.FellBehind.class)
                .persists(stable(2, 8, ROOT))
                .persists(newView(1));
    }
}

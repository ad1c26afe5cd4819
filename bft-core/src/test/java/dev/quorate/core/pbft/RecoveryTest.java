package dev.quorate.core.pbft;

import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.pbft.Steps.SMALL;
import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.checkpoint;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.primary;
import static dev.quorate.core.pbft.Steps.status;
import static dev.quorate.core.pbft.ViewMessages.body;
import static dev.quorate.core.pbft.ViewMessages.fetch;
import static dev.quorate.core.pbft.ViewMessages.newView;
import static dev.quorate.core.pbft.ViewMessages.prepared;
import static dev.quorate.core.pbft.ViewMessages.stable;
import static dev.quorate.core.pbft.ViewMessages.statusIn;
import static dev.quorate.core.pbft.ViewMessages.viewChange;
import static dev.quorate.core.pbft.ViewMessages.wish;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What replica 2 knows after a restart with these records. */
class RecoveryTest {
    private final Steps backup = Steps.replica(2, SMALL);
    private final Batch batch = batch(backup.request(0, 1, "a"));
    private final Batch other = batch(backup.request(0, 1, "b"));

    private List<ViewChange> leavesFor(long view) {
        return backup.after(wish(1, view)).on(wish(3, view)).sent(ViewChange.class);
    }

    @Test
    void c5TheHighestViewChangeCountsInWhateverOrderTheRecordsAre() {
        backup.recovers(viewChange(2, 1), viewChange(2, 5), viewChange(2, 3), newView(3));

        assertThat(backup.status().view()).isEqualTo(new View(5));
        backup.on(prePrepare(5, 1, batch)).nothingElse();
        backup.after(statusIn(3, 5, true));
        backup.on(statusIn(1, 5, true)).startsTimer().sends(1, viewChange(2, 5)).nothingElse();
    }

    @Test
    void c5TheHighestNewViewCountsInWhateverOrderTheRecordsAre() {
        backup.recovers(newView(1), viewChange(2, 5), newView(5), newView(3));

        backup.on(prePrepare(5, 1, batch)).persists(prePrepare(5, 1, batch)).broadcasts(prepare(2, 5, 1, batch));
        backup.on(status(0, 0, 0)).sends(0, newView(5)).nothingElse();
    }

    @Test
    void v3TheCertificateOfTheHighestViewIsShown() {
        backup.recovers(
                prePrepare(1, 1, other),
                prepare(0, 1, 1, other),
                prepare(2, 1, 1, other),
                prepare(3, 1, 1, other),
                prePrepare(0, 1, batch),
                prepare(1, 0, 1, batch),
                prepare(2, 0, 1, batch),
                viewChange(2, 3));

        assertThat(leavesFor(4)).containsExactly(viewChange(2, 4, prepared(1, 1, other, 0, 2)));
        backup.on(fetch(3, 1, other)).sends(3, body(2, 1, other)).nothingElse();
    }

    @Test
    void d2PreparesWithoutTheirProposalOrTooFewAreNoCertificate() {
        backup.recovers(
                prepare(1, 0, 1, batch), prepare(2, 0, 1, batch), prePrepare(0, 2, batch), prepare(2, 0, 2, batch));

        assertThat(leavesFor(1)).containsExactly(viewChange(2, 1));
    }

    @Test
    void aVoteStandsWhateverTheClockShowsNowAndIsNotStoredTwice() {
        backup.clock(60_000).recovers(prePrepare(0, 1, batch)).nothingElse();

        backup.on(prepare(3, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .persists(prepare(3, 0, 1, batch))
                .broadcasts(commit(2, 0, 1, batch))
                .nothingElse();
    }

    /** Among three replicas, a backup's own PREPARE is a certificate. The disk failed between the proposal and that vote. */
    @Test
    void aReplicaThatStoredHalfOfAStepStoresTheRest() {
        Steps.oneOfThree(2)
                .recovers(prePrepare(0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .nothingElse();
    }

    @Test
    void aReplicaThatHadPreparedCountsItsOwnCommit() {
        backup.recovers(prePrepare(0, 1, batch), prepare(1, 0, 1, batch), prepare(3, 0, 1, batch))
                .nothingElse();

        backup.after(commit(0, 0, 1, batch))
                .on(commit(1, 0, 1, batch))
                .executes(1, "a")
                .nothingElse();
    }

    @Test
    void c4WhatTheNewViewProposedStillExcludesAnotherBatch() {
        backup.recovers(newView(1, batch));

        backup.on(prePrepare(1, 1, other)).rejects(RejectionReason.CONFLICTING).whatever();
    }

    @Test
    void recordsFarBelowTheStableCheckpointAreIgnored() {
        backup.recovers(stable(2, 12, ROOT), prePrepare(0, 1, batch), prepare(1, 0, 1, batch), prepare(2, 0, 1, batch));

        assertThat(backup.status().logEntries()).isZero();
    }

    @Test
    void c4APrimaryGoesOnBehindItsLastProposal() {
        Steps primary = primary().recovers(prePrepare(0, 1, batch));
        Verified<Request> request = primary.request(1, 1, "c");

        assertThat(primary.on(request).sent(PrePrepare.class)).containsExactly(prePrepare(0, 2, batch(request)));
    }

    @Test
    void c4ItsVotesForCheckpointsAreKnownAgain() {
        backup.recovers(checkpoint(2, 4, ROOT));

        backup.on(status(3, 0, 0)).sends(3, checkpoint(2, 4, ROOT)).nothingElse();
    }

    @Test
    void aReplicaThatHasLostRecordsUsesNoneOfTheRestButItsStableCheckpoint() {
        ConfigAndKeys keys = ConfigAndKeys.pbft(4);
        List<Verified<? extends Message>> rest = List.of(
                keys.replicaSealer(2).seal(viewChange(2, 1)),
                keys.replicaSealer(2).seal(stable(2, 4, ROOT)));

        backup.on(new Event.Recovered(new TreeMap<>(), rest, true, false));

        assertThat(backup.status().view()).isEqualTo(View.ZERO);
        assertThat(backup.status().stable()).isEqualTo(Steps.seq(4));
        assertThat(backup.status().rejoining()).isPresent();
    }

    @Test
    void aBatchThatTheNewViewProposedAndThatWasNotStoredIsFetched() {
        assertThat(backup.recovers(newView(1, batch)).on(TICK).sent(FetchBatch.class))
                .containsExactly(fetch(2, 1, batch));
    }
}

package dev.quorate.core.pbft;

import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.checkpoint;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.primary;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.Steps.status;
import static dev.quorate.core.pbft.ViewMessages.stable;
import static dev.quorate.core.pbft.ViewMessages.wish;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** What is lost on the way is sent again: each replica says where it is, and gets what comes next. */
class StatusTest {

    @Test
    void aReplicaThatLacksNothingIsQuietUntilTheIdleIntervalIsOver() {
        Steps backup = backup(1);
        backup.on(new Event.Started(Bytes.EMPTY)).startsTimer().nothingElse();
        for (int i = 1; i < 10; i++) {
            backup.on(TICK).startsTimer().nothingElse();
        }
        backup.on(TICK).broadcasts(status(1, 0, 0)).startsTimer().nothingElse();
    }

    @Test
    void aReplicaThatLacksSomethingSaysWhereItIs() {
        Steps backup = backup(1);
        backup.on(commit(2, 0, 1, batch(backup.request(0, 1, "a")))).nothingElse();
        backup.on(TICK)
                .broadcasts(status(1, 0, 0))
                .sends(3, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .sends(0, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .sends(2, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .startsTimer()
                .nothingElse();
    }

    @Test
    void aReplicaThatHearsOfAnotherFurtherOnAsksFromThenOn() {
        Steps backup = backup(1);
        backup.on(status(2, 0, 7)).nothingElse();
        backup.on(TICK)
                .broadcasts(status(1, 0, 0))
                .sends(3, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .sends(0, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .sends(2, new FetchCommitted(new ReplicaId(1), SequenceNumber.ZERO))
                .startsTimer()
                .nothingElse();
    }

    @Test
    @DisplayName("T3 a lie about how far others are is not believed beyond the window")
    void t3AnAbsurdStatusIsNotBelieved() {
        Steps backup = backup(1);
        backup.on(status(2, Long.MAX_VALUE, Long.MAX_VALUE))
                .sends(2, status(1, 0, 0))
                .nothingElse();
        backup.on(TICK).startsTimer().nothingElse();
    }

    /** The peer may have executed it in an earlier view, and then needs these PREPAREs for its COMMIT in this one. */
    @Test
    void aPeerThatIsAheadGetsThePreparesOfWhatIsNotCommittedHere() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 1, batch)).whatever();
        backup.on(prepare(2, 0, 1, batch)).whatever();
        backup.on(prepare(3, 0, 1, batch)).whatever();
        backup.on(TICK).whatever();
        backup.on(status(2, 0, 1))
                .sends(2, prePrepare(0, 1, batch))
                .sends(2, prepare(1, 0, 1, batch))
                .sends(2, prepare(3, 0, 1, batch))
                .nothingElse();
    }

    @Test
    void aProposalThatBackupsRefuseAsTooLateIsNotRepeated() {
        Steps backup = backup(1);
        backup.on(new Event.ClockRead(2L * Limit.MAX_CLOCK_SKEW.defaultValue())).whatever();
        backup.on(prePrepare(0, 1, batch(backup.request(0, 1, "a")))).whatever();
        backup.on(TICK).whatever();
        backup.on(status(3, 0, 0)).nothingElse();
    }

    @Test
    void thePrimaryAnswersWithItsProposalAndVotes() {
        Steps primary = primary();
        Batch batch = batch(primary.request(0, 1, "a"));
        primary.on(primary.request(0, 1, "a")).whatever();
        primary.on(prepare(1, 0, 1, batch)).whatever();
        primary.on(prepare(2, 0, 1, batch)).whatever();
        primary.on(TICK).whatever();
        primary.on(status(3, 0, 0))
                .sends(3, prePrepare(0, 1, batch))
                .sends(3, commit(0, 0, 1, batch))
                .nothingElse();
    }

    @Test
    @DisplayName("P7 a backup that the primary leaves out gets the proposal from other backups")
    void p7ABackupPassesTheProposalOn() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 1, batch)).whatever();
        backup.on(TICK).whatever();
        backup.on(status(3, 0, 0))
                .sends(3, prePrepare(0, 1, batch))
                .sends(3, prepare(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    @DisplayName("T5 one answer to each peer in an interval, however often it asks")
    void t5AnswersAreRationed() {
        Steps backup = backup(1);
        backup.on(prePrepare(0, 1, batch(backup.request(0, 1, "a")))).whatever();
        backup.on(TICK).whatever();
        backup.on(status(3, 0, 0)).whatever();
        backup.on(status(3, 0, 0)).rejects(RejectionReason.QUOTA_EXCEEDED).nothingElse();
        backup.on(TICK).whatever();
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(status(3, 0, 0))
                .sends(3, prePrepare(0, 1, batch))
                .sends(3, prepare(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    void whatHasJustBeenProposedIsNotSentAgain() {
        Steps primary = primary();
        primary.on(TICK).whatever();
        primary.on(primary.request(0, 1, "a")).whatever();
        primary.on(status(3, 0, 0)).nothingElse();
    }

    @Test
    void aNewChannelIsGreetedWithAStatus() {
        backup(1)
                .on(new Event.PeerConnected(new ReplicaId(3)))
                .sends(3, status(1, 0, 0))
                .nothingElse();
    }

    @Test
    @DisplayName("N7 a request that reaches a backup only is passed on to the primary, again if nothing comes of it")
    void n7ABackupPassesRequestsOn() {
        Steps backup = backup(2);
        Verified<Request> request = backup.request(0, 1, "a");
        backup.on(request).sends(0, request.message()).nothingElse();
        backup.on(request).nothingElse();
        backup.on(TICK)
                .sends(0, request.message())
                .broadcasts(status(2, 0, 0))
                .sends(0, new FetchCommitted(new ReplicaId(2), SequenceNumber.ZERO))
                .sends(1, new FetchCommitted(new ReplicaId(2), SequenceNumber.ZERO))
                .sends(3, new FetchCommitted(new ReplicaId(2), SequenceNumber.ZERO))
                .startsTimer()
                .nothingElse();
    }

    @Test
    @DisplayName("F4 what does not help is repeated less and less often, until something changes")
    void whatDoesNotHelpIsRepeatedLessAndLessOften() {
        Steps backup = backup(2);
        Verified<Request> request = backup.request(0, 1, "a");
        backup.on(request).sends(0, request.message()).nothingElse();
        assertThat(broadcasts(backup, 9)).containsExactly("1 STATUS", "2 STATUS", "4 STATUS", "8 STATUS");

        backup.on(prePrepare(0, 1, batch(request))).whatever();
        assertThat(broadcasts(backup, 4)).contains("1 STATUS", "2 STATUS", "4 STATUS");
    }

    @Test
    void theSameRequestIsPassedOnLessAndLessOften() {
        Steps backup = backup(2);
        Verified<Request> request = backup.request(0, 1, "a");
        backup.on(request).whatever();
        List<Integer> passedOn = new ArrayList<>();
        for (int tick = 1; tick <= 31; tick++) {
            if (backup.on(TICK).effects().contains(new Effect.Send(new ReplicaId(0), request))) {
                passedOn.add(tick);
            }
        }
        assertThat(passedOn).containsExactly(1, 2, 4, 8, 16, 26);
    }

    @Test
    void aReplicaBlamesNobodyWhileItWaitsForItsOwnService() {
        Steps backup = backup(2);
        Verified<Request> first = backup.request(0, 1, "a");
        Verified<Request> second = backup.request(0, 2, "b");
        Batch batch = batch(first);
        backup.on(first).whatever();
        backup.on(prePrepare(0, 1, batch)).whatever();
        for (int from : new int[] {1, 3}) {
            backup.on(prepare(from, 0, 1, batch)).whatever();
            backup.on(commit(from, 0, 1, batch)).whatever();
        }
        // The service has the first batch, and takes its time.
        backup.on(second).whatever();
        assertThat(broadcasts(backup, 40)).containsExactly("10 STATUS", "20 STATUS", "30 STATUS", "40 STATUS");

        backup.executed(1, "").whatever();
        assertThat(broadcasts(backup, 2))
                .as("its service is no excuse for a request that has waited for a tenure")
                .containsExactly("1 REQ_VIEW_CHANGE", "2 REQ_VIEW_CHANGE", "2 STATUS");
    }

    @Test
    void aStatusSaysWhetherItsReplicaWaitsForAView() {
        Steps backup = backup(2).after(wish(1, 1), wish(3, 1));

        assertThat(backup.on(TICK).sent(Status.class))
                .containsExactly(new Status(new ReplicaId(2), new View(1), true, seq(0), seq(0)));
    }

    @Test
    void v8TheStatusesOfTwoPeersShowTheWayToTheirView() {
        Steps backup = backup(2);

        for (int peer : new int[] {1, 3}) {
            backup.after(new Status(new ReplicaId(peer), new View(5), false, seq(0), seq(0)));
        }

        assertThat(backup.status().view()).isEqualTo(new View(5));
    }

    @Test
    void v10VotesAreSentAgainOnlyWithinTheirView() {
        Steps backup = backup(2);
        backup.after(prePrepare(0, 1, batch())).afterTicks(1);
        Status inTheNext = new Status(new ReplicaId(3), new View(1), true, seq(0), seq(0));
        backup.on(inTheNext).nothingElse();

        backup.after(wish(1, 1)).afterTicks(1);

        assertThat(backup.on(inTheNext).sent(Prepare.class)).isEmpty();
    }

    @Test
    void p7OnlyThePrimaryAndTheNextTwoReplicasSendTheProposal() {
        Steps backup = backup(2).after(prePrepare(0, 1, batch())).afterTicks(1);
        Steps primary = primary();
        primary.on(primary.request(0, 1, "a")).whatever().afterTicks(1);

        backup.on(status(3, 0, 0)).sends(3, prepare(2, 0, 1, batch())).nothingElse();
        assertThat(primary.on(status(1, 0, 0)).sent(PrePrepare.class)).hasSize(1);
    }

    @Test
    void ofWhatIsCommittedOnlyTheNextProposalIsSentAgainButAllVotes() {
        Steps backup = backup(1);
        for (int at = 1; at <= 2; at++) {
            backup.after(
                    prePrepare(0, at, batch()),
                    prepare(2, 0, at, batch()),
                    commit(0, 0, at, batch()),
                    commit(2, 0, at, batch()));
        }
        backup.after(prePrepare(0, 3, batch())).afterTicks(1);

        assertThat(backup.on(status(3, 0, 0)).sent(ReplicaMessage.class))
                .containsExactly(
                        prePrepare(0, 1, batch()),
                        prepare(1, 0, 1, batch()),
                        commit(1, 0, 1, batch()),
                        prepare(1, 0, 2, batch()),
                        commit(1, 0, 2, batch()),
                        prePrepare(0, 3, batch()),
                        prepare(1, 0, 3, batch()));
    }

    @Test
    void t5AnAnswerHas64OpenPositionsAndCommittedOnesUpTo64Ahead() {
        Steps backup = backup(1);
        backup.commits(64, batch()).whatever().commits(65, batch()).whatever();
        LongStream.rangeClosed(66, 130).forEach(at -> backup.after(prePrepare(0, at, batch())));

        assertThat(backup.afterTicks(1).on(status(2, 0, 0)).sent(Prepare.class))
                .extracting(vote -> vote.sequenceNumber().value())
                .hasSize(65)
                .startsWith(64L, 66L)
                .endsWith(129L);
    }

    @Test
    void aProposalIsNotSentAgainToAPeerThatHasSentItsCommit() {
        Steps backup = backup(1);
        backup.after(prePrepare(0, 1, batch()), prepare(3, 0, 1, batch()), commit(3, 0, 1, batch()))
                .afterTicks(1);

        assertThat(backup.on(status(3, 0, 0)).sent(PrePrepare.class)).isEmpty();
    }

    @Test
    void t5ProposalsAreSentAgainOnlyWithinThePeersBudget() {
        Limits limits = Limits.defaults()
                .with(Limit.MAX_BATCH_BYTES, 1)
                .with(Limit.MAX_BATCH_REQUESTS, 1)
                .with(Limit.MAX_OPERATION_BYTES, 40_000)
                .with(Limit.MAX_RESULT_BYTES, 1);
        Steps backup = Steps.replica(1, limits);
        Batch large = batch(backup.request(0, 1, "a".repeat(40_000)));
        LongStream.rangeClosed(1, 11).forEach(at -> backup.after(prePrepare(0, at, large)));

        backup.afterTicks(1);
        Step answer = backup.on(status(3, 0, 0)).step();
        assertThat(answer.sent(PrePrepare.class)).hasSize(10);
        assertThat(answer.sent(Prepare.class))
                .as("the answer ends at the proposal that does not fit")
                .hasSize(10);
    }

    @Test
    void t1APeerIsToldWhatIsCommittedThoughItCannotBeExecutedYet() {
        Steps backup = backup(1);
        backup.commits(2, batch()).nothingElse().after(prePrepare(0, 3, batch()), prepare(2, 0, 4, batch()));

        backup.on(new FetchCommitted(new ReplicaId(3), seq(1)))
                .sends(3, new Committed(new ReplicaId(1), seq(2), List.of(batch().digest())))
                .nothingElse();
        assertThat(backup.status().ordered()).isEqualTo(seq(3));
        assertThat(backup.status().logEntries()).isEqualTo(3);
    }

    @Test
    void aMessageThatNoReplicaExpectsIsRejected() {
        backup(1)
                .on(new Results(new ReplicaId(2), seq(1), batch().digest()))
                .rejects(RejectionReason.UNEXPECTED)
                .nothingElse();
    }

    @Test
    void g4APeerBelowTheStableCheckpointGetsItsProofAndTheLaterVotes() {
        Steps backup = Steps.replica(2, Steps.SMALL).after(stable(0, 4, ROOT), checkpoint(2, 8, ROOT));

        backup.on(status(3, 0, 0))
                .sends(3, stable(2, 4, ROOT))
                .sends(3, checkpoint(2, 8, ROOT))
                .nothingElse();
        backup.on(status(1, 4, 0)).sends(1, checkpoint(2, 8, ROOT)).nothingElse();
        assertThat(backup.afterTicks(1).on(status(3, 0, 0)).step().recipients()).containsExactly(3, 3);
    }

    @Test
    void aReplicaBelowTheStableCheckpointSaysWhereItIs() {
        Steps backup = Steps.replica(2, Steps.SMALL).after(stable(0, 4, ROOT));

        assertThat(backup.on(TICK).sent(Status.class)).containsExactly(status(2, 4, 0));
    }

    /** What a replica broadcasts at the next ticks. */
    private static List<String> broadcasts(Steps replica, int ticks) {
        List<String> broadcasts = new ArrayList<>();
        for (int tick = 1; tick <= ticks; tick++) {
            for (Effect effect : replica.on(TICK).effects()) {
                if (effect instanceof Effect.Broadcast broadcast) {
                    broadcasts.add(tick + " " + broadcast.message().message().type());
                }
            }
        }
        return broadcasts;
    }
}

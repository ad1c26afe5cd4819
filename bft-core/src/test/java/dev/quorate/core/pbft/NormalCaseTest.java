package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.primary;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Footprint;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/** Castro and Liskov 1999, section 4.2, step by step. Four replicas, so f = 1 and a quorum has three. */
class NormalCaseTest {
    @Test
    void thePrimaryProposesARequestAtOnce() {
        Steps primary = primary();
        Verified<Request> request = primary.request(0, 1, "a");
        primary.on(request)
                .persists(prePrepare(0, 1, batch(request)))
                .broadcasts(prePrepare(0, 1, batch(request)))
                .nothingElse();
    }

    @Test
    void aBackupAcceptsAProposalAndPrepares() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 1, batch))
                .persists(prePrepare(0, 1, batch))
                .broadcasts(prepare(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    void aBackupThatHasPreparedCommits() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 1, batch)).whatever();
        // The proposal and two PREPAREs of backups, its own among them: q-1 of them make it prepared.
        backup.on(prepare(2, 0, 1, batch))
                .persists(prepare(1, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .broadcasts(commit(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    void aReplicaExecutesWhatAQuorumCommitted() {
        Steps backup = prepared(backup(1), "a");
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(commit(0, 0, 1, batch)).nothingElse();
        backup.on(commit(2, 0, 1, batch)).executes(1, "a").nothingElse();
        backup.executed(1, "result")
                .persistsResults(1)
                .replies(backup.request(0, 1, "a").message().id(), Result.ok(bytes("result")))
                .nothingElse();
    }

    @Test
    void thePrimaryPreparesWithTwoBackupsAndExecutes() {
        Steps primary = primary();
        Verified<Request> request = primary.request(0, 1, "a");
        Batch batch = batch(request);
        primary.on(request).whatever();
        primary.on(prepare(1, 0, 1, batch)).nothingElse();
        primary.on(prepare(2, 0, 1, batch))
                .persists(prepare(1, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .broadcasts(commit(0, 0, 1, batch))
                .nothingElse();
        primary.on(commit(1, 0, 1, batch)).nothingElse();
        primary.on(commit(2, 0, 1, batch)).executes(1, "a").nothingElse();
    }

    @Test
    void whatArrivesInOneRoundIsProposedTogether() {
        Steps primary = primary().gathering();
        Verified<Request> b = primary.request(1, 1, "b");
        Verified<Request> c = primary.request(2, 1, "c");
        primary.on(b).nothingElse();
        primary.on(c).nothingElse();
        primary.drained()
                .persists(prePrepare(0, 1, batch(b, c)))
                .broadcasts(prePrepare(0, 1, batch(b, c)))
                .nothingElse();
    }

    @Test
    @DisplayName("N8 votes may come before what they are for")
    void n8VotesMayComeBeforeTheProposal() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(commit(2, 0, 1, batch)).nothingElse();
        backup.on(commit(0, 0, 1, batch)).nothingElse();
        backup.on(prepare(2, 0, 1, batch)).nothingElse();
        backup.on(prepare(3, 0, 1, batch)).nothingElse();
        backup.on(prePrepare(0, 1, batch))
                .persists(prePrepare(0, 1, batch))
                .broadcasts(prepare(1, 0, 1, batch))
                .persists(prepare(1, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .persists(prepare(3, 0, 1, batch))
                .broadcasts(commit(1, 0, 1, batch))
                .executes(1, "a")
                .nothingElse();
    }

    @Test
    void batchesExecuteInTheOrderOfTheirSequenceNumbers() {
        Steps backup = backup(1);
        Batch first = batch(backup.request(0, 1, "a"));
        Batch second = batch(backup.request(1, 1, "b"));
        order(backup, 2, second);
        assertThat(backup.status().executed().value()).isZero();
        order(backup, 1, first).executes(1, "a").executes(2, "b").nothingElse();
    }

    @Test
    @DisplayName("P4 a request that is proposed again executes once")
    void p4ARequestThatIsProposedAgainExecutesOnce() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        order(backup, 1, batch).executes(1, "a");
        backup.executed(1, "result").whatever();
        order(backup, 2, batch).executes(2).nothingElse();
    }

    @Test
    void aSessionsRequestsExecuteInTheirOrderWhateverThePrimaryProposes() {
        Steps backup = backup(1);
        Verified<Request> one = backup.request(0, 1, "one");
        Verified<Request> two = backup.request(0, 2, "two");
        order(backup, 1, batch(two, one, two)).executes(1, "one", "two").nothingElse();
    }

    @Test
    @DisplayName("P1 of two proposals for one position the first stands, and the primary is suspected")
    void p1OfTwoProposalsForOnePositionTheFirstStands() {
        Steps backup = backup(1);
        PrePrepare first = prePrepare(0, 1, batch(backup.request(0, 1, "a")));
        backup.on(first).whatever();
        backup.on(prePrepare(0, 1, batch(backup.request(1, 1, "b"))))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class)
                .sends(0, first)
                .broadcasts(new ReqViewChange(new ReplicaId(1), new View(1)))
                .nothingElse();
    }

    @Test
    @DisplayName("B1 a vote for another digest is discarded, and a later good vote counts")
    void b1AVoteForAnotherDigestIsDiscarded() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        Batch other = batch(backup.request(0, 1, "b"));
        backup.on(prePrepare(0, 1, batch)).whatever();
        backup.on(prepare(2, 0, 1, other)).rejects(RejectionReason.WRONG_DIGEST).nothingElse();
        backup.on(prepare(2, 0, 1, batch))
                .persists(prepare(1, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .broadcasts(commit(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    @DisplayName("B2 of two votes of one replica the first counts, and the second is evidence")
    void b2OfTwoVotesTheFirstCounts() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        Batch other = batch(backup.request(0, 1, "b"));
        backup.on(prepare(2, 0, 1, batch)).nothingElse();
        backup.on(prepare(2, 0, 1, other))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class)
                .sends(2, prepare(2, 0, 1, batch))
                .nothingElse();
        backup.on(prePrepare(0, 1, batch))
                .persists(prePrepare(0, 1, batch))
                .broadcasts(prepare(1, 0, 1, batch))
                .persists(prepare(1, 0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .broadcasts(commit(1, 0, 1, batch))
                .nothingElse();
    }

    @Test
    @DisplayName("B3 one sender repeated makes no quorum")
    void b3OneSenderRepeatedMakesNoQuorum() {
        Steps backup = prepared(backup(1), "a");
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(commit(2, 0, 1, batch)).nothingElse();
        backup.on(commit(2, 0, 1, batch)).rejects(RejectionReason.DUPLICATE).nothingElse();
        backup.on(commit(2, 0, 1, batch)).rejects(RejectionReason.DUPLICATE).nothingElse();
        assertThat(backup.status().executed().value()).isZero();
    }

    @Test
    void messagesOfAViewToComeAreHeld() {
        Steps backup = backup(2);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(1, 1, batch)).nothingElse();
        backup.on(prepare(3, 1, 1, batch)).nothingElse();
        backup.on(commit(3, 7, 1, batch)).nothingElse();
        assertThat(backup.status().logEntries()).isZero();
    }

    @Test
    void positionsOutsideTheWindowAreRejected() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 257, batch))
                .rejects(RejectionReason.OUT_OF_WINDOW)
                .nothingElse();
        backup.on(commit(2, 0, 0, batch)).rejects(RejectionReason.OUT_OF_WINDOW).nothingElse();
        backup.on(prepare(2, 0, Long.MAX_VALUE, batch))
                .rejects(RejectionReason.OUT_OF_WINDOW)
                .nothingElse();
        assertThat(backup.status().logEntries()).isZero();
        backup.on(prepare(2, 0, 256, batch)).nothingElse();
    }

    @Test
    void aRepeatedProposalIsADuplicate() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));

        backup.after(prePrepare(0, 1, batch))
                .on(prePrepare(0, 1, batch))
                .rejects(RejectionReason.DUPLICATE)
                .nothingElse();
    }

    @Test
    void b2TwoCommitsOfOneReplicaAreEvidenceButAreNotShownToIt() {
        Steps backup = backup(1);
        backup.after(commit(2, 0, 1, batch(backup.request(0, 1, "a"))));

        backup.on(commit(2, 0, 1, batch()))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class)
                .nothingElse();
    }

    @Test
    void b2ASecondVoteIsEvidenceAlsoAfterTheProposal() {
        Steps backup = prepared(backup(1), "a");

        backup.on(prepare(2, 0, 1, batch()))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class);
    }

    @Test
    void f34AReplicaThatIsShownAnotherVoteOfItsOwnHalts() {
        Steps backup = prepared(backup(1), "a");

        backup.on(prepare(1, 0, 1, batch()))
                .rejects(RejectionReason.CONFLICTING)
                .reports(Notice.Equivocation.class)
                .halts()
                .nothingElse();
    }

    @Test
    void aReplicaHaltsIfTwoBatchesAreCommittedAtOnePosition() {
        Steps backup = backup(1);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.after(committed(2, 2, batch()), committed(3, 2, batch()));

        backup.commits(2, batch).halts().nothingElse();
    }

    @Test
    void aBatchThatOthersHaveCommittedGetsAVoteWhateverItsTime() {
        Steps backup = backup(1).clock(60_000);
        Batch old = batch(backup.request(0, 1, "a"));
        backup.after(committed(2, 1, old), committed(3, 1, old));

        backup.on(prePrepare(0, 1, old))
                .persists(prePrepare(0, 1, old))
                .broadcasts(prepare(1, 0, 1, old))
                .executes(1, "a")
                .nothingElse();
    }

    private static Committed committed(int from, long at, Batch batch) {
        return new Committed(new ReplicaId(from), seq(at), List.of(batch.digest()));
    }

    @Test
    void aBackupThatDidNotVoteCommitsWhatTheOthersPreparedAndStoresItFirst() {
        Steps backup = backup(1).clock(60_000);
        Batch old = batch(backup.request(0, 1, "a"));
        backup.after(prepare(2, 0, 1, old), prepare(3, 0, 1, old));

        backup.on(prePrepare(0, 1, old))
                .rejects(RejectionReason.UNACCEPTABLE_VALUES)
                .persists(prePrepare(0, 1, old))
                .persists(prepare(2, 0, 1, old))
                .persists(prepare(3, 0, 1, old))
                .broadcasts(commit(1, 0, 1, old))
                .nothingElse();
    }

    @Test
    void p2AForgedRequestGetsNoVoteButExecutesIfAQuorumCommitsIt() {
        Steps backup = backup(1);
        Batch good = batch(backup.request(0, 1, "a"));
        Batch forged =
                new Batch(Optional.empty(), good.requests(), good.values(), good.encoded(), good.digest(), false);
        backup.after(commit(0, 0, 1, good), commit(2, 0, 1, good), commit(3, 0, 1, good));

        backup.on(prePrepare(0, 1, forged))
                .rejects(RejectionReason.FORGED_REQUEST)
                .broadcasts(ViewMessages.wish(1, 1))
                .executes(1, "a")
                .nothingElse();
    }

    @Test
    void aReplicaThatHasLostItsStoreExecutesButNeverVotes() {
        Steps learner = backup(1).hasForgotten();
        Batch batch = batch(learner.request(0, 1, "a"));

        learner.on(prePrepare(0, 1, batch)).nothingElse();
        learner.on(prepare(2, 0, 1, batch)).on(prepare(3, 0, 1, batch)).nothingElse();
        learner.on(commit(0, 0, 1, batch)).on(commit(2, 0, 1, batch)).nothingElse();
        learner.on(commit(3, 0, 1, batch)).executes(1, "a").nothingElse();
    }

    /** After a restart the replica would no longer know how it voted there. */
    @Test
    void c4AStablePositionGetsNoVote() {
        Steps backup = Steps.replica(2, Steps.SMALL).after(ViewMessages.stable(0, 4, Unsigned.ROOT));
        Batch batch = batch(backup.request(0, 1, "a"));

        backup.on(prePrepare(0, 4, batch)).nothingElse();
        backup.on(prepare(1, 0, 4, batch)).on(prepare(3, 0, 4, batch)).nothingElse();
    }

    private static Limits fewLargeBatches() {
        return Limits.defaults()
                .with(Limit.MAX_OPERATION_BYTES, 30_000)
                .with(Limit.MAX_BATCH_BYTES, 1)
                .with(Limit.MAX_BATCH_REQUESTS, 1)
                .with(Limit.WINDOW_BYTES, 1 << 20);
    }

    @Test
    void p9APrimaryThatProposesMoreBytesThanFitIsSuspected() {
        Limits limits = fewLargeBatches();
        Steps backup = Steps.replica(1, limits);
        Batch large = batch(backup.request(0, 1, "a".repeat(30_000)));
        long fit = (limits.sectionBytes() + Footprint.of(limits.maxProposalBytes()))
                / large.encoded().length();
        for (long at = 1; at <= fit; at++) {
            assertThat(backup.on(prePrepare(0, at, large)).sent(Prepare.class)).hasSize(1);
        }

        backup.on(prePrepare(0, fit + 1, large))
                .rejects(RejectionReason.QUOTA_EXCEEDED)
                .broadcasts(ViewMessages.wish(1, 1))
                .nothingElse();
    }

    @Test
    void p9AMarkerNeedsNoRoom() {
        Limits limits = fewLargeBatches();
        Steps backup = Steps.withFastReads(1, limits);
        int around = batch(backup.request(0, 1, "a".repeat(30_000))).encoded().length() - 30_000;
        int room = (int) (limits.sectionBytes() + Footprint.of(limits.maxProposalBytes()));
        int count = room / 30_000 + 1;
        // Together, these batches fill the room to the last byte.
        for (int i = 0; i < count; i++) {
            Batch large = batch(backup.request(0, 1, "a".repeat((room + i) / count - around)));
            assertThat(backup.on(prePrepare(0, i + 1, large)).sent(Prepare.class))
                    .hasSize(1);
        }

        assertThat(backup.on(prePrepare(0, count + 1, Batch.MARKER)).sent(Prepare.class))
                .containsExactly(prepare(1, 0, count + 1, Batch.MARKER));
    }

    @Test
    void x4WhileTheServiceIsAWindowOfBytesBehindAProposalIsJudgedLater() {
        Steps backup = Steps.predicting(1, Limits.defaults().with(Limit.WINDOW_BYTES, 1 << 20));
        Batch large = batch(backup.request(0, 1, "a".repeat(1 << 19)));
        Batch small = batch(backup.request(0, 2, "b"));
        backup.after(prePrepare(0, 1, large)).on(prePrepare(0, 2, small)).nothingElse();

        backup.judged(1, large, true).whatever();

        backup.on(Steps.TICK).judges(2, small, "");
    }

    @Test
    void aProposalThatCameTooLateIsNotJudgedAgainInEachInterval() {
        Steps backup = backup(1).clock(60_000);
        backup.after(prePrepare(0, 1, batch(backup.request(0, 1, "a"))));

        assertThat(backup.on(Steps.TICK).step().rejections()).isEmpty();
    }

    /** A backup that has committed itself, and lacks two more COMMITs. */
    private static Steps prepared(Steps backup, String operation) {
        Batch batch = batch(backup.request(0, 1, operation));
        backup.on(prePrepare(0, 1, batch)).whatever();
        return backup.on(prepare(2, 0, 1, batch)).whatever();
    }

    /** Orders a batch at backup 1, and leaves the effects from its execution on. */
    private static Steps order(Steps backup, long at, Batch batch) {
        backup.on(prePrepare(0, at, batch)).whatever();
        backup.on(prepare(2, 0, at, batch)).whatever();
        backup.on(commit(0, 0, at, batch)).nothingElse();
        return backup.on(commit(2, 0, at, batch));
    }

    /** Each small proposal that contradicted the first one was answered with that, however large it was. */
    @Test
    void whoeverContradictsItselfAgainAndAgainIsNotShownItEachTime() {
        Steps backup = backup(1);
        backup.on(prePrepare(0, 1, batch(backup.request(0, 1, "a".repeat(1 << 20)))))
                .whatever();
        long sent = 0;
        for (int i = 0; i < 30; i++) {
            for (Effect effect : backup.on(prePrepare(0, 1, batch())).effects()) {
                sent += effect instanceof Effect.Send send
                        ? send.message().frame().length()
                        : 0;
            }
        }
        assertThat(sent).isBetween(1L << 20, 4L * Limits.defaults().maxBatchMessageBytes());
    }
}

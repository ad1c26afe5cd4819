package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The normal case: a PREPARE in its primary's order, and a quorum that stands behind it. */
final class OrderingTest extends History {
    private static final long DAY = 86_400_000;

    @Test
    void aBatchIsCommittedWhenAQuorumVotesForOnePrepare() {
        beginAs(1, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        tell(prepare);
        assertThat(votes()).containsExactly("0:1");
        assertThat(committed()).isEmpty();

        tell(commit(2, prepare));
        assertThat(committed()).containsEntry(1L, batch(1).digest());
    }

    @Test
    void u2AVoteThatIsRepeatedCountsOnce() {
        beginAs(1, 7);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));
        Verified<MinCommit> vote = commit(2, prepare);

        tell(prepare, vote, vote, commit(2, prepare));
        assertThat(committed()).isEmpty();

        tell(commit(3, prepare));
        assertThat(committed()).containsOnlyKeys(1L);
    }

    /** Who stands behind two PREPAREs for one position could let each of two batches be committed somewhere. */
    @Test
    void b2OnlyAReplicasFirstVoteForAPositionCounts() {
        beginAs(1, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));
        Verified<MinPrepare> other = prepare(0, 1, batch(2));

        tell(prepare, commit(2, other), commit(2, prepare));
        assertThat(committed()).isEmpty();

        tell(commit(3, prepare));
        assertThat(committed()).containsOnlyKeys(1L);
    }

    @Test
    void p1OnlyAPrimarysFirstProposalForAPositionCounts() {
        beginAs(1, 5);
        Verified<MinPrepare> other = prepare(0, 1, batch(2));
        Verified<MinPrepare> second = prepare(0, 1, batch(1));

        tell(other, second, commit(2, second), commit(3, second), commit(4, second));

        assertThat(committed()).isEmpty();
        assertThat(votes()).containsExactly("0:1");
        assertThat(suspicions(0)).hasSize(1);
    }

    /** Perhaps it has repeated itself for this replica only. If this one stopped, the others would see no reason to help it. */
    @Test
    void p7ABackupThatSeesARepeatedProposalKeepsUpWithTheOthers() {
        beginAs(1, 3);

        tell(prepare(0, 1, batch(1)), prepare(0, 1, batch(1)), prepare(0, 2, batch(2)));

        assertThat(suspicions(0)).hasSize(1);
        assertThat(self().executed).hasSize(2);
    }

    /** Whoever took the later proposals would vote twice at a position, or execute what the next view has no room for. */
    @Test
    void p8AProposalBelowThePrimarysLastOneDoesNotCount() {
        beginAs(2, 3);

        tell(prepare(0, 2, batch(1)), prepare(0, 1, batch(2)), prepare(0, 2, batch(3)));

        assertThat(votes()).containsExactly("0:2");
        assertThat(committed()).containsOnlyKeys(2L).containsValue(batch(1).digest());
        assertThat(self().executed).isEmpty();
        assertThat(suspicions(0)).hasSize(1);
    }

    /** H1: the next view may have another batch there, and count on that replica not to vote for this one any more. */
    @Test
    void v10AVoteInAViewThatItsSenderHasLeftDoesNotCount() {
        beginAs(1, 5);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        tell(prepare);
        demand(1, 2, 3, 4);
        tell(viewChange(2, 1), commit(2, prepare));
        assertThat(committed()).isEmpty();

        tell(commit(3, prepare));
        assertThat(committed()).containsOnlyKeys(1L);
    }

    @Test
    void p4AnExecutedRequestThatIsProposedAgainIsPassedOver() {
        beginAs(1, 3);

        tell(prepare(0, 1, batch(1)), prepare(0, 2, batch(1)));

        assertThat(committed()).containsOnlyKeys(1L, 2L);
        assertThat(self().executed).hasSize(1);
    }

    /** The later of two PREPAREs and votes for it come first: the earlier one is what counts, for everybody. */
    @Test
    void n8VotesCountOnceTheirPrepareHasItsTurn() {
        beginAs(2, 5);
        Verified<MinPrepare> one = prepare(0, 1, batch(1));
        Verified<MinPrepare> other = prepare(0, 1, batch(2));

        tell(other, commit(3, other), commit(4, other));
        assertThat(votes()).isEmpty();

        tell(one);
        assertThat(committed()).isEmpty();
        assertThat(said(self(), MinCommit.class))
                .extracting(vote -> vote.prepare().digest())
                .containsExactly(batch(1).digest());
    }

    @Test
    void u8AReplicaFetchesAProposalThatItSawOnlyInACommit() {
        beginAs(1, 3);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));
        tell(commit(2, prepare), prepare(0, 2, batch(2)));
        assertThat(committed()).isEmpty();

        cluster.tick(2);
        assertThat(sent(self(), FetchLog.class))
                .extracting(Verified::message)
                .contains(new FetchLog(new ReplicaId(1), new ReplicaId(0), 1));

        tell(prepare);
        assertThat(committed()).containsOnlyKeys(1L, 2L);
    }

    @Test
    void aMessageAboveTheWindowWaitsUntilTheWindowAdvances() {
        beginAs(2, 3);
        List<Verified<MinPrepare>> prepares = new ArrayList<>();
        for (int at = 1; at <= Cluster.WINDOW; at++) {
            prepares.add(prepare(0, at, batch(at)));
        }
        tell(prepares);
        Batch marks = marks(checkpoint(0, 4, fromTheBeginning(3)), checkpoint(1, 4, fromTheBeginning(3)));

        tell(prepare(0, Cluster.WINDOW + 1, marks));
        assertThat(votes()).hasSize(Cluster.WINDOW);

        tell(checkpoint(1, 4, fromTheBeginning(3)));
        assertThat(votes()).hasSize(Cluster.WINDOW + 1);
    }

    @Test
    void p10ATimeInTheFutureOrLongPastIsNotVotedFor() {
        beginAs(1, 3);
        Batch old = batch(1, Cluster.START - DAY, 1);

        tell(prepare(0, 1, old));
        assertThat(votes()).isEmpty();
        assertThat(suspicions(0)).isEmpty();

        tell(prepare(0, 2, batch(2, Cluster.START + DAY, 1)));
        assertThat(votes()).isEmpty();
        assertThat(suspicions(0)).hasSize(1);
    }

    /** After an outage all times are long past. The replica would suspect one honest primary after the other. */
    @Test
    void o1ACommittedBatchGetsAVoteRegardlessOfItsTimestamp() {
        beginAs(1, 3);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1, Cluster.START - DAY, 1));

        tell(prepare, commit(2, prepare));
        cluster.tick(1);

        assertThat(committed()).containsOnlyKeys(1L);
        assertThat(votes()).containsExactly("0:1");
    }

    /** A vote for a batch that nobody has any more would be in the way of every view change. */
    @Test
    void h7AVoteWaitsUntilItsBatchIsDurable() {
        beginAs(1, 3);
        self().hold(Event.Certified.class);

        tell(prepare(0, 1, batch(1)));
        assertThat(votes()).isEmpty();

        self().release();
        assertThat(votes()).containsExactly("0:1");
    }

    /** After a crash the message is made of its draft and its UI, so the draft has to be there for as long as it may get one. */
    @Test
    void c2ADraftThatWaitsForItsUiOutlivesCheckpoints() {
        beginAs(1, 3);
        self().hold(Event.Certified.class);
        tell(prepare(0, 1, batch(1)));
        assertThat(self().drafts()).isEqualTo(1);

        long far = 10L * Cluster.WINDOW;
        tell(stable(checkpoint(0, far, fromTheBeginning(3)), checkpoint(2, far, fromTheBeginning(3))));

        assertThat(self().status().stable().value()).isEqualTo(far);
        assertThat(self().drafts()).isEqualTo(1);
    }

    /** A faulty client helps its primary to fill the memory of the others with the largest batches. */
    @Test
    void p9AProposalThatExceedsWindowBytesWaits() {
        int large = 1 << 20;
        beginAs(1, 3, Limits.defaults().with(Limit.MAX_BATCH_BYTES, 1).with(Limit.WINDOW_BYTES, large));

        tell(prepare(0, 1, batch(1, Cluster.START, large)));
        assertThat(votes()).containsExactly("0:1");

        tell(prepare(0, 2, batch(2, Cluster.START, large)));
        assertThat(votes()).containsExactly("0:1");
    }

    /** That may come from two views. If it took up the room, a correct primary's stream would stand still for good. */
    @Test
    void p9BatchesOfTheBeginningDoNotCountAgainstWindowBytes() {
        int large = 1 << 20;
        beginAs(2, 3, Limits.defaults().with(Limit.MAX_BATCH_BYTES, 1).with(Limit.WINDOW_BYTES, large));
        Batch one = batch(1, Cluster.START, large);
        Batch two = batch(2, Cluster.START, large);
        demand(1, 0, 1);
        tell(viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0, one, two), 0, 1));

        tell(prepare(1, 1, one), prepare(1, 2, two), prepare(1, 3, batch(3, Cluster.START, large)));
        assertThat(votes()).containsExactly("1:1", "1:2", "1:3");
    }
}

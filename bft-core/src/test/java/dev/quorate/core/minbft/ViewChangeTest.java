package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How one view ends and the next one begins. */
final class ViewChangeTest extends History {
    private static final long SKEW = 10_000;

    // --- a backup: replica 2 of 3, in view 1, of which 1 is the primary

    @Test
    void aViewBeginsWhenAWeakQuorumHasAcceptedItsNewView() {
        beginAs(2, 3);
        demand(1, 0, 1);
        assertThat(said(self(), MinViewChange.class)).containsExactly(new MinViewChange(new ReplicaId(2), new View(1)));

        tell(viewChange(1, 1), newView(1, 0, 1, 2), prepare(1, 1, batch(1)));
        Beginning beginning = beginning(1, 0);
        assertThat(said(self(), MinAccept.class))
                .containsExactly(new MinAccept(new ReplicaId(2), new View(1), beginning.digest()));
        assertThat(votes()).isEmpty();

        tell(accept(1, beginning));
        assertThat(votes()).containsExactly("1:1");
        assertThat(committed()).containsOnlyKeys(1L);
    }

    /** The one that leads does not say what it begins with: each replica finds that in the streams. */
    @Test
    void v5ABeginningIncludesTheVotesOfEveryNamedReplica() {
        beginAs(2, 3);
        tell(prepare(0, 1, batch(1)));
        demand(1, 0, 1);

        tell(viewChange(1, 1), newView(1, 0, 1, 2));

        assertThat(said(self(), MinAccept.class))
                .extracting(MinAccept::beginning)
                .containsExactly(beginning(1, 0, batch(1)).digest());
    }

    @Test
    void u5ANewViewIsJudgedOnceTheNamedStreamsAreHandled() {
        beginAs(1, 5);
        demand(2, 0, 2, 3);
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));
        List<Verified<?>> hidden = List.of(commit(3, prepare), viewChange(3, 2));

        tell(prepare, viewChange(0, 2), viewChange(2, 2), newView(2, 0, 0, 2, 3));
        assertThat(said(self(), MinAccept.class)).isEmpty();
        assertThat(suspicions(2)).isEmpty();

        tell(hidden);
        assertThat(said(self(), MinAccept.class)).hasSize(1);
    }

    /** It lacks a stream, and cannot tell itself: f+1 others are enough. */
    @Test
    void v8ABackupVotesOnceItReceivesBegin() {
        beginAs(2, 3);
        demand(1, 0, 1);

        tell(viewChange(1, 1), newView(1, 0, 0, 1), prepare(1, 1, batch(1)));
        assertThat(said(self(), MinAccept.class)).isEmpty();
        assertThat(votes()).isEmpty();

        tell(begun(beginning(1, 0, batch(1)), 0, 1));
        assertThat(votes()).containsExactly("1:1");
    }

    /** A later view would prefer that batch, because its view is higher, to one that is committed. */
    @Test
    void v5AProposalThatContradictsTheBeginningGetsNoVote() {
        beginAs(2, 3);
        demand(1, 0, 1);

        tell(viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0, batch(1)), 0, 1));
        tell(prepare(1, 1, batch(2)));

        assertThat(votes()).isEmpty();
        assertThat(suspicions(1)).hasSize(1);
    }

    @Test
    void p10ABatchOfTheBeginningGetsAVoteUnlessItIsDatedInTheFuture() {
        beginAs(2, 3);
        Batch old = batch(1, Cluster.START - 10 * SKEW, 1);
        Batch early = batch(2, Cluster.START + SKEW + 50, 1);
        demand(1, 0, 1);

        tell(viewChange(1, 1), newView(1, 0, 0, 1), begun(beginning(1, 0, old, early), 0, 1));
        tell(prepare(1, 1, old), prepare(1, 2, early), prepare(1, 3, batch(3, Cluster.START - 10 * SKEW, 1)));
        assertThat(votes()).containsExactly("1:1");

        cluster.tick(1);
        assertThat(votes()).containsExactly("1:1", "1:2");
    }

    /** Which view a vote is for is of no use to whoever starts again and does not know how that began. */
    @Test
    void h7NothingIsSaidInAViewBeforeItsBeginningIsDurable() {
        beginAs(1, 3);
        demand(1, 0, 2);
        tell(viewChange(0, 1));
        self().hold(Event.Certified.class);
        tell(accept(0, beginning(1, 0)));
        tell(cluster.keys.request(cluster.first, 1, batch(1).encoded()));
        assertThat(self().status().view()).isEqualTo(new View(1));
        assertThat(proposed(1)).isEmpty();

        self().release();
        cluster.drain();
        assertThat(proposed(1)).hasSize(1);
    }

    /** It never gets to handle its own NEW-VIEW, and would otherwise fill its disk with new ones. */
    @Test
    void aPrimaryWhoseStreamHasAGapSendsOneNewView() {
        beginAs(1, 3);
        demand(1, 0, 2);
        self().loseOneMessage();
        self().hold(Event.Certified.class);

        tell(viewChange(0, 1));
        for (int sync = 0; sync < 3; sync++) {
            self().doNext();
        }

        assertThat(said(self(), MinNewView.class)).hasSize(1);
    }

    // --- the new primary: replica 1, in view 1

    /** It has said NEW-VIEW, and accepts this itself. */
    private void assertThatItFinds(Beginning beginning) {
        assertThat(said(self(), MinNewView.class))
                .extracting(MinNewView::view, MinNewView::low)
                .containsExactly(tuple(beginning.view(), beginning.low()));
        assertThat(said(self(), MinAccept.class))
                .extracting(MinAccept::beginning)
                .containsExactly(beginning.digest());
    }

    @Test
    void aNewPrimaryProposesVotedBatchesAgainAndFillsGaps() {
        beginAs(1, 3);
        Verified<MinPrepare> one = prepare(0, 1, batch(1));
        prepare(0, 2, batch(2)); // This one is lost.
        Verified<MinPrepare> three = prepare(0, 3, batch(3));
        tell(one, commit(2, three));
        demand(1, 0, 2);
        tell(viewChange(2, 1));
        assertThat(said(self(), MinNewView.class)).isEmpty();
        cluster.tick(2);
        assertThat(sent(self(), FetchLog.class))
                .extracting(Verified::message)
                .contains(new FetchLog(new ReplicaId(1), new ReplicaId(0), 3));
        tell(three);

        Beginning beginning = beginning(1, 0, batch(1), Batches.nullBatch(), batch(3));
        assertThatItFinds(beginning);
        assertThat(proposed(1)).isEmpty();
        tell(accept(2, beginning));
        assertThat(proposed(1))
                .as("it has seen the first one committed")
                .isEqualTo(beginning.digests().subList(1, 3));
    }

    @Test
    void v3TheProposalOfTheHighestViewIsProposedAgain() {
        beginAs(1, 5);
        tell(prepare(0, 1, batch(1)));
        demand(2, 0, 2, 3);
        tell(viewChange(2, 2), newView(2, 0, 0, 2, 3), begun(beginning(2, 0), 0, 2, 3), prepare(2, 1, batch(2)));
        assertThat(votes()).containsExactly("0:1", "2:1");

        demand(6, 0, 2, 3);
        tell(viewChange(0, 6), viewChange(3, 6));

        assertThatItFinds(beginning(6, 0, batch(2)));
    }

    /** Only the first one may have been committed: whoever handles both follows the primary no further than that. */
    @Test
    void p1TheFirstProposalWithinAViewIsProposedAgain() {
        beginAs(1, 3);
        Verified<MinPrepare> first = prepare(0, 1, batch(1));
        Verified<MinPrepare> second = prepare(0, 1, batch(2));
        tell(first, second, commit(2, second));
        demand(1, 0, 2);
        tell(viewChange(2, 1), second);

        assertThatItFinds(beginning(1, 0, batch(1)));
    }

    /** If every view demanded what only a faulty replica has, none could begin any more. */
    @Test
    void h7AReplicaThatVotedForAnUnavailableBatchIsNotNamed() {
        beginAs(1, 5);
        tell(commit(4, prepare(0, 1, batch(1))));

        demand(1, 2, 3, 4);
        tell(viewChange(4, 1), viewChange(2, 1));
        assertThat(said(self(), MinNewView.class)).isEmpty();

        tell(viewChange(3, 1));
        assertThat(said(self(), MinNewView.class))
                .singleElement()
                .satisfies(newView ->
                        assertThat(newView.left()).extracting(ReplicaId::value).containsExactly(1, 2, 3));
    }

    /** A faulty primary proposes a batch of the year 3000 and leaves its view: nobody could vote for that. */
    @Test
    void p10AReplicaThatVotedForAFutureTimestampIsNotNamedUntilThen() {
        beginAs(1, 3);
        tell(prepare(0, 1, batch(1, Cluster.START + SKEW + 50, 1)), viewChange(0, 1));
        tell(seal(new ReqViewChange(new ReplicaId(2), new View(1))));
        assertThat(said(self(), MinNewView.class)).isEmpty();

        cluster.tick(1);
        assertThat(said(self(), MinNewView.class)).hasSize(1);
    }

    /** The primary no longer knows what its view would have to begin with below that. */
    @Test
    void v7AViewBeginsAfterTheCheckpointThatIsStableWhenItsNewViewIsSent() {
        beginAs(1, 3);
        for (int at = 1; at <= 6; at++) {
            tell(prepare(0, at, batch(at)));
        }
        self().hold(Event.Certified.class);
        demand(1, 0, 2);
        tell(prepare(0, 7, batch(7)), viewChange(0, 1));
        assertThat(said(self(), MinNewView.class)).isEmpty();

        tell(checkpoint(0, 4, fromTheBeginning(3)));
        self().release();

        assertThatItFinds(beginning(1, 4, batch(5), batch(6), batch(7)));
    }

    // --- replicas 0 and 1 of 5 are faulty

    private void tellAll(Verified<?>... messages) {
        cluster.machines().forEach(machine -> cluster.tell(machine.id.value(), List.of(messages)));
    }

    /** The client asks, and nobody hears of its request until the correct replicas have left. */
    private void leaveFor(long view) {
        cluster.request();
        tellAll(seal(new ReqViewChange(new ReplicaId(0), new View(view))));
        tellAll(seal(new ReqViewChange(new ReplicaId(1), new View(view))));
        for (int i = 0; i < 60 && machine(2).status().view().number() < view; i++) {
            cluster.tick(1);
        }
        assertThat(machine(2).status().view()).isEqualTo(new View(view));
    }

    /** Nobody votes for that, so it has the lowest counter of all without anybody's noticing. */
    @Test
    void p1AProposalSentBeforeTheNewViewDisplacesNothing() {
        begin(5, 2, 3, 4);
        Verified<MinPrepare> early = prepare(1, 1, Batches.nullBatch());
        tellAll(early);
        leaveFor(1);
        tellAll(viewChange(1, 1), newView(1, 0, 1, 3, 4));

        cluster.cutOff(2);
        Verified<MinPrepare> prepare = prepare(1, 1, batch(1));
        cluster.tell(3, List.of(prepare));
        cluster.tell(4, List.of(prepare));
        assertThat(machine(3).executed).hasSize(1);
        assertThat(machine(4).executed).hasSize(1);
        cluster.heal(2);
        cluster.cutOff(4);

        tellAll(viewChange(0, 1), commit(0, early));
        leaveFor(2);
        tellAll(viewChange(0, 2));
        cluster.tick(3);

        assertThat(said(machine(2), MinNewView.class))
                .singleElement()
                .satisfies(newView ->
                        assertThat(newView.left()).extracting(ReplicaId::value).containsExactly(0, 2, 3));
        assertThat(said(machine(2), MinAccept.class))
                .last()
                .isEqualTo(new MinAccept(
                        new ReplicaId(2), new View(2), beginning(2, 0, batch(1)).digest()));
    }
}

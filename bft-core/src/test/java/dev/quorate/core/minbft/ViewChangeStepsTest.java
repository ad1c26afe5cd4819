package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Envelope;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a replica sends and stores on its way to the next view. Replica 1 is the primary of view 1. */
final class ViewChangeStepsTest extends Solo {
    private Verified<MinStatus> status(int from, long view, boolean waits) {
        return seal(new MinStatus(
                id(from), new View(view), waits, seq(0), seq(0), Collections.nCopies(cluster.first.n(), 0L)));
    }

    private List<Long> entered(Step step) {
        return step.notices(Notice.ViewEntered.class).stream()
                .map(notice -> notice.view().number())
                .toList();
    }

    /** Replica 2 of five accepts the NEW-VIEW of view 1. */
    private Beginning acceptAsOneOfFive() {
        start(2, 5);
        wish(1, 0, 1, 3);
        on(viewChange(0, 1), viewChange(1, 1), newView(1, 0, 0, 1, 2));
        assertThat(last(MinAccept.class).message().beginning())
                .isEqualTo(beginning(1, 0).digest());
        return beginning(1, 0);
    }

    // --- NEW-VIEW

    @Test
    void aNewViewNamesItsPrimaryAndNoMoreThanAQuorum() {
        start(2, 3);
        Verified<MinPrepare> withheld = prepare(0, 1, batch(1));
        on(commit(1, withheld), viewChange(1, 2));
        wish(2, 0);
        Verified<MinViewChange> last = viewChange(0, 2);
        assertThat(on(last).sent(MinNewView.class)).isEmpty();

        assertThat(on(withheld).sent(MinNewView.class))
                .containsExactly(new MinNewView(id(2), new View(2), seq(0), List.of(id(0), id(2))));
    }

    @Test
    void aBackupSendsNoNewView() {
        start(2, 3);

        assertThat(on(viewChange(0, 1), viewChange(1, 1)).sent(ReplicaMessage.class))
                .containsExactly(new MinViewChange(id(2), new View(1)));
    }

    @Test
    void h7APrimaryThatCannotProposeItsOwnVotesAgainSendsNoNewView() {
        start(1, 5);
        on(prepare(0, 1, batch(1)));
        restart(last(MinCommit.class));

        assertThat(on(viewChange(2, 1), viewChange(3, 1), viewChange(4, 1)).sent(MinNewView.class))
                .isEmpty();
    }

    @Test
    void aVoteForTheNullBatchNeedsNoProposal() {
        start(1, 3);
        on(commit(2, prepare(0, 1, Batches.nullBatch())));
        wish(1, 0);

        assertThat(on(viewChange(2, 1)).sent(MinNewView.class)).hasSize(1);
    }

    @Test
    void c5AfterARestartAPrimarySendsNeitherAnotherViewChangeNorAnotherNewView() {
        start(1, 3);
        Verified<MinViewChange> other = viewChange(0, 1);
        wish(1, 2);
        on(other);

        Step step = restart(last(MinViewChange.class), other, last(MinNewView.class));

        assertThat(step.sent(ReplicaMessage.class)).singleElement().isInstanceOf(MinAccept.class);
    }

    // --- ACCEPT

    @Test
    void aNewViewIsAcceptedOnce() {
        acceptAsOneOfFive();

        assertThat(ticks(2).sent(MinAccept.class)).isEmpty();
    }

    @Test
    void v10TheNewViewOfAnEarlierTermOfThePrimaryIsNotAccepted() {
        start(2, 3);
        wish(4, 0, 1);

        assertThat(on(viewChange(1, 1), newView(1, 0, 1, 2)).sent(MinAccept.class))
                .isEmpty();
    }

    @Test
    void v7ANewViewIsJudgedOnlyOnceItsCheckpointIsStableHere() {
        start(2, 3);
        wish(1, 0, 1);
        assertThat(on(viewChange(1, 1), newView(1, 4, 1, 2)).sent(MinAccept.class))
                .isEmpty();

        assertThat(on(stableAt(4)).sent(MinAccept.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"8, 1", "9, 0"})
    void v7AViewBeginsWithAWindowOfPositionsAtMost(long last, int accepts) {
        start(2, 3);
        on(stableAt(4), prepare(0, last, batch(1)));
        wish(1, 0, 1);

        Step step = on(viewChange(1, 1), newView(1, 0, 1, 2));

        assertThat(step.sent(MinAccept.class)).hasSize(accepts);
        assertThat(step.sent(ReqViewChange.class)).hasSize(1 - accepts);
    }

    /** Otherwise the beginning would depend on how much of a stream a replica has read. */
    @Test
    void u5VotesInTheViewItselfDoNotChangeItsBeginning() {
        start(2, 3);
        ReplicaParts parts =
                new ReplicaParts(cluster.first, id(2), cluster.keys.sealer(cluster.first, 2, usig), rules, view -> {});
        Streams streams = new Streams(parts, rules, view -> Optional.empty(), null);
        streams.of(id(1)).log.put(3L, prepare(1, 1, batch(1)));

        assertThat(NewViewOutcome.of(newView(1, 0, 1, 2).message(), 2, streams, rules)
                        .digests())
                .isEmpty();
    }

    @Test
    void aReplicaThatHasLostItsStoreAcceptsNothing() {
        start(2, 3);
        begin(new Event.Recovered(new TreeMap<>(), List.of(), true, false));

        Step step = on(viewChange(0, 1), viewChange(1, 1), newView(1, 0, 0, 1));

        assertThat(step.of(Effect.Broadcast.class)).isEmpty();
    }

    @Test
    void aReplicaThatHasLostItsStoreSendsNoStatusUntilItCanSendItsRejoin() {
        start(2, 3);
        begin(new Event.Recovered(new TreeMap<>(), List.of(), true, false));
        assertThat(on(new Event.PeerConnected(id(0))).sent(MinStatus.class)).isEmpty();
        assertThat(ticks(30).of(Effect.Broadcast.class)).isEmpty();

        on(new Event.UsigRenewed(TestUsigs.of(2, 1).identity()));

        assertThat(on(new Event.PeerConnected(id(1))).sent(MinStatus.class)).isEmpty();
        assertThat(ticks(30).of(Effect.Broadcast.class))
                .extracting(sent -> sent.message().message().type())
                .startsWith(MessageType.REJOIN)
                .contains(MessageType.MIN_STATUS);
    }

    // --- BEGIN

    @Test
    void v4AViewBeginsWithEqualAcceptsOfThreeDifferentReplicas() {
        Beginning beginning = acceptAsOneOfFive();

        assertThat(entered(on(accept(0, beginning), accept(0, beginning)))).isEmpty();
        assertThat(entered(on(accept(1, beginning(1, 0, batch(1))), accept(1, beginning))))
                .isEmpty();
        assertThat(entered(on(seal(new MinAccept(id(3), new View(6), beginning.digest())))))
                .isEmpty();
        assertThat(entered(on(accept(3, beginning)))).isEmpty();

        Step step = on(accept(4, beginning));

        assertThat(entered(step)).containsExactly(1L);
        assertThat(stored(step)).hasSize(1);
    }

    @Test
    void anAcceptForAHigherViewReplacesAnEarlierOneAndNoMoreThanNeededAreQuoted() {
        start(2, 3);
        wish(4, 0, 1);
        Verified<MinViewChange> left = viewChange(1, 4);
        Verified<MinNewView> newView = newView(4, 0, 1, 2);
        Beginning beginning = beginning(4, 0);
        on(accept(0, beginning(1, 0)), accept(0, beginning), accept(1, beginning), left, newView);

        assertThat(on(status(0, 0, false)).sent(MinBegin.class).get(0).accepts())
                .extracting(accept -> accept.message().replica())
                .containsExactly(id(0), id(1));
    }

    @Test
    void aBeginIsStoredOnceInItsOwnNameAndLeadsToItsView() {
        start(2, 3);
        Verified<MinBegin> begin = begun(beginning(1, 0), 0, 1);
        Verified<MinBegin> own = seal(
                new MinBegin(id(2), begin.message().beginning(), begin.message().accepts()));

        Step step = on(begin);

        assertThat(step.effects()).startsWith(new Effect.Persist(seq(2 * Cluster.WINDOW), own.frame()));
        assertThat(entered(step)).containsExactly(1L);
        assertThat(on(begin).effects()).isEmpty();
        assertThat(stored(on(stableAt(4)))).contains(own.frame());
    }

    @Test
    void theBeginningOfAViewIsForgottenOnceNoVoteOfItIsRemembered() {
        start(2, 3);
        Verified<MinBegin> first = begun(beginning(1, 0), 0, 1);
        on(first, begun(beginning(3, 0), 0, 1));

        assertThat(stored(on(stableAt(4))))
                .filteredOn(record -> Envelope.unverified(record).orElseThrow().type() == MessageType.MIN_BEGIN)
                .hasSize(1);
    }

    @Test
    void v8PeersThatLagGetItsAcceptAndLaterTheBegin() {
        Beginning beginning = acceptAsOneOfFive();
        assertThat(on(status(3, 1, true)).sent(MinAccept.class)).hasSize(1);
        on(accept(0, beginning), accept(1, beginning));

        Step step = on(status(0, 0, false), status(1, 1, false), status(3, 1, true), status(4, 2, true));

        assertThat(step.sent(MinBegin.class)).hasSize(2);
        assertThat(step.recipients()).containsExactly(0, 3);
    }

    @Test
    void itsAcceptOfAViewThatItHasLeftGoesOnlyToPeersThatHaveNotEnteredThatView() {
        acceptAsOneOfFive();
        wish(2, 0, 1, 3);

        Step step = on(status(0, 0, false), status(1, 1, false), status(3, 1, true), status(4, 2, true));

        assertThat(step.sent(MinAccept.class)).hasSize(2);
        assertThat(step.recipients()).containsExactly(0, 3);
    }

    // --- entering

    @Test
    void aNewPrimaryGetsTheFullTimeForARequest() {
        start(2, 3);
        on(cluster.keys.request(cluster.first, 1, Bytes.EMPTY));
        ticks(9);

        on(begun(beginning(1, 0), 0, 1));

        assertThat(asksWhileAPeerAnswers(9)).isFalse();
        assertThat(ticks(1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aNewPrimaryProposesRequestsAfterTheBeginning() {
        start(1, 3);
        on(prepare(0, 2, batch(1)), cluster.keys.request(cluster.first, 1, Bytes.EMPTY), viewChange(0, 1));
        wish(1, 2);
        Verified<MinAccept> accept = seal(new MinAccept(
                id(0), new View(1), last(MinAccept.class).message().beginning()));

        assertThat(on(accept).sent(MinPrepare.class))
                .extracting(MinPrepare::sequenceNumber)
                .containsExactly(seq(1), seq(2), seq(3));
    }

    @Test
    void aPrimaryThatLacksABatchOfItsViewWaitsAndGoesOnOnceThatIsStable() {
        start(1, 3);

        Step step = on(begun(beginning(1, 0, batch(1)), 0, 2));

        assertThat(entered(step)).isEmpty();
        assertThat(step.sent(ReqViewChange.class)).isEmpty();
        assertThat(entered(on(stableAt(4)))).hasSize(1);
    }

    @Test
    void ifViewsKeepChangingWithoutACheckpointTheThirdPrimaryOrdersOne() {
        start(1, 3);
        on(begun(beginning(2, 0), 0, 2));
        assertThat(on(begun(beginning(4, 0), 0, 2)).sent(MinPrepare.class)).isEmpty();
        Beginning third = new Beginning(new View(7), seq(0), List.of(), 0);

        List<MinPrepare> proposed = new ArrayList<>(on(begun(third, 0, 2)).sent(MinPrepare.class));
        for (int i = 0; i < 6; i++) {
            proposed.addAll(ticks(1).sent(MinPrepare.class));
        }

        assertThat(proposed).extracting(MinPrepare::digest).isEqualTo(List.of(Batch.MARKER.digest()));
    }

    @Test
    void batchesThatAPrimaryLacksAreFetchedUntilItsViewBegins() {
        start(2, 5);
        Verified<MinPrepare> one = prepare(0, 1, batch(1));
        Verified<MinPrepare> two = prepare(0, 2, batch(2));
        wish(2, 0, 3, 4);
        on(commit(1, one), commit(1, two), viewChange(1, 2));
        assertThat(ticks(1).sent(FetchLog.class)).extracting(FetchLog::from).containsOnly(1L, 2L);

        on(one);
        assertThat(ticksWithProbes(1, 0, 1, 3, 4).sent(FetchLog.class))
                .extracting(FetchLog::from)
                .containsOnly(2L);

        on(begun(beginning(2, 0), 0, 3, 4));
        assertThat(ticks(1).sent(FetchLog.class)).isEmpty();
    }

    @Test
    void batchesBelowTheStableCheckpointAreNoLongerFetched() {
        start(2, 5);
        wish(2, 0, 3, 4);
        on(commit(1, prepare(0, 1, batch(1))), viewChange(1, 2));

        on(stableAt(4));
        IntStream.of(0, 1, 3)
                .forEach(id -> on(seal(new Committed(
                        id(id),
                        seq(1),
                        Collections.nCopies(4, Batches.nullBatch().digest())))));

        assertThat(ticks(1).sent(FetchLog.class)).isEmpty();
    }

    @Test
    void c4APrimaryThatRestartsInItsViewContinuesAfterItsLastProposal() {
        start(1, 3);
        Verified<MinBegin> begin = begun(beginning(1, 0), 0, 2);
        on(begin);
        Verified<MinViewChange> left = last(MinViewChange.class);
        Verified<Request> request = cluster.keys.request(cluster.first, 1, Bytes.EMPTY);
        on(request);

        restart(last(MinPrepare.class), left, begin);
        assertThat(on(request).sent(MinPrepare.class))
                .extracting(MinPrepare::sequenceNumber)
                .containsExactly(seq(2));
    }

    @Test
    void c5AReplicaWithoutTheStableStateStaysInTheViewOfItsOwnMessages() {
        start(2, 3);
        wish(1, 0, 1);

        restart(stableAt(4), last(MinViewChange.class), viewChange(0, 7));

        assertThat(replica.status().view()).isEqualTo(new View(1));
    }

    @Test
    void aNewPrimaryGetsTheFullTimeForARejoin() {
        start(2, 3);
        on(seal(new Rejoin(
                id(0),
                1,
                0,
                Unsigned.ROOT.toBytes(),
                TestUsigs.of(0, 1).identity().encode())));
        ticks(9);

        on(begun(beginning(1, 0), 0, 1));

        assertThat(asksWhileAPeerAnswers(9)).isFalse();
    }

    @Test
    void aStatusSaysWhetherItsReplicaWaitsForAViewAndAPeerBelowGetsTheStableCheckpoint() {
        start(2, 3);
        wish(1, 0, 1);
        on(stableAt(4));

        assertThat(ticksWithProbes(2, 1).sent(MinStatus.class)).singleElement().matches(MinStatus::waiting);
        assertThat(on(status(0, 0, false)).sent(Stable.class)).hasSize(1);
    }

    @Test
    void messagesOfTwoReplicasWithOneCounterHaveDifferentNames() {
        assertThat(new ViewChangeHandler.Name(id(0), 1)).isLessThan(new ViewChangeHandler.Name(id(1), 1));
    }

    /** Without answers to its probes, the replica would give the view a grace period. */
    private boolean asksWhileAPeerAnswers(int ticks) {
        boolean asks = false;
        for (int tick = 0; tick < ticks; tick++) {
            Step step = ticks(1);
            asks |= !step.sent(ReqViewChange.class).isEmpty();
            for (FetchCommitted probe : step.sent(FetchCommitted.class)) {
                on(seal(new Committed(id(0), probe.after().next(), List.of())));
            }
        }
        return asks;
    }
}

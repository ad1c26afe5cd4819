package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.replica.BareReplica;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a whole replica keeps, reports and sends around a view change or a restart. */
final class ReplicaStepsTest extends Solo {
    @Test
    void aNewViewNamesItsPrimaryAndThenTheShortestStream() {
        start(2, 3);
        on(prepare(0, 1, batch(1)), prepare(0, 2, batch(2)));

        assertThat(on(viewChange(1, 2), viewChange(0, 2)).sent(MinNewView.class))
                .containsExactly(new MinNewView(id(2), new View(2), seq(0), List.of(id(1), id(2))));
    }

    @Test
    void aRequestThatLostItsPositionIsProposedAgainInThePrimarysNextTerm() {
        start(0, 3);
        assertThat(on(cluster.keys.request(cluster.first, 1, Bytes.EMPTY)).sent(MinPrepare.class))
                .hasSize(1);
        on(viewChange(1, 1), viewChange(2, 1), newView(1, 0, 1, 2));
        on(begun(beginning(1, 0), 1, 2), prepare(1, 1, Batches.nullBatch()));
        on(new Event.Executed(seq(1), List.of()));
        on(viewChange(1, 3), viewChange(2, 3));

        Step step = on(seal(new MinAccept(
                id(1), new View(3), last(MinAccept.class).message().beginning())));

        assertThat(step.sent(MinPrepare.class))
                .flatExtracting(prepare -> prepare.batch().orElseThrow().requests())
                .hasSize(1);
    }

    @Test
    void theStatusCountsThePositionsAndBytesOfTheLog() {
        start(2, 5);
        Batch batch = batch(1);

        on(prepare(0, 1, batch), prepare(0, 2, batch));

        assertThat(replica.logSize()).isEqualTo(2);
        assertThat(replica.logBytes()).isEqualTo(2L * batch.encoded().length());
    }

    @Test
    void x4TheLogKeepsNoPositionAWindowBelowTheStableCheckpoint() {
        start(2, 5);
        on(prepare(0, 4, batch(1)), prepare(0, 5, batch(2)));

        on(stableAt(12));

        assertThat(replica.logSize()).isEqualTo(1);
    }

    @Test
    void onlyAProposalOfThePresentViewCountsAsOrderedInIt() {
        start(2, 5);
        on(prepare(0, 1, batch(1)), commit(1, prepare(0, 2, batch(2))));
        assertThat(replica.orderedInView()).as("a COMMIT proves its PREPARE").isEqualTo(seq(2));

        wish(1, 0, 1, 3);

        assertThat(replica.orderedInView()).isEqualTo(seq(0));
    }

    @Test
    void nothingCountsAsOrderedInAViewThatTakesNothingOver() {
        start(2, 5);
        on(prepare(0, 1, batch(1)));

        Step step = on(begun(beginning(1, 4), 1, 3, 4));

        assertThat(step.notices(Notice.ViewEntered.class)).hasSize(1);
        assertThat(replica.orderedInView()).isEqualTo(seq(0));
    }

    @Test
    void u6ABackupShowsOverdueStartsToEachNewPrimary() {
        start(2, 3);
        on(seal(new MinStarts(
                id(0), Unsigned.certificate(2, id -> new Checkpoint(id(id), seq(8), Unsigned.ROOT, from(99, 1, 1))))));
        assertThat(ticks(3).sent(MinStarts.class)).hasSize(1);

        on(begun(beginning(1, 0), 0, 1));

        assertThat(ticks(3).sent(MinStarts.class)).hasSize(1);
    }

    @Test
    void theViewTimeoutAllowsForTheDeclaredUiTimeBeforeTheFirstUi() {
        start(2, 3);
        Duration usual = replica.status().patience().viewTimeout();
        usig.setExpectedUiTime(Duration.ofMillis(250));

        restart();

        assertThat(replica.status().patience().viewTimeout()).isEqualTo(usual.plusMillis(8 * 250));
    }

    @Test
    void aPrimaryContinuesAfterItsOwnProposalsAndNotAfterThoseOfAnEarlierView() {
        start(1, 5);
        on(prepare(0, 1, batch(1)));
        assertThat(replica.proposed()).isEqualTo(seq(1));

        wish(1, 0, 2, 3);

        assertThat(replica.proposed()).isEqualTo(seq(0));
    }

    @Test
    void aReplicaThatRestartsWithoutItsStateDiscardsNothing() {
        start(2, 3);
        assertThat(replica.mayDiscard()).isTrue();

        restart(stableAt(4));

        assertThat(replica.mayDiscard()).isFalse();
    }

    @Test
    void aReplicaStaysInItsEpochWhileItsUsigHasAMessage() {
        start(2, 3);
        usig.durable();
        restart();
        Effect.Certify vote =
                on(prepare(0, 1, batch(1))).of(Effect.Certify.class).get(0);
        assertThat(replica.mayLeaveEpoch()).isFalse();

        on(new Event.Certified(usig.createUi(vote.message()), Duration.ZERO));

        assertThat(replica.mayLeaveEpoch()).isTrue();
    }

    @Test
    void aMessageIsUnsentFromBeforeItsUsigGetsItUntilItHasItsUi() {
        start(2, 3);
        usig.durable();
        ReplicaParts parts = new BareReplica(cluster.first, id(self), sealer(), rules, view -> {}).parts();
        // Without starts nothing is handled, so there is no handler.
        Streams streams = new Streams(parts, rules, view -> Optional.empty(), null);
        streams.send(new MinViewChange(id(self), new View(1)));
        assertThat(streams.hasUnsent()).isTrue();
        streams.certifier().certifyNext(at -> false);
        assertThat(streams.hasUnsent()).isTrue();
        Effect.Certify asked =
                new Step(parts.effects.take()).of(Effect.Certify.class).get(0);

        streams.certifier().onCertified(new Event.Certified(usig.createUi(asked.message()), Duration.ZERO));

        assertThat(streams.hasUnsent()).isFalse();
    }

    @Test
    void itsOwnVoteBindsAReplica() {
        start(2, 5);

        assertThat(on(prepare(0, 1, batch(1))).of(Effect.Persist.class))
                .filteredOn(Effect.Persist::binds)
                .extracting(Effect.Persist::record)
                .containsExactly(last(MinCommit.class).frame());
    }

    @Test
    void aStoredProposalWithoutItsBatchGetsNoVote() {
        start(2, 5);
        Verified<MinPrepare> header = sealer().quote(prepare(0, 1, batch(1)).signed());

        assertThat(votesIn(restart(header))).isEmpty();
        assertThat(votesIn(on(prepare(0, 2, batch(2))))).containsExactly("0:2");
    }

    @Test
    void beforeTheFirstCheckpointARestartHandlesStoredMessagesEvenAboveTheWindow() {
        start(2, 3);

        restart(prepare(0, 9, batch(1)), prepare(0, 10, batch(2)));

        assertThat(on(new Event.PeerConnected(id(1))).sent(MinStatus.class))
                .extracting(MinStatus::handled)
                .containsExactly(List.of(2L, 0L, 0L));
    }

    private Sealer sealer() {
        return cluster.keys.sealer(cluster.first, self, usig);
    }
}

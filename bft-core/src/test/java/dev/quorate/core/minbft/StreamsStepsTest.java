package dev.quorate.core.minbft;

import static dev.quorate.core.RejectionReason.CONFLICTING;
import static dev.quorate.core.RejectionReason.DUPLICATE;
import static dev.quorate.core.RejectionReason.UNEXPECTED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.replica.ReplicaParts;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which message of the streams has its turn, and what is stored. */
final class StreamsStepsTest extends StreamParts {
    // --- whose turn it is

    @Test
    void c5NothingIsHandledBeforeTheStartsAreKnownAndThenTheOwnStreamComesFirst() {
        Verified<MinPrepare> prepare = prepare(0, 1);
        List<Verified<? extends ReplicaMessage>> all = List.of(commit(1, prepare), leave(1, 1), prepare);
        all.forEach(streams::accept);
        assertThat(streams.areKnown()).isFalse();
        assertThat(handled).isEmpty();

        start();

        assertThat(handled).isEqualTo(all);
        assertThat(streams.handled()).isEqualTo(3);
    }

    @Test
    void aMessageThatClosesAGapLetsAllBehindItFollow() {
        start();
        List<Verified<MinPrepare>> all = List.of(prepare(0, 1), prepare(0, 2), prepare(0, 3));

        IntStream.of(2, 1, 0).forEach(i -> streams.accept(all.get(i)));

        assertThat(handled).isEqualTo(all);
    }

    @Test
    void v2AMessageOfAHigherViewWaitsButShowsWhereItsSenderIs() {
        start();
        Verified<MinViewChange> first = leave(0, 1);
        accept(first);
        assertThat(handled).isEmpty();

        accept(leave(2, 2));

        assertThat(left).containsExactly(1L);
        assertThat(handled).isEqualTo(List.of(first));
    }

    @Test
    void aboveTheWindowOnlyOwnAndStoredMessagesAreHandled() {
        start();
        Verified<MinPrepare> prepare = prepare(0, 9);
        accept(prepare);
        assertThat(handled).isEmpty();

        accept(commit(1, prepare));
        assertThat(handled).hasSize(1);
        streams.recover(commit(2, prepare));
        assertThat(handled).hasSize(3);
    }

    @Test
    void aVoteWaitsForTheBeginningOfItsViewOnceItIsInReach() {
        start();
        Stream stream = streams.of(id(2));
        streams.recover(leave(2, 2));
        streams.recover(leave(0, 2));
        streams.recover(prepare(2, 1));
        assertThat(left).as("a recovery sends nothing").isEmpty();
        assertThat(streams.lacksBeginning(stream)).isFalse();

        parts.synchronizer.onTick(0);

        assertThat(streams.lacksBeginning(stream)).isTrue();
        assertThat(handled).hasSize(2);
    }

    @Test
    void u4AnotherMessageWithTheSameCounterIsEvidence() {
        start();
        Verified<MinPrepare> first = prepare(0, 1);
        accept(first);
        sealers.clear();

        Step step = accept(prepare(0, 2));

        assertThat(step.rejections()).containsExactly(CONFLICTING);
        assertThat(step.notices(Notice.Equivocation.class)).hasSize(1);
        assertThat(accept(first).rejections()).containsExactly(DUPLICATE);
    }

    // --- memory

    @Test
    void x4WhileAReplicaIsBehindAStreamOfAnotherStopsAfterSixteenWindows() {
        start();
        stable(4);
        repeat(131, () -> List.of(past(0), past(1)).forEach(streams::accept));
        assertThat(streams.of(id(0)).log).hasSize(129);
        assertThat(streams.own().log).hasSize(131);

        executeUpTo(4);
        streams.drain();

        assertThat(streams.of(id(0)).log).hasSize(131);
    }

    @Test
    void recoveredMessagesAreNeitherDelayedNorDropped() {
        stable(4);
        repeat(1030, () -> streams.recover(past(0)));
        start();
        assertThat(streams.of(id(0)).at(1030)).isPresent();

        streams.recover(past(0));

        assertThat(streams.of(id(0)).log).hasSize(1031);
    }

    @Test
    void x4BatchesAreDroppedUpToTheLastCheckpointThatIsDone() {
        start();
        List<Verified<MinPrepare>> all = List.of(prepare(0, 3), prepare(0, 4), prepare(0, 5));
        assertThat(accept(header(all.get(0))).rejections()).containsExactly(UNEXPECTED);
        accept(all.get(0));
        accept(all.get(2));

        streams.dropBatches(seq(6));
        streams.dropBatches(seq(0));
        accept(all.get(1));

        assertThat(List.copyOf(streams.of(id(0)).log.values()))
                .isEqualTo(List.of(header(all.get(0)), header(all.get(1)), all.get(2)));
    }

    @Test
    void x4AFullStreamGetsMoreRoomOnlyWhileNoViewBegins() {
        start();
        StreamCapacity capacity = streams.of(id(0)).capacity;
        Verified<MinPast> past = past(0);
        while (capacity.hasCapacityForIgnored(past)) {
            capacity.addIgnored(past);
        }
        accept(past);
        streams.onTick();
        streams.drain();
        assertThat(streams.handled()).isZero();

        parts.synchronizer.resume(new View(1), false);
        streams.onTick();
        streams.drain();

        assertThat(streams.handled()).isEqualTo(1);
    }

    @Test
    void theLowestViewIsThatOfTheOldestVote() {
        start();
        parts.synchronizer.resume(new View(3), false);
        accept(leave(2, 1));
        assertThat(streams.neededViews()).accepts(new View(3)).rejects(View.ZERO, new View(2));

        accept(prepare(0, 1));

        assertThat(streams.neededViews()).accepts(View.ZERO, new View(3)).rejects(new View(2));
    }

    // --- starts

    @Test
    void atTheBeginningOfAnEpochAStreamIsFollowedFromItsStartAndLaterJoinedInTheMiddle() {
        streams.startFrom(starts(0, History.from(5, 1, 1)), true);
        assertThat(streams.of(id(0)).sender.maySayNewView()).isTrue();

        streams.startFrom(starts(0, History.from(5, 1, 5)), true);
        assertThat(streams.of(id(2)).sender.maySayNewView()).isFalse();
    }

    @Test
    void v8TheViewChangesBeforeTheStartsShowWhereTheOthersAre() {
        List<StreamPosition> positions = IntStream.range(0, 3)
                .mapToObj(id -> new StreamPosition(
                        2,
                        Optional.of(new StreamPosition.Left(
                                new View(2), leave(id, 2).ui()))))
                .toList();

        streams.startFrom(starts(4, positions), false);
        parts.synchronizer.onTick(0);

        assertThat(left).containsExactly(2L);
    }

    @Test
    void theStartsOfAnOlderStateChangeNothing() {
        streams.startFrom(starts(8, History.from(5, 1, 1)), false);

        streams.startFrom(starts(4, History.from(6, 1, 1)), false);

        assertThat(streams.rememberedAfter()).isEqualTo(seq(8));
        assertThat(streams.of(id(0)).start()).isEqualTo(5);
    }

    // --- the store

    @Test
    void aBatchIsStoredUntilItIsStableAndAllElseForTwoWindows() {
        start();
        stable(4);
        Verified<MinPrepare> stable = prepare(0, 3);
        Verified<MinPrepare> open = prepare(0, 5);
        Verified<MinCommit> vote = commit(2, open);

        assertThat(accept(stable).effects()).containsExactly(kept(4, stable));
        assertThat(accept(open).effects()).containsExactly(kept(5, open));
        assertThat(accept(vote).effects()).containsExactly(kept(20, vote));
        assertThat(step(streams::persistAgain).effects()).isEmpty();

        stable(8);
        assertThat(step(streams::persistAgain).effects())
                .containsExactly(kept(24, header(stable)), kept(24, header(open)));
    }

    @Test
    void theFurtherTheStartsLagTheLongerAMessageIsStored() {
        streams.startFrom(starts(4, History.from(1, 1, 1)), false);
        stable(40);
        Verified<MinPast> past = past(0);

        assertThat(accept(past).effects()).containsExactly(kept(76, past));
    }

    @Test
    void recoveredMessagesAreRewrittenAtTheNextCheckpoint() {
        start();
        Verified<MinPast> past = past(0);
        streams.recover(past);

        stable(4);

        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(20, past));
    }

    @Test
    void u4TheNewestOwnMessageIsKeptEvenBeforeTheStart() {
        start();
        accept(leave(1, 1));
        Verified<MinViewChange> newest = leave(1, 2);
        accept(newest);

        streams.startFrom(starts(4, History.from(1, 3, 1)), false);
        stable(4);

        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(20, newest));
        assertThat(streams.past(keys.config(), keys.renewedAt(seq(4)).config())).hasSize(1);
    }

    @Test
    void c5AReplicaResumesFromItsNewestMessageBeforeTheStart() {
        streams.startFrom(starts(4, History.from(2, 3, 1)), false);
        streams.recover(leave(1, 1));
        streams.recover(leave(1, 2));
        streams.recover(leave(0, 7));

        streams.endRecovery();

        assertThat(streams.own().sender.view()).isEqualTo(new View(2));
        assertThat(streams.own().sender.maySayNewView()).isTrue();
        assertThat(step().effects()).isEmpty();
    }

    @Test
    void c5AnOwnMessageAtTheStartIsHandledOnce() {
        streams.recover(leave(1, 2));
        streams.endRecovery();
        assertThat(streams.own().sender.view()).isEqualTo(View.ZERO);

        start();

        assertThat(handled).hasSize(1);
        assertThat(streams.past(keys.config(), keys.renewedAt(seq(4)).config())).hasSize(1);
    }

    @Test
    void u4AnOwnMessageThatWasRecoveredWithoutStartsIsKeptThoughItsTurnNeverComes() {
        Verified<MinViewChange> own = leave(1, 2);
        streams.recover(own);
        streams.startFrom(starts(4, History.from(1, 2, 1)), false);
        stable(4);

        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(20, own));
    }

    @Test
    void u4AnOwnMessageThatWasSentWithoutStartsIsKeptThoughItsTurnNeverComes() {
        Verified<MinViewChange> own = leave(1, 2);
        streams.send(own.message());
        streams.startFrom(starts(20, History.from(1, 2, 1)), false);
        stable(20);

        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(36, own));
        assertThat(streams.past(keys.config(), keys.renewedAt(seq(20)).config()))
                .hasSize(1);
    }

    /** The store lacks a message after the starts of its state, as one of version 1 may. */
    @Test
    void u4AnOwnMessageThatWasRecoveredBehindAGapIsKeptThoughItsTurnNeverComes() {
        start();
        streams.recover(leave(1, 1));
        leave(1, 2);
        Verified<MinViewChange> newest = leave(1, 3);
        streams.recover(newest);
        streams.endRecovery();

        streams.startFrom(starts(4, History.from(1, 4, 1)), false);
        stable(4);

        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(20, newest));
    }

    @Test
    void u4AnOwnMessageThatIsHandledLateDoesNotDisplaceTheNewest() {
        start();
        Verified<MinViewChange> late = leave(1, 1);
        leave(1, 2);
        Verified<MinViewChange> newest = leave(1, 3);
        streams.recover(newest);
        streams.endRecovery();

        accept(late);

        assertThat(handled).containsExactly(late);
        streams.startFrom(starts(4, History.from(1, 4, 1)), false);
        stable(4);
        assertThat(step(streams::persistAgain).effects()).containsExactly(kept(20, newest));
    }

    @Test
    void c6TheNextEpochGetsNoStreamOfAReplacedUsig() {
        start();
        List.of(past(0), past(2)).forEach(streams::accept);
        Bytes renewal = Renewal.of(keys.config())
                .with(
                        id(0),
                        Unsigned.ROOT.toBytes(),
                        TestUsigs.of(0, 1).identity().encode())
                .encode();

        assertThat(streams.past(keys.config(), keys.config().followedBy(renewal, seq(4), Unsigned.ROOT)))
                .extracting(past -> past.envelope().sender())
                .containsExactly(2);
    }

    @Test
    void r3TheNextEpochGetsNoStreamOfARemovedReplicaAndTheOthersUnderTheirNewIds() {
        ClusterConfig four = ConfigAndKeys.of(Protocol.MINBFT, 4, 1, SMALL).config();
        start();
        List.of(past(0), past(2)).forEach(streams::accept);

        assertThat(streams.past(
                        four, ClusterChange.of(four).removeReplica(id(0)).next()))
                .extracting(past -> past.envelope().sender())
                .containsExactly(1);
    }

    @Test
    void c2ADurableCounterMovesOnlyAfterTheDraftIsStored() {
        parts = new ReplicaParts(
                keys.config(), SELF, keys.replicaSealer(1, TestUsigs.of(1).durable()), rules, view -> {});
        CertifiedSender sender = new CertifiedSender(
                parts.sealer, parts.window, parts.synchronizer, parts.mode, parts.effects, handled::add);
        MinViewChange message = new MinViewChange(SELF, new View(1));
        sender.send(message);

        assertThat(step(() -> repeat(2, () -> sender.certifyNext(at -> false))).effects())
                .containsExactly(
                        new Effect.Persist(seq(0), parts.sealer.draft(message)),
                        new Effect.Certify(parts.sealer.toCertify(message)));
        assertThat(handled).isEmpty();
    }

    @Test
    void c6AReplicaThatHasLostItsStoreHaltsRatherThanCertifyAMessage() {
        bare.handle(new Event.Recovered(new TreeMap<>(), List.of(), true, false));

        Step step = step(() -> streams.send(new MinViewChange(SELF, new View(1))));

        assertThat(step.effects()).singleElement().isInstanceOf(Effect.Halt.class);
    }

    @Test
    void aCounterInTheLogCertifiesAtOnceUnlessItIsFull() {
        TestUsigs.Counter usig = TestUsigs.of(1);
        parts = new ReplicaParts(keys.config(), SELF, keys.replicaSealer(1, usig), rules, view -> {});
        CertifiedSender sender = new CertifiedSender(
                parts.sealer, parts.window, parts.synchronizer, parts.mode, parts.effects, handled::add);
        sender.send(new MinViewChange(SELF, new View(1)));
        usig.setFull(true);
        sender.send(new MinViewChange(SELF, new View(2)));

        assertThat(handled).hasSize(1);
        assertThat(step(() -> sender.certifyNext(at -> false)).effects())
                .singleElement()
                .isInstanceOf(Effect.Certify.class);
    }
}

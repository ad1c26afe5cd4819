package dev.quorate.core.minbft;

import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.legacy.CompatibleMinBft;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.execution.PositionLog;
import dev.quorate.core.smr.replica.ProposedBytes;
import dev.quorate.core.smr.replica.ValuesCheck;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 knows of its own proposals, as the primary of views 1 and 4. Each view begins with position 1. */
final class OrderingPartsTest extends StreamParts {
    private static final View FIRST = new View(1);
    private static final View SECOND = new View(4);

    private final ProposedBytes bytes = new ProposedBytes(LIMITS);
    private final PositionLog<Slot> log = new PositionLog<>(parts.window, parts.execution, Slot::new);
    private final ValuesCheck values = parts.newValuesCheck(true);
    private final OrderedStarts starts =
            new OrderedStarts(parts, streams, new OldCopy(parts.self, parts.sealer, parts.mode, parts.effects));
    private final NormalCase ordering = new NormalCase(
            parts,
            log,
            view -> Optional.of(new Beginning(view, seq(0), List.of(batch(1).digest()))),
            values,
            streams,
            starts,
            bytes);

    private List<Long> proposes(long at) {
        return step(() -> ordering.propose(seq(at), batch(1))).sent(MinPrepare.class).stream()
                .map(prepare -> prepare.sequenceNumber().value())
                .toList();
    }

    @Test
    void aPrimaryThatWouldSkipAPositionGivesUpItsView() {
        parts.synchronizer.resume(FIRST, true);

        Step step = step(() -> ordering.propose(seq(2), batch(1)));

        assertThat(step.sent(ReplicaMessage.class)).containsExactly(new ReqViewChange(SELF, new View(2)));
    }

    @Test
    void eachViewHasItsOwnLastProposalEvenBeforeThatIsHandled() {
        assertThat(ordering.isReady()).isFalse();
        parts.synchronizer.resume(FIRST, true);
        proposes(1);
        proposes(2);

        parts.synchronizer.resume(SECOND, true);

        assertThat(proposes(1)).containsExactly(1L);
        assertThat(proposes(2)).containsExactly(2L);
    }

    @Test
    void c4AProposalFromBeforeARestartCountsInItsViewOnly() {
        streams.own().sender.resume(prepare(1, 5).message(), 9);

        assertThat(ordering.proposed(FIRST)).isEqualTo(seq(5));
        assertThat(ordering.proposed(SECOND)).isEqualTo(seq(0));
    }

    @Test
    void c4OwnProposalsThatAreHandledLateTakeNothingBack() {
        ordering.onPrepare(prepare(1, 3));
        ordering.onPrepare(prepare(1, 2));
        ordering.onPrepare(prepare(0, 7));

        assertThat(ordering.proposed(FIRST)).isEqualTo(seq(3));
    }

    @Test
    void aViewStartsAtItsBeginningThoughALaterCheckpointIsStable() {
        stable(4);

        assertThat(ordering.proposed(FIRST)).isEqualTo(seq(0));
    }

    /** The stream of replica 0 holds more ignored messages than another replica could read. */
    private void overfillAStream() {
        Verified<MinPast> ignored = next(new MinPast(id(0), Bytes.wrap(new byte[64 << 10])));
        repeat(300, () -> streams.of(id(0)).capacity.addIgnored(ignored));
    }

    private Beginning firstBeginning() {
        return new Beginning(FIRST, seq(0), List.of(batch(1).digest()));
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 0"})
    void aNewPrimaryPassesOverWhatIsCommittedUnlessAStreamIsOverfull(boolean isOverfull, long passed) {
        parts.synchronizer.resume(FIRST, false);
        Verified<MinPrepare> prepare = prepare(0, 1);
        ordering.onPrepare(prepare);
        ordering.onCommit(commit(2, prepare));
        if (isOverfull) {
            overfillAStream();
        }

        ordering.skipCommitted(firstBeginning());

        assertThat(ordering.proposed(FIRST)).isEqualTo(seq(passed));
    }

    @Test
    void aNewPrimaryThatCanNeitherPassOverAStablePositionNorProposeItGivesUpItsView() {
        ViewChangeHandler viewChanges = new ViewChangeHandler(parts, rules, log);
        viewChanges.connect(streams, ordering, null);
        start();
        parts.synchronizer.resume(FIRST, false);
        accept(leave(1, 1));
        List<Signed<MinAccept>> accepts = IntStream.of(0, 2)
                .mapToObj(from -> Unsigned.quoted(
                        new MinAccept(id(from), FIRST, firstBeginning().digest())))
                .toList();
        viewChanges.onBegin(next(new MinBegin(id(0), firstBeginning(), accepts)));
        overfillAStream();
        assertThat(step(viewChanges::proceed).effects()).isEmpty();

        stable(4);

        assertThat(step(viewChanges::proceed).sent(ReplicaMessage.class))
                .containsExactly(new ReqViewChange(SELF, new View(2)));
    }

    @Test
    void p9OnlyNewProposalsCountAgainstWindowBytes() {
        int all = (int) (LIMITS.sectionBytes() + LIMITS.maxProposalBytes());
        int rest = 80_000;
        LongStream.range(0, all / rest).forEach(i -> bytes.add(FIRST, seq(1), rest));
        int free = all % rest;

        ordering.onPrepare(prepare(1, 1));
        assertThat(bytes.fits(FIRST, seq(3), free)).isTrue();
        ordering.onPrepare(prepare(1, 2));
        assertThat(bytes.fits(FIRST, seq(3), free)).isFalse();
    }

    @Test
    void aProposalThatComesAfterItsVotesIsCommittedAtOnce() {
        parts.synchronizer.resume(FIRST, false);
        Verified<MinPrepare> prepare = prepare(0, 1);
        ordering.onCommit(commit(2, prepare));

        assertThat(step(() -> ordering.onPrepare(prepare)).notices(Notice.Committed.class))
                .hasSize(1);
    }

    @Test
    void x4VotesOutsideTheLogTakeNoSlot() {
        Verified<MinPrepare> far = prepare(0, 9);

        ordering.onPrepare(far);
        ordering.onCommit(commit(2, far));

        assertThat(log.size()).isZero();
    }

    @Test
    void x4AServiceThatIsAWindowOfBytesBehindIsAskedAgainAfterItHasJudged() {
        values.of(seq(2), batchOf(1 << 20), false, new ValuesCheck.Judgement());
        assertThat(step(() -> ordering.onPrepare(prepare(0, 3))).of(Effect.Judge.class))
                .isEmpty();

        ordering.onJudged(new Event.Judged(seq(2), ROOT, true));

        assertThat(step(ordering::voteForHeld).of(Effect.Judge.class)).hasSize(1);
    }

    // --- the starts of the streams

    /** It moves the start of stream 0 to that counter. */
    private MinStarts startsAt(long counter) {
        return new MinStarts(id(2), certificate(8, counter, 1, 1));
    }

    @Test
    void u6ProposedStartsMakeTheirCheckpointStable() {
        Batch batch = Batches.of(next(startsAt(5)));

        ordering.onPrepare(next(new MinPrepare(id(0), View.ZERO, seq(7), batch.digest(), 0, Optional.of(batch))));

        assertThat(parts.window.low()).isEqualTo(seq(8));
    }

    @Test
    void u6APrimaryOrdersOverdueStartsOneAtATimeInEachView() {
        starts.onStarts(startsAt(33));
        assertThat(ordering.ownBatch(seq(1))).isEmpty();
        starts.onTick();

        starts.onStarts(startsAt(34));
        assertThat(ordering.ownBatch(seq(1))).isPresent();
        assertThat(ordering.ownBatch(seq(2))).isEmpty();
        starts.onTick();

        ordering.onEntered();
        assertThat(ordering.ownBatch(seq(1))).isPresent();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, true"})
    void u6APrimaryOrdersItsOwnStartsOnceInAWindowIfTheyMoveAStream(long counter, boolean isOrdered) {
        parts.checkpoints.learn(startsAt(counter).certificate());

        assertThat(ordering.ownBatch(seq(1)).isPresent()).isEqualTo(isOrdered);

        executeUpTo(1);
        assertThat(ordering.ownBatch(seq(2))).isEmpty();
    }

    @Test
    void u4StartsBeyondWhatItsUsigHasCertifiedStopAReplica() {
        OldCopy oldCopy = new OldCopy(parts.self, parts.sealer, parts.mode, parts.effects);

        assertThat(step(() -> oldCopy.requireCertifiedBefore(1)).effects()).isEmpty();
        assertThat(step(() -> repeat(2, () -> oldCopy.requireCertifiedBefore(2)))
                        .of(Effect.Halt.class))
                .hasSize(1);
    }

    /** The checkpoint at 4 is stable. The state at 8 has these starts, and is stored but not stable. */
    private void storeStateWithStarts(long... counters) {
        storeStateAt(4);
        stable(4, state().root(seq(4)));
        schedule(Batches.of(next(new MinStarts(id(0), certificate(4, counters)))));
        parts.execution.complete(new Event.Executed(seq(5), List.of()), View.ZERO);
        storeStateAt(8);
    }

    private void storeStateAt(long at) {
        executeUpTo(at);
        parts.checkpoints.begin(seq(at), Bookkeeping.of(Bytes.EMPTY));
        parts.checkpoints.complete(new Event.SnapshotTaken(seq(at), state()));
    }

    private static StableCertificate certificate(long at, long... counters) {
        return Unsigned.certificate(2, id -> new Checkpoint(id(id), seq(at), ROOT, History.from(counters)));
    }

    private void restart(StoreGaps gaps, Event.Recovered memory) {
        new Restart(parts, streams, new ViewChangeHandler(parts, rules, log), gaps)
                .replay(keys.config().epoch(), memory);
    }

    private static Event.Recovered storeWith(Verified<? extends Message> record) {
        return new Event.Recovered(new TreeMap<>(Map.of(seq(8), state())), List.of(record), false, false);
    }

    @Test
    void u6MessagesAreKeptUntilTheStateWithTheirStartsIsStable() {
        storeStateWithStarts(5, 1, 1);
        starts.forget();
        assertThat(streams.of(id(0)).start()).isEqualTo(1);

        stable(8, state().root(seq(8)));
        starts.forget();

        assertThat(streams.of(id(0)).start()).isEqualTo(5);
    }

    @Test
    void u4AStableStateWithStartsBeyondItsUsigStopsAReplica() {
        storeStateWithStarts(1, 2, 1);
        stable(8, state().root(seq(8)));

        assertThat(step(starts::forget).of(Effect.Halt.class)).hasSize(1);
    }

    @Test
    void c4AfterARestartAProposalBeforeTheStartStillBindsItsPrimary() {
        storeStateWithStarts(1, 2, 1);
        stable(8, state().root(seq(8)));

        restart(StoreGaps.NONE, storeWith(header(prepare(1, 3))));

        assertThat(ordering.proposed(FIRST)).isEqualTo(seq(3));
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "true, 3"})
    void onlyAStoreOfVersion1StartsItsStreamsWhereTheStableCertificateSays(boolean isOfVersion1, long start) {
        parts.checkpoints.learn(certificate(8, 3, 1, 1));
        repeat(2, () -> past(0));
        Event.Recovered memory = storeWith(prepare(0, 9));

        restart(
                (isOfVersion1 ? new CompatibleMinBft() : rules)
                        .gaps(keys.config().epoch(), memory),
                memory);

        assertThat(streams.of(id(0)).start()).isEqualTo(start);
        assertThat(handled).hasSize(isOfVersion1 ? 1 : 0);
    }

    @Test
    void u6OfCertificatesWithTheSameGainTheOneWithMoreSignersIsOrdered() {
        for (int signer = 0; signer < 3; signer++) {
            parts.checkpoints.add(next(new Checkpoint(id(signer), seq(8), ROOT, History.from(5, 1, 1))));
        }

        MinStarts ordered =
                (MinStarts) ordering.ownBatch(seq(9)).flatMap(Batch::ofReplica).orElseThrow();

        assertThat(ordered.certificate().checkpoints()).hasSize(3);
    }

    @Test
    void u6AReplicaThatIsBehindWritesOneStateInEachWindow() {
        stable(20);
        assertThat(LongStream.of(4, 8, 20).mapToObj(at -> parts.checkpoints.isDue(seq(at))))
                .containsExactly(false, true, true);

        parts.checkpoints.begin(seq(8), Bookkeeping.of(Bytes.EMPTY));
        assertThat(parts.checkpoints.isDue(seq(16))).isFalse();

        parts.checkpoints.complete(new Event.SnapshotTaken(seq(8), state()));
        assertThat(LongStream.of(12, 16).mapToObj(at -> parts.checkpoints.isDue(seq(at))))
                .containsExactly(false, true);
    }
}

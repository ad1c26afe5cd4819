package dev.quorate.core.smr.execution;

import static dev.quorate.core.RejectionReason.CONFLICTING;
import static dev.quorate.core.RejectionReason.QUOTA_EXCEEDED;
import static dev.quorate.core.RejectionReason.UNEXPECTED;
import static dev.quorate.core.Unsigned.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.FetchBatch;
import dev.quorate.core.message.FetchCommitted;
import dev.quorate.core.message.ProposedValues;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How a replica learns what was committed without it, step by step. {@link CatchUpTest} has whole clusters do it. */
class CatchUpStepsTest extends TestParts {
    private final Map<SequenceNumber, Batch> held = new TreeMap<>();

    /** What the protocol holds is committed. */
    private final CatchUp.Log log = new CatchUp.Log() {
        @Override
        public Optional<Digest> decided(SequenceNumber at) {
            return Optional.ofNullable(held.get(at)).map(Batch::digest);
        }

        @Override
        public Optional<Batch> batch(SequenceNumber at, Digest digest) {
            return Optional.ofNullable(held.get(at))
                    .filter(batch -> batch.digest().equals(digest));
        }
    };

    /** Returns the positions that this decides. */
    private Set<SequenceNumber> reports(int peer, long from, List<Batch> batches) {
        List<Digest> digests = batches.stream().map(Batch::digest).toList();
        return parts.catchUp
                .onCommitted(sealed(new Committed(id(peer), seq(from), digests)), log)
                .keySet();
    }

    private Set<SequenceNumber> twoReport(long from, List<Batch> batches) {
        reports(2, from, batches);
        return reports(3, from, batches);
    }

    private boolean comes(long at, Batch batch) {
        return parts.catchUp.onBatchBody(sealed(new BatchBody(id(2), seq(at), batch)));
    }

    private static List<Batch> nulls(int count) {
        return Collections.nCopies(count, Batches.nullBatch());
    }

    private List<Long> fetched() {
        return step().sent(FetchBatch.class).stream()
                .map(fetch -> fetch.sequenceNumber().value())
                .toList();
    }

    private long budget() {
        return 4L * parts.limits.maxBatchMessageBytes();
    }

    // --- asking

    @Test
    void itAsksOtherPeersEachTimeAndEnoughOfThem() {
        use(7, SMALL);

        assertThat(step(parts.catchUp::ask).recipients()).containsExactly(3, 4, 5, 6, 0);
        assertThat(step(parts.catchUp::ask).recipients()).containsExactly(4, 5, 6, 0, 2);
    }

    @Test
    void aSmallClusterIsAskedOnce() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, SMALL), new CommonParts());

        assertThat(step(parts.catchUp::ask).recipients()).containsExactly(0, 2);
    }

    @Test
    void itAsksForWhatFollowsTheDigestsThatItKnowsWithoutAGap() {
        twoReport(1, nulls(2));
        twoReport(4, nulls(1));
        assertThat(step(parts.catchUp::ask).sent(FetchCommitted.class)).containsOnly(new FetchCommitted(SELF, seq(2)));

        reports(2, 3, nulls(1));
        assertThat(step(parts.catchUp::ask).sent(FetchCommitted.class)).containsOnly(new FetchCommitted(SELF, seq(2)));

        twoReport(3, nulls(6));
        assertThat(step(parts.catchUp::ask).effects())
                .as("the window ends at 8")
                .isEmpty();
    }

    @Test
    void minBftLearnsOnlyWhatIsStableInThisWay() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 4, 1, SMALL), new MinBftParts());
        stable(4);

        assertThat(twoReport(4, nulls(2))).containsExactly(seq(4));
    }

    @Test
    void belowTheStableCheckpointItAsksForMoreWhenItKnowsLittle() {
        stable(1000);
        twoReport(1, nulls(129));
        assertThat(step().sent(FetchCommitted.class)).isEmpty();

        executeUpTo(1);
        assertThat(step(parts.catchUp::discard).sent(FetchCommitted.class))
                .containsOnly(new FetchCommitted(SELF, seq(129)));

        executeUpTo(2);
        assertThat(step(parts.catchUp::discard).effects())
                .as("it has asked for that")
                .isEmpty();
        assertThat(parts.catchUp.committed(seq(2))).isEmpty();
    }

    // --- believing

    @Test
    void t3ItBelievesWhatTwoPeersReportAlike() {
        assertThat(reports(0, 1, List.of(batch(2)))).isEmpty();
        assertThat(reports(2, 1, List.of(batch(1)))).isEmpty();
        assertThat(reports(2, 1, List.of(batch(1)))).isEmpty();
        assertThat(reports(0, 1, List.of(batch(1)))).isEmpty();
        assertThat(step().rejections()).containsExactly(CONFLICTING);

        assertThat(reports(3, 1, List.of(batch(1)))).containsExactly(seq(1));
        assertThat(step().recipients()).as("one of those that have it").containsExactly(2);
        assertThat(reports(3, 1, List.of(batch(1)))).isEmpty();
    }

    @Test
    void x4ItKeepsNothingThatItHasExecutedOrThatIsFarAhead() {
        executeUpTo(2);
        assertThat(twoReport(2, nulls(2))).containsExactly(seq(3));
        assertThat(twoReport(8, nulls(2))).containsExactly(seq(8));

        stable(1000);
        assertThat(twoReport(258, nulls(2))).containsExactly(seq(258));
    }

    // --- batches

    @Test
    void itFetchesOnlyTheBatchesThatItLacks() {
        held.put(seq(2), batch(2));

        twoReport(1, List.of(Batches.nullBatch(), batch(2), batch(3)));

        assertThat(fetched()).containsExactly(3L);
        assertThat(parts.catchUp.committed(seq(1))).contains(Batches.nullBatch());
        assertThat(parts.catchUp.committed(seq(2))).contains(batch(2));
        assertThat(parts.catchUp.committed(seq(3))).isEmpty();
    }

    @Test
    void t2OnlyTheBatchThatWasAskedForIsTakenAndOnlyOnce() {
        twoReport(1, List.of(batch(1)));
        step();

        assertThat(List.of(comes(1, batch(2)), comes(2, batch(1)), comes(1, batch(1)), comes(1, batch(1))))
                .containsExactly(false, false, true, false);
        assertThat(step().rejections()).containsExactly(UNEXPECTED, UNEXPECTED, UNEXPECTED);
        assertThat(parts.catchUp.committed(seq(1))).contains(batch(1));
    }

    @Test
    void aBatchThatTheProtocolWantsIsNotTakenForCommitted() {
        reports(2, 1, List.of(batch(1)));

        assertThat(step(() -> parts.catchUp.want(seq(1), batch(1).digest())).recipients())
                .containsExactly(2);

        assertThat(comes(1, batch(1))).isTrue();
        assertThat(parts.catchUp.committed(seq(1))).isEmpty();
    }

    @Test
    void aProposalReplacesAFetchOnlyIfItHasTheCommittedBatch() {
        twoReport(1, List.of(batch(1)));

        parts.catchUp.onProposal(id(0), seq(1), batch(2));
        assertThat(parts.catchUp.committed(seq(1))).isEmpty();

        parts.catchUp.onProposal(id(0), seq(1), batch(1));
        assertThat(parts.catchUp.committed(seq(1))).contains(batch(1));
    }

    @Test
    void aBatchThatTheProtocolWantsIsAskedOfEachPeerInTurn() {
        parts.catchUp.want(seq(1), batch(1).digest());
        repeat(6, () -> parts.catchUp.onTick(false));

        assertThat(step().recipients()).containsExactly(2, 3, 0, 2);
    }

    @Test
    void aBatchIsWantedUntilItIsBothExecutedAndStable() {
        LongStream.of(4, 5).forEach(at -> parts.catchUp.want(seq(at), batch(1).digest()));
        executeUpTo(6);
        stable(4);

        parts.catchUp.discard();

        assertThat(List.of(comes(4, batch(1)), comes(5, batch(1)))).containsExactly(false, true);
    }

    @Test
    void x4ItFetchesFourOfTheLargestBatchesAtATimeAndMoreIfTheyAreSmall() {
        twoReport(1, IntStream.rangeClosed(1, 8).mapToObj(this::batch).toList());
        assertThat(fetched()).containsExactly(1L, 2L, 3L, 4L);

        comes(1, batch(1));

        assertThat(fetched()).containsExactly(5L, 6L);
    }

    @Test
    void x4BatchesThatWaitForExecutionCountUntilTheyAreExecuted() {
        use(
                4,
                SMALL.with(Limit.MAX_BATCH_BYTES, 1)
                        .with(Limit.MAX_BATCH_REQUESTS, 1)
                        .with(Limit.MAX_OPERATION_BYTES, 1)
                        .with(Limit.MAX_RESULT_BYTES, 1));
        Bytes encoded = Bytes.wrap(new byte[parts.limits.maxBatchMessageBytes()]);
        Batch large = new Batch(Optional.empty(), List.of(), ProposedValues.NONE, encoded, ROOT);
        twoReport(2, Collections.nCopies(7, large));
        LongStream.rangeClosed(2, 5).forEach(at -> comes(at, large));
        assertThat(fetched()).containsExactly(2L, 3L, 4L, 5L);

        twoReport(1, List.of(batch(1)));
        assertThat(fetched()).as("the next one always fits").containsExactly(1L);

        executeUpTo(3);
        stable(4);
        parts.catchUp.discard();
        comes(1, batch(1));
        assertThat(fetched()).containsExactly(6L, 7L);
    }

    /** These peers have not answered a probe for five ticks. */
    private void withQueuesAt(int... peers) {
        use(keys, new CommonParts());
        IntStream.of(peers).forEach(peer -> parts.inTransit.mark(id(peer)));
        parts.inTransit.probe((peer, name) -> {});
        repeat(5, parts.readings::onTick);
    }

    private void largeProposalComes(long at) {
        Bytes encoded = Bytes.wrap(new byte[100_000]);
        parts.catchUp.onProposal(
                id(0), seq(at), new Batch(Optional.empty(), List.of(), ProposedValues.NONE, encoded, ROOT));
    }

    @Test
    void batchesInThePrimarysQueueAreFetchedOnlyIfThatQueueStops() {
        withQueuesAt(0);
        largeProposalComes(1);
        twoReport(2, List.of(batch(2), batch(3)));
        parts.catchUp.onProposal(id(0), seq(2), batch(2));
        repeat(4, () -> parts.catchUp.onTick(false));
        assertThat(fetched()).isEmpty();

        repeat(2, () -> parts.catchUp.onTick(false));
        assertThat(fetched()).containsExactly(3L);
        assertThat(parts.catchUp.committed(seq(2))).contains(batch(2));
    }

    @Test
    void aPrimaryCannotKeepAReplicaBehindByMoreThanAWindow() {
        withQueuesAt(0);
        stable(12);
        largeProposalComes(1);
        twoReport(2, List.of(batch(2)));

        assertThat(fetched()).containsExactly(2L);
    }

    // --- giving up

    @Test
    void queuesAtTwoPeersPostponeAStateTransferByTwoRoundTrips() {
        withQueuesAt(2, 3);
        twoReport(1, List.of(batch(1)));
        repeat(19, () -> parts.catchUp.onTick(true));
        assertThat(parts.catchUp.isHopeless()).isFalse();

        parts.catchUp.onTick(true);
        assertThat(parts.catchUp.isHopeless()).isTrue();
    }

    @Test
    void itAsksAtOnceWhenItFindsItselfLeftBehind() {
        assertThat(step(() -> parts.catchUp.onTick(false)).effects()).isEmpty();
        assertThat(step(() -> parts.catchUp.onTick(true)).recipients()).hasSize(3);
        assertThat(step(() -> parts.catchUp.onTick(true)).effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"false, 4", "true, 10"})
    void itWaitsLongerForABatchThanForItsDigest(boolean knowsDigest, int ticks) {
        if (knowsDigest) {
            twoReport(1, List.of(batch(1)));
        }

        repeat(ticks - 1, () -> parts.catchUp.onTick(true));
        assertThat(parts.catchUp.isHopeless()).isFalse();
        parts.catchUp.onTick(true);
        assertThat(parts.catchUp.isHopeless()).isTrue();

        executeUpTo(1);
        parts.catchUp.onTick(true);
        assertThat(parts.catchUp.isHopeless()).isFalse();
    }

    @Test
    void itGivesUpAtOnceIfTooFewPeersHaveWhatFollows() {
        parts.catchUp.onTick(true);
        reports(0, 1, List.of());
        reports(2, 2, List.of());
        reports(3, 1, nulls(1));
        assertThat(parts.catchUp.isHopeless()).isFalse();

        reports(2, 1, List.of());
        assertThat(parts.catchUp.isHopeless()).isTrue();

        parts.catchUp.onTick(false);
        parts.catchUp.onTick(true);
        assertThat(parts.catchUp.isHopeless()).as("their answers are forgotten").isFalse();
    }

    @Test
    void aReplicaThatIsNotLeftBehindDoesNotGiveUp() {
        repeat(20, () -> parts.catchUp.onTick(false));
        twoReport(1, List.of());

        assertThat(parts.catchUp.isHopeless()).isFalse();
    }

    // --- answering

    private Step isAskedAfter(long at) {
        return step(() -> parts.catchUp.onFetchCommitted(sealed(new FetchCommitted(id(2), seq(at))), log));
    }

    private Step isAskedFor(long at, Batch batch) {
        return step(() -> parts.catchUp.onFetchBatch(sealed(new FetchBatch(id(2), seq(at), batch.digest())), log));
    }

    @Test
    void itAnswersFromWhatItHasExecutedAndWhatTheProtocolHolds() {
        schedule(batch(1));
        held.put(seq(2), batch(2));
        held.put(seq(4), batch(4));

        assertThat(isAskedAfter(0).sent(Committed.class))
                .containsExactly(new Committed(SELF, seq(1), List.of(batch(1).digest(), batch(2).digest())));
        assertThat(isAskedFor(1, batch(1)).sent(BatchBody.class))
                .containsExactly(new BatchBody(SELF, seq(1), batch(1)));
        assertThat(isAskedFor(2, batch(2)).recipients()).containsExactly(2);
        assertThat(isAskedFor(1, batch(2)).effects()).isEmpty();
    }

    @Test
    void t5AnAnswerIsBoundedAndCountsAgainstThePeersBudget() {
        LongStream.rangeClosed(1, 200).forEach(at -> held.put(seq(at), Batches.nullBatch()));
        held.put(seq(1), batch(1));
        parts.catchUp.mayGive(id(2), budget() - 128 * Digest.LENGTH);

        assertThat(isAskedAfter(0).sent(Committed.class).get(0).digests()).hasSize(128);

        assertThat(isAskedAfter(0).rejections()).containsExactly(QUOTA_EXCEEDED);
        assertThat(isAskedFor(1, batch(1)).rejections()).containsExactly(QUOTA_EXCEEDED);
        assertThat(parts.catchUp.mayGive(id(3), budget())).isTrue();
        parts.catchUp.onTick(false);
        assertThat(parts.catchUp.mayGive(id(2), budget())).isTrue();
    }
}

package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the service is given, and what becomes of its results. */
class ExecutionTest extends TestParts {
    private static final Result OK = Result.ok(Bytes.wrap(new byte[] {1}));

    @SafeVarargs
    @SuppressWarnings("varargs")
    private static Batch batchOf(Verified<Request>... requests) {
        return Batches.of(List.of(requests), 0, Bytes.EMPTY, Bytes.EMPTY);
    }

    private Step completes(long at, Result... results) {
        return step(() -> bare.complete(new Event.Executed(seq(at), List.of(results))));
    }

    private void waits(Verified<Request> request) {
        parts.pool.offer(request, 0);
    }

    private StateImage stateAt4() {
        executeUpTo(3);
        schedule(batch(1));
        return TestImages.of(
                completes(4, OK).of(Effect.TakeSnapshot.class).get(0).bookkeeping(), Bytes.EMPTY);
    }

    /** Void positions pass at once, however slow the cluster is. */
    @Test
    void aMarkerCountsAsOneBatchWhenTheViewTimeoutShrinks() {
        use(4, SMALL.with(Limit.WINDOW, 128).with(Limit.CHECKPOINT_INTERVAL, 64));
        parts.synchronizer.inherit(new Carryover.Timing(3, 0, Optional.empty(), 1_000, 0, List.of()));

        schedule(Batch.MARKER);
        LongStream.rangeClosed(1, 64).forEach(this::completes);
        assertThat(parts.synchronizer.timing().doublings()).isEqualTo(3);

        for (long at = 65; at < 65 + 31; at++) {
            schedule(Batches.nullBatch());
            completes(at);
        }
        assertThat(parts.synchronizer.timing().doublings()).isEqualTo(2);
    }

    @Test
    void eachRequestIsReportedAsScheduledAndExecutedOrAsSkipped() {
        RequestId first = request(0, 1, 1).message().id();
        RequestId early = request(0, 1, 3).message().id();

        Step step = step(() -> schedule(batchOf(request(0, 1, 1), request(0, 1, 3))));

        assertThat(step.notices(Notice.class))
                .containsExactly(
                        new Notice.RequestSkipped(early, seq(1)), new Notice.BatchScheduled(seq(1), List.of(first)));
        assertThat(completes(1, OK).notices(Notice.class)).containsExactly(new Notice.RequestExecuted(first, seq(1)));
    }

    @Test
    void aRequestThatWasSkippedIsProposedAgain() {
        waits(request(0, 1, 1));
        waits(request(0, 1, 2));
        parts.pool.nextBatch(2, 1000, (held, size) -> false, any -> true);

        schedule(batch(2));

        assertThat(parts.pool.nextBatch(2, 1000, (held, size) -> false, any -> true))
                .hasSize(2);
    }

    @Test
    void a9RequestsOfAnEvictedSessionLeaveThePool() {
        use(4, SMALL.with(Limit.SESSIONS_PER_CLIENT, 1));
        schedule(batchOf(request(0, 1, 1)));
        parts.pool.offer(request(0, 1, 2), 1);

        schedule(batchOf(request(0, 2, 1)));
        assertThat(parts.pool.isEmpty()).isTrue();

        waits(request(0, 1, 1));
        assertThat(step(() -> schedule(batchOf(request(0, 1, 1)))).notices(Notice.RequestSkipped.class))
                .hasSize(1);
        assertThat(parts.pool.isEmpty()).isTrue();
    }

    @Test
    void theAnswerToAChangeTakesItsPlaceAmongResultsThatComeInPortions() {
        Verified<Request> change = keys.clientSealer(1)
                .seal(new Request(new RequestId(new ClientId(1), 1, 1), Bytes.EMPTY, Request.Kind.CHANGE));
        schedule(batchOf(request(0, 1, 1), request(0, 1, 2), change, request(0, 1, 3)));
        Event.Executed portion = new Event.Executed(seq(1), List.of(OK));

        assertThat(completes(1, OK).of(Effect.SendToClient.class)).hasSize(1);
        assertThat(parts.execution.isCompletedBy(portion)).isFalse();
        assertThat(completes(1, OK).of(Effect.SendToClient.class))
                .extracting(reply -> reply.to().value())
                .containsExactly(0, 1);
        assertThat(parts.execution.isCompletedBy(portion)).isTrue();
    }

    @Test
    void resultsOfAnotherPositionStopTheReplica() {
        schedule(batch(1));

        assertThat(completes(2, OK).of(Effect.Halt.class)).hasSize(1);
    }

    @Test
    void nothingIsScheduledBeyondTheWindowOrDuringAnInstallation() {
        executeUpTo(8);
        assertThat(step(() -> schedule(batch(1))).effects()).isEmpty();

        stable(4);
        parts.execution.beginInstall(
                new SequenceNumber(12),
                new StateImage.Builder(Bookkeeping.of(Bytes.wrap(new byte[20])), Optional.empty()).build());
        assertThat(step(() -> schedule(batch(1))).effects()).isEmpty();
    }

    @Test
    void t8AnInstalledStateSettlesWaitingRequestsAndClearsTheHistory() {
        StateImage state = stateAt4();
        use(4, SMALL);
        executeUpTo(1);
        waits(request(0, 1, 1));

        parts.execution.install(seq(4), state);

        assertThat(parts.pool.isEmpty()).isTrue();
        assertThat(parts.execution.history().find(seq(1))).isEmpty();
        assertThat(parts.sessions.answer(request(0, 1, 1).message().id())).contains(OK);
    }

    @ParameterizedTest
    @CsvSource({"4, 0, false", "4, 1, true", "8, 0, true"})
    void theStateWithWhichAnEpochBeginsLosesTheSessionsOfRemovedClients(long at, int clients, boolean isKept) {
        StateImage state = stateAt4();
        RequestId ofClient0 = request(0, 1, 1).message().id();
        use(ConfigAndKeys.of(Protocol.PBFT, 4, clients, SMALL).renewedAt(seq(4)), new CommonParts());

        parts.execution.install(seq(at), state);

        assertThat(parts.sessions.answer(ofClient0).isPresent()).isEqualTo(isKept);
    }

    @Test
    void aStateThatIsInstalledWhileTheServiceWorksStopsTheReplica() {
        schedule(batch(1));

        assertThat(step(() -> parts.execution.install(seq(4), state())).of(Effect.Halt.class))
                .hasSize(1);
    }

    @Test
    void x4ExecutionWaitsAtACheckpointWhileUnstableStatesHoldTooManyResults() {
        use(4, SMALL.with(Limit.MAX_RESULT_BYTES, 30_000).with(Limit.KEPT_RESULT_BYTES, 65_536));
        executeUpTo(3);
        schedule(batch(1));
        completes(4, Result.ok(Bytes.wrap(new byte[20_000])));
        assertThat(parts.execution.waitsForStable()).isTrue();

        repeat(49, () -> bare.passInterval(false));
        assertThat(parts.execution.waitsForStable()).isTrue();
        bare.passInterval(false);
        assertThat(parts.execution.waitsForStable()).as("but not for ever").isFalse();
    }

    /** The states at 4 and 8 hold one and two small results, which are too many only together. */
    private void fillTwoStates() {
        use(4, SMALL.with(Limit.WINDOW, 16).with(Limit.MAX_RESULT_BYTES, 30_000).with(Limit.KEPT_RESULT_BYTES, 65_536));
        for (int state = 1; state <= 2; state++) {
            executeUpTo(4L * state - 1);
            schedule(batchOf(request(state, 1, 1)));
            completes(4L * state, Result.ok(Bytes.wrap(new byte[7_000])));
            parts.execution.onTick();
        }
    }

    @Test
    void x4TheResultsOfUnstableStatesAddUpUntilAnInstallationReplacesThem() {
        fillTwoStates();
        assertThat(parts.execution.waitsForStable()).isTrue();

        parts.execution.install(seq(4), state());

        assertThat(parts.execution.waitsForStable()).isFalse();
    }

    @Test
    void x4NothingIsRememberedOfTheResultsOfStableStates() {
        UnstableResults unstable = new UnstableResults(SMALL);
        unstable.add(seq(4), SMALL.get(Limit.KEPT_RESULT_BYTES), seq(0));

        unstable.add(seq(8), 0, seq(4));

        assertThat(unstable.areTooMany(seq(0))).isFalse();
    }

    @Test
    void x4OnlyStatesAboveTheStableOneCountUpToAQuarterOfTheKeptResults() {
        UnstableResults unstable = new UnstableResults(SMALL.with(Limit.KEPT_RESULT_BYTES, 65_536));
        unstable.add(seq(4), 1, seq(0));
        unstable.add(seq(8), 16_384, seq(0));

        assertThat(unstable.areTooMany(seq(0))).isTrue();
        assertThat(unstable.areTooMany(seq(4))).isFalse();
    }

    @Test
    void nothingIsScheduledBeyondACheckpointBeforeTheServiceHasReachedIt() {
        executeUpTo(3);
        schedule(batch(1));

        assertThat(step(() -> schedule(batch(2))).effects()).isEmpty();
        assertThat(completes(4, OK, OK).of(Effect.Halt.class))
                .as("a result too many")
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void t1AStateBringsTheEndOfItsEpochAndWhoHasRejoined(boolean isRecalled) {
        schedule(Batches.of(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY))));
        completes(1);
        StateImage state = stateAt4();
        use(4, SMALL);

        if (isRecalled) {
            parts.execution.recall(seq(4), state);
        } else {
            parts.execution.install(seq(4), state);
        }

        assertThat(parts.epochEnd.at()).isEqualTo(seq(4));
        assertThat(parts.rejoins.snapshot()).containsOnlyKeys(2);
    }

    // --- the log of positions

    @Test
    void theLogKeepsWhatIsNotExecutedDownToAWindowBelowTheStableCheckpoint() {
        PositionLog<SequenceNumber> log = new PositionLog<>(parts.window, parts.execution, at -> at);
        LongStream.of(2, 3, 5).forEach(at -> log.slot(seq(at)));
        executeUpTo(2);

        stable(8);
        log.discard();
        assertThat(log.all()).containsExactly(seq(3), seq(5));
        assertThat(log.sum(SequenceNumber::value)).isEqualTo(8);
        assertThat(log.highest(at -> at.value() < 5)).isEqualTo(seq(3));
        assertThat(log.highest(at -> false)).isEqualTo(seq(2));
        assertThat(List.of(log.reachesBeyond(seq(4)), log.reachesBeyond(seq(5))))
                .containsExactly(true, false);

        stable(12);
        log.discard();
        assertThat(log.all()).containsExactly(seq(5));
        assertThat(LongStream.of(4, 5, 20, 21).mapToObj(at -> log.accepts(seq(at))))
                .containsExactly(false, true, true, false);
    }
}

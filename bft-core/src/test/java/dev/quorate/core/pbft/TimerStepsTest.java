package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.bytes;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.seq;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.map.ChangedKeys;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a primary proposes a pulse, and when a backup misses one. */
class TimerStepsTest {
    private static final long DEADLINE = 1_000;
    private static final long SKEW = Limit.MAX_CLOCK_SKEW.defaultValue();
    private static final int TIMEOUT_TICKS = Limit.VIEW_TIMEOUT.defaultValue() / Limit.STATUS_INTERVAL.defaultValue();

    private static Steps started(int id, boolean hasTimers) {
        return Steps.replica(id, Limits.defaults())
                .on(new Event.Started(Bytes.EMPTY, hasTimers))
                .whatever();
    }

    /** The call at position 1 has set a timer. */
    private static Steps withTimer(int id) {
        return withTimer(started(id, true));
    }

    private static Steps withTimer(Steps replica) {
        Verified<Request> call = replica.request(0, 1, "set");
        Batch batch = proposals(replica.on(call)).stream().findFirst().orElse(batch(call));
        replica.whatever().commits(1, batch).whatever();
        return replica.on(new Event.Executed(
                        seq(1), List.of(Result.ok(Bytes.EMPTY)), ChangedKeys.NONE, false, List.of(), DEADLINE))
                .whatever();
    }

    private static Batch pulse(long at, long millis) {
        return Batches.pulse(seq(at), millis, Bytes.EMPTY, 1);
    }

    private static Event executed(long at, boolean hasFired, long nextDeadline) {
        return new Event.Executed(
                seq(at),
                List.of(),
                ChangedKeys.NONE,
                false,
                hasFired ? List.of(Result.ok(Bytes.EMPTY)) : List.of(),
                nextDeadline);
    }

    private static List<Batch> proposals(Steps primary) {
        return primary.step().sent(PrePrepare.class).stream()
                .map(proposal -> proposal.batch().orElseThrow())
                .toList();
    }

    private static boolean suspectsWithin(Steps backup, int ticks) {
        return IntStream.range(0, ticks)
                .anyMatch(tick ->
                        !backup.on(TICK).step().sent(ReqViewChange.class).isEmpty());
    }

    @Test
    void noPulseIsProposedOrAwaitedUntilTheLevelIsRaised() {
        ConfigAndKeys keys = ConfigAndKeys.pbft(4).atLevel(6);

        assertThat(proposals(overdue(Steps.of(0, keys)).drained())).isEmpty();
        assertThat(suspectsWithin(overdue(Steps.of(1, keys)), 8 * TIMEOUT_TICKS))
                .isFalse();
    }

    @Test
    void theFirstTurnOfABacklogIsShortFromLevel9() {
        ConfigAndKeys keys = ConfigAndKeys.pbft(4);

        assertThat(proposals(overdue(Steps.of(0, keys)).drained()))
                .extracting(pulse -> pulse.values().timerTurn())
                .containsExactly(1);
        assertThat(proposals(overdue(Steps.of(0, keys.atLevel(8))).drained()))
                .extracting(pulse -> pulse.values().timerTurn())
                .containsExactly(0);
    }

    private static Steps overdue(int id, int timersPerBatch) {
        return overdue(Steps.replica(id, Limits.defaults().with(Limit.TIMERS_PER_BATCH, timersPerBatch)));
    }

    private static Steps overdue(Steps replica) {
        return withTimer(replica.on(new Event.Started(Bytes.EMPTY, true)).whatever())
                .clock(DEADLINE + SKEW);
    }

    @Test
    void aPausedTimerCausesNeitherAPulseNorASuspicion() {
        assertThat(proposals(overdue(0, 1).drained())).isNotEmpty();
        assertThat(proposals(overdue(0, 0).drained())).isEmpty();
        assertThat(suspectsWithin(overdue(1, 1), 8 * TIMEOUT_TICKS)).isTrue();
        assertThat(suspectsWithin(overdue(1, 0), 8 * TIMEOUT_TICKS)).isFalse();
    }

    @Test
    void aPausedTimerIsNoWorkThatCouldMakeAReplicaLookStalled() {
        assertThat(overdue(1, 1).on(TICK).whatever().status().hasOrderable()).isTrue();
        assertThat(overdue(1, 0).on(TICK).whatever().status().hasOrderable()).isFalse();
    }

    @Test
    void thePrimaryProposesOnePulseAtTheDeadlineAndThenRests() {
        Steps primary = withTimer(0);
        assertThat(proposals(primary.clock(DEADLINE - 1).on(TICK))).isEmpty();
        assertThat(proposals(primary.clock(DEADLINE).drained())).containsExactly(pulse(2, DEADLINE));
        assertThat(proposals(primary.on(TICK))).isEmpty();
        primary.commits(2, pulse(2, DEADLINE)).whatever();
        assertThat(proposals(primary.on(executed(2, true, Event.NO_DEADLINE)))).isEmpty();
        assertThat(proposals(primary.clock(10 * SKEW).on(TICK))).isEmpty();
    }

    @Test
    void onlyABacklogGetsSeveralPulsesInAStatusInterval() {
        Steps primary = withTimer(0).clock(DEADLINE).drained().whatever();
        primary.commits(2, pulse(2, DEADLINE)).whatever();
        Batch longer = Batches.pulse(seq(3), DEADLINE, Bytes.EMPTY, 4);
        assertThat(proposals(primary.on(executed(2, true, DEADLINE)))).containsExactly(longer);
        primary.commits(3, longer).whatever().clock(DEADLINE + 5);
        assertThat(proposals(primary.on(executed(3, true, DEADLINE + 1)))).isEmpty();
        assertThat(proposals(primary.on(TICK))).containsExactly(Batches.pulse(seq(4), DEADLINE + 5, Bytes.EMPTY, 4));
        assertThat(pulse(2, DEADLINE).values().seed())
                .isNotEqualTo(pulse(3, DEADLINE).values().seed());
    }

    @Test
    void aBatchWithCallsNeedsNoPulse() {
        Steps primary = withTimer(0).clock(DEADLINE);
        Verified<Request> call = primary.request(0, 2, "any");
        assertThat(proposals(primary.on(call)))
                .containsExactly(Batches.of(List.of(call), DEADLINE, Bytes.EMPTY, Bytes.EMPTY, 1));
    }

    @Test
    void aBackupSuspectsASilentPrimaryOnlyAfterThePermittedSkew() {
        Steps backup = withTimer(1);
        assertThat(suspectsWithin(backup.clock(DEADLINE + SKEW - 1), 5 * TIMEOUT_TICKS))
                .isFalse();
        assertThat(suspectsWithin(backup.clock(DEADLINE + SKEW), TIMEOUT_TICKS - 1))
                .isFalse();
        assertThat(suspectsWithin(backup, 3)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBusyPrimaryStaysOnlyIfTimersFire(boolean fire) {
        Steps backup = withTimer(1).clock(DEADLINE + SKEW);
        boolean suspects = false;
        for (int at = 2; at < 24 && !suspects; at++) {
            backup.commits(at, fire ? pulse(at, DEADLINE) : Batches.nullBatch()).whatever();
            suspects = suspectsWithin(backup.on(executed(at, fire, DEADLINE)).whatever(), TIMEOUT_TICKS / 4);
        }
        assertThat(suspects).isEqualTo(!fire);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBackupInsistsOnAProposalThatMayHaveSetATimer(boolean hasTimers) {
        Steps backup = started(1, hasTimers);
        backup.after(prePrepare(0, 1, batch(backup.request(0, 1, "set"))));
        assertThat(suspectsWithin(backup, 2 * TIMEOUT_TICKS)).isEqualTo(hasTimers);
    }

    @Test
    void aPulseFromTheFutureGetsNoVote() {
        assertThat(withTimer(1).on(prePrepare(0, 2, pulse(2, SKEW))).step().sent(Prepare.class))
                .hasSize(1);
        assertThat(withTimer(1).on(prePrepare(0, 2, pulse(2, SKEW + 1))).step().sent(Prepare.class))
                .isEmpty();
    }

    @Test
    void pulsesAndRequestsForReceiptsAreValid() {
        ConfigAndKeys keys = ConfigAndKeys.pbft(4);
        MessageValidator validator = new MessageValidator(keys.config(), message -> Optional.empty());
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), bytes("call"), Request.Kind.RECEIPT);
        for (Batch batch : List.of(pulse(1, 5), batch(keys.clientSealer(0).seal(request)))) {
            Verified<PrePrepare> sealed = keys.replicaSealer(0).seal(prePrepare(0, 1, batch));
            assertThat(sealed.message().batch().orElseThrow().requests()).isEqualTo(batch.requests());
            assertThat(
                            validator.validate(sealed.frame(), new Peer.OfReplica(new ReplicaId(0)))
                                    instanceof Validation.Accepted)
                    .isTrue();
        }
    }

    /** Otherwise this backup would ask for the next view alone, and wait for as long as no client calls. */
    @Test
    void aLateProposalIsRepeatedUnlessARequestWillEndTheView() {
        Steps backup = started(1, true);
        Batch batch = batch(backup.request(0, 1, "a"));
        backup.on(prePrepare(0, 1, batch)).whatever().clock(2 * SKEW);
        assertThat(suspectsWithin(backup, 2 * TIMEOUT_TICKS)).isTrue();
        assertThat(proposals(backup.on(Steps.status(3, 0, 0)))).containsExactly(batch);

        backup.on(backup.request(0, 1, "a")).whatever().on(TICK).whatever();
        assertThat(proposals(backup.on(Steps.status(3, 0, 0)))).isEmpty();
    }
}

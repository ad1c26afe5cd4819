package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Unsigned;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.Retention;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.smr.state.TestImages;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Client 0 makes a call and falls silent, while the calls of client 1 move the agreed time. */
class ExpiringResultsTest extends TestParts {
    private static final long PERIOD = 1000L * Limit.KEPT_RESULT_SECONDS.defaultValue();
    private static final Result OK = Result.ok(Bytes.wrap(new byte[] {1}));
    private static final Result GONE = Result.error(Result.Outcome.NUMBER_TOO_OLD);

    private void order(int client, int number, long millis) {
        schedule(Batches.of(List.of(request(client, 1, number)), millis, Bytes.EMPTY, Bytes.EMPTY));
    }

    private Step complete() {
        return step(() ->
                bare.complete(new Event.Executed(parts.execution.executed().next(), List.of(OK))));
    }

    private Step call(int client, int number, long millis) {
        order(client, number, millis);
        return complete();
    }

    private Result answer(int number) {
        return parts.sessions.answer(request(0, 1, number).message().id()).orElseThrow();
    }

    private void passTimeout() {
        repeat((int) SMALL.ticks(Limit.CLIENT_TIMEOUT) + 2, parts.execution::onTick);
    }

    /** What the replicated state holds. */
    private Result lateAnswer(int number) {
        passTimeout();
        return answer(number);
    }

    private static StateImage stateOf(Step step) {
        return TestImages.of(step.of(Effect.TakeSnapshot.class).get(0).bookkeeping(), Bytes.EMPTY);
    }

    @Test
    void aResultOutlastsAnOutageByAWholePeriodAndItsCallNeverRunsAgain() {
        call(0, 1, PERIOD);
        call(1, 1, 100 * PERIOD);
        call(1, 2, 101 * PERIOD - 1);
        assertThat(lateAnswer(1)).isEqualTo(OK);

        call(1, 3, 101 * PERIOD);

        assertThat(lateAnswer(1)).isEqualTo(GONE);
        assertThat(step(() -> order(0, 1, 101 * PERIOD)).notices(Notice.RequestSkipped.class))
                .hasSize(1);
    }

    @Test
    void onlyASweepThatDropsResultsIsReported() {
        call(0, 1, PERIOD);

        assertThat(step(() -> order(1, 1, 2 * PERIOD)).notices(Notice.ResultsExpired.class))
                .isEmpty();
        assertThat(step(() -> order(1, 2, 3 * PERIOD)).notices(Notice.ResultsExpired.class))
                .containsExactly(new Notice.ResultsExpired(seq(3)));
    }

    @Test
    void aSessionInUseKeepsItsOlderResults() {
        call(0, 1, PERIOD);
        call(1, 1, 2 * PERIOD);
        call(0, 2, 3 * PERIOD);

        assertThat(lateAnswer(1)).isEqualTo(OK);
    }

    @Test
    void aSlowServiceDropsTheSameResultsAndTheSessionGoesOn() {
        order(0, 1, PERIOD);
        order(1, 1, 2 * PERIOD);
        order(1, 2, 3 * PERIOD);
        order(0, 2, 3 * PERIOD);
        repeat(4, this::complete);

        assertThat(List.of(lateAnswer(1), lateAnswer(2))).containsExactly(GONE, OK);
    }

    @Test
    void aStateBringsItsLastSweep() {
        executeUpTo(2);
        call(0, 1, PERIOD);
        StateImage state = stateOf(call(1, 1, 2 * PERIOD));
        use(4, SMALL);
        parts.execution.install(seq(4), state);

        call(1, 2, 3 * PERIOD - 1);
        assertThat(lateAnswer(1)).isEqualTo(OK);
        call(1, 3, 3 * PERIOD);
        assertThat(lateAnswer(1)).isEqualTo(GONE);
    }

    @Test
    void resultsOfLevel5ExpireOnlyAWholePeriodAfterTheRaise() {
        use(ConfigAndKeys.of(Protocol.PBFT, 4, 2, SMALL).atLevel(5), new CommonParts());
        call(0, 1, PERIOD);
        call(1, 1, 2 * PERIOD);
        call(1, 2, 3 * PERIOD);
        StateImage state = stateOf(call(1, 3, 4 * PERIOD));
        assertThat(Bookkeeping.headOf(state).retention()).isEqualTo(Retention.NONE);
        use(4, SMALL);
        parts.execution.install(seq(4), state);
        executeUpTo(5);

        call(1, 4, 10 * PERIOD);
        assertThat(lateAnswer(1)).isEqualTo(OK);
        call(1, 5, 11 * PERIOD);
        assertThat(lateAnswer(1)).isEqualTo(GONE);
    }

    /** A faulty primary of MinBFT can have all of these adopted at once. */
    private StateImage backdateCallAndSweep() {
        call(0, 1, PERIOD);
        call(1, 1, 2 * PERIOD);
        call(1, 2, 3 * PERIOD);
        return stateOf(call(1, 3, 3 * PERIOD));
    }

    @Test
    void aBackdatedCallIsAnsweredForAsLongAsItsClientWaits() {
        backdateCallAndSweep();
        repeat((int) SMALL.ticks(Limit.CLIENT_TIMEOUT), () -> bare.passInterval(true));
        assertThat(answer(1)).isEqualTo(OK);

        call(1, 4, 4 * PERIOD);
        repeat(2, () -> bare.passInterval(true));
        assertThat(answer(1)).isEqualTo(GONE);
    }

    @Test
    void anExpiredResultIsInNoStateButOutlastsTheEpoch() {
        StateImage state = backdateCallAndSweep();
        Bytes renewal = Renewal.of(keys.config()).encode();
        StableCertificate end = Unsigned.certificate(3, id -> new Checkpoint(id(id), seq(8), Unsigned.ROOT));
        Carryover carried = new Step(bare.handle(new Event.Received(sealed(new Handover(id(0), end, renewal)))))
                .of(Effect.EndEpoch.class)
                .get(0)
                .memory()
                .carryover();
        use(4, SMALL);
        parts.execution.install(seq(4), state);
        assertThat(answer(1)).isEqualTo(GONE);

        bare.inherit(carried);
        parts.execution.install(seq(4), state);
        assertThat(answer(1)).isEqualTo(OK);
        assertThat(lateAnswer(1)).isEqualTo(GONE);
    }

    @Test
    void expiredResultsAreBoundedAndAGreedyClientDisplacesOnlyItsOwn() {
        use(4, Limits.defaults().with(Limit.MAX_RESULT_BYTES, 40_000).with(Limit.KEPT_RESULT_BYTES, 65_536));
        Result large = Result.ok(Bytes.wrap(new byte[40_000]));
        call(0, 1, PERIOD);
        for (int round = 1; round <= 2; round++) {
            order(2, round, 3L * round * PERIOD);
            bare.complete(new Event.Executed(parts.execution.scheduled(), List.of(large)));
            call(1, 2 * round - 1, (3 * round + 1) * PERIOD);
            call(1, 2 * round, (3 * round + 2) * PERIOD);
        }

        assertThat(answer(1)).isEqualTo(OK);
        assertThat(parts.sessions.answer(request(2, 1, 1).message().id())).contains(GONE);
        assertThat(parts.sessions.answer(request(2, 1, 2).message().id())).contains(large);
    }

    @Test
    void theDefaultCoversEveryTimeoutAndSkew() {
        assertThat(PERIOD).isGreaterThanOrEqualTo(Limit.CLIENT_TIMEOUT.max() + 3L * Limit.MAX_CLOCK_SKEW.max());
    }
}

package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.Voting;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a backup keeps of the proposals that it judges. */
class ValuesCheckTest extends TestParts {
    private ValuesCheck.Verdict commit(long at, long timeMillis) {
        ValuesCheck check = parts.newValuesCheck(false);
        ValuesCheck.Judgement judgement = new ValuesCheck.Judgement();
        Batch batch = Batches.of(List.of(request(0, 1, at)), timeMillis, Bytes.EMPTY, Bytes.EMPTY);
        ValuesCheck.Verdict verdict = check.of(seq(at), batch, false, judgement);
        check.onCommitted(judgement);
        return verdict;
    }

    @Test
    void aRefusalThatOthersOutvoteIsReportedWithItsAgeUntilTheReplicaAgreesAgain() {
        parts.readings.onClock(1_000_000);

        assertThat(commit(1, 100_000)).isEqualTo(ValuesCheck.Verdict.TOO_LATE);
        assertThat(bare.voting()).isEqualTo(new Voting(false, 1, 900_000));

        assertThat(commit(2, 1_000_000)).isEqualTo(ValuesCheck.Verdict.ACCEPTED);
        assertThat(bare.voting().refusals()).isZero();
    }

    @Test
    void aPrimaryForgetsItsRefusalsWhenItsOwnProposalCommits() {
        parts.refusedProposals.onOutvoted(0);
        parts.synchronizer.enter(new View(1));

        parts.newValuesCheck(false).onCommitted(new ValuesCheck.Judgement());

        assertThat(bare.voting().refusals()).isZero();
    }

    /** The overhead of one batch's operations is a quarter of the bytes that may wait for the service. */
    @Test
    void x4EmptyOperationsThatWaitForAJudgementCountWithTheirOverhead() {
        use(4, SMALL.with(Limit.WINDOW_BYTES, 1 << 20));
        ValuesCheck check = parts.newValuesCheck(true);
        Batch batch = Batches.of(Collections.nCopies(512, request(0, 1, 1)), 0, Bytes.EMPTY, Bytes.EMPTY);

        Step step = step(() -> repeat(8, () -> check.of(seq(1), batch, false, new ValuesCheck.Judgement())));

        assertThat(step.of(Effect.Judge.class)).hasSize(4);
    }
}

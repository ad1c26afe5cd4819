package dev.quorate.core.smr.execution;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What pulses and the kinds of requests lead to when their batch is given to the service. */
class SchedulingTest extends TestParts {
    SchedulingTest() {
        use(keys, new CommonParts());
    }

    private Batch batchOf(long number, Request.Kind kind) {
        Request request = new Request(new RequestId(new ClientId(0), 1, number), Bytes.EMPTY, kind);
        return Batches.of(List.of(keys.clientSealer(0).seal(request)), 5, Bytes.EMPTY, Bytes.EMPTY);
    }

    private boolean firesTimers(Batch batch) {
        return step(() -> schedule(batch))
                .of(Effect.Execute.class)
                .get(0)
                .timers()
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"4, OPERATION, true", "4, RECEIPT, true", "4, CHECKPOINT, false", "3, OPERATION, false"})
    void fromLevel4OnTimersFireBesideCallsOfTheService(int level, Request.Kind kind, boolean fires) {
        use(keys.atLevel(level), new CommonParts());
        assertThat(firesTimers(batchOf(1, kind))).isEqualTo(fires);
    }

    @Test
    void aPulseFiresTimersAndANullBatchDoesNot() {
        assertThat(firesTimers(Batches.pulse(seq(1), 5, Bytes.EMPTY))).isTrue();
        assertThat(firesTimers(Batches.nullBatch())).isFalse();
    }

    @Test
    void aProofAfterAPulseNeedsANewCheckpoint() {
        schedule(Batches.pulse(seq(1), 5, Bytes.EMPTY));
        schedule(batchOf(1, Request.Kind.CHECKPOINT));
        assertThat(parts.execution.checkpointRequests().wanted()).isEqualTo(seq(4));
    }

    @Test
    void closingASessionIsNotReportedAsARequest() {
        Verified<Request> call = request(0, 1, 1);
        Request close = new Request(new RequestId(new ClientId(0), 1, 2), Bytes.EMPTY, Request.Kind.CLOSE);
        schedule(Batches.of(List.of(call, keys.clientSealer(0).seal(close)), 5, Bytes.EMPTY, Bytes.EMPTY));
        assertThat(step().notices(Notice.BatchScheduled.class))
                .containsExactly(
                        new Notice.BatchScheduled(seq(1), List.of(call.message().id())));

        bare.complete(new Event.Executed(seq(1), List.of(Result.ok(Bytes.EMPTY))));
        assertThat(step().notices(Notice.class))
                .containsExactly(
                        new Notice.RequestExecuted(call.message().id(), seq(1)),
                        new Notice.SessionClosed(close.id(), seq(1)));
    }

    @Test
    void anInstalledStateReplacesTheBatchesThatADamagedServiceHasDropped() {
        executeUpTo(4);
        schedule(batch(1));
        parts.execution.abandon();
        assertThat(parts.execution.isInstalling()).isTrue();
        parts.execution.install(seq(4), state("mended"));

        schedule(batchOf(1, Request.Kind.CHECKPOINT));
        bare.complete(new Event.Executed(seq(5), List.of()));
        assertThat(parts.execution.executed()).isEqualTo(seq(5));
        assertThat(parts.execution.checkpointRequests().wanted()).isEqualTo(seq(4));
    }

    @ParameterizedTest
    @CsvSource({"OPERATION, false", "RECEIPT, true"})
    void theServiceLearnsWhichCallsNeedAReceipt(Request.Kind kind, boolean needsReceipt) {
        schedule(batchOf(1, kind));
        assertThat(step().of(Effect.Execute.class).get(0).operations().get(0).needsReceipt())
                .isEqualTo(needsReceipt);
    }

    @Test
    void closingASessionDropsItsWaitingRequests() {
        schedule(batch(1));
        parts.pool.offer(request(0, 1, 3), 1);
        assertThat(parts.pool.size()).isEqualTo(1);
        schedule(batchOf(2, Request.Kind.CLOSE));
        assertThat(parts.pool.size()).isZero();
    }
}

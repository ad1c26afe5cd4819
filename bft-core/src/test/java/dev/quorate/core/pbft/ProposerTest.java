package dev.quorate.core.pbft;

import static dev.quorate.core.Unsigned.ROOT;
import static dev.quorate.core.pbft.Steps.SMALL;
import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.backup;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.batchAt;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.primary;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.ViewMessages.stable;
import static dev.quorate.core.pbft.ViewMessages.wish;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the primary proposes, and when. K = 4, L = 8, and at most two proposals are open. */
class ProposerTest {
    private static final Limits LIMITS = SMALL.with(Limit.PIPELINE_DEPTH, 2).with(Limit.MAX_BATCH_REQUESTS, 1);

    private Steps primary = Steps.replica(0, LIMITS);
    private final Verified<Rejoin> rejoin = ConfigAndKeys.pbft(4)
            .replicaSealer(3)
            .seal(new Rejoin(new ReplicaId(3), 1, 0, ROOT.toBytes(), Bytes.EMPTY));

    private static List<Long> proposed(Steps step) {
        return step.sent(PrePrepare.class).stream()
                .map(proposal -> proposal.sequenceNumber().value())
                .toList();
    }

    private static ReqCheckpoint stopsAt(long at) {
        return new ReqCheckpoint(new ReplicaId(2), seq(at));
    }

    @Test
    void noMoreProposalsAreOpenThanThePipelineAllows() {
        primary.gathering();
        IntStream.range(0, 4)
                .forEach(client -> primary.on(primary.request(client, 1, "a")).whatever());

        assertThat(proposed(primary.drained())).containsExactly(1L, 2L);
        assertThat(primary.status().pendingRequests()).isEqualTo(4);
        assertThat(proposed(primary.commits(1, batch(primary.request(0, 1, "a")))))
                .containsExactly(3L);
    }

    @Test
    void whereProposalsOnlyQueueFewerAreOpen() {
        Steps deep = Steps.replica(0, Limits.defaults().with(Limit.MAX_BATCH_REQUESTS, 1));
        for (int at = 1; at <= 2; at++) {
            Verified<Request> request = deep.request(0, at, "a");
            deep.on(request).whatever().clock(at == 1 ? 1 : 5000);
            deep.commits(at, batchAt(at - 1, "", request)).whatever();
        }

        deep.gathering();
        IntStream.range(1, 4)
                .forEach(client -> deep.on(deep.request(client, 1, "a")).whatever());

        assertThat(proposed(deep.drained())).containsExactly(3L);
    }

    @Test
    void nothingIsProposedBeyondTheWindow() {
        for (int at = 1; at <= 8; at++) {
            Verified<Request> request = primary.request(0, at, "a");
            primary.on(request)
                    .whatever()
                    .commits(at, batch(request))
                    .whatever()
                    .executed(at, "")
                    .whatever();
        }

        primary.on(primary.request(0, 9, "a")).nothingElse();

        assertThat(proposed(primary.on(stable(1, 4, ROOT)))).containsExactly(9L);
    }

    @Test
    void aPrimaryThatHasLeftOrLostItsStoreProposesNothing() {
        Steps waiting = Steps.replica(1, LIMITS).after(wish(2, 1), wish(3, 1));

        waiting.on(waiting.request(0, 1, "a")).nothingElse();
        primary.hasForgotten().on(primary.request(0, 1, "a")).nothingElse();
    }

    @Test
    void c6ARejoinIsProposedOnceAndAMarkerEndsTheEpoch() {
        Batch batch = Batches.of(rejoin);
        assertThat(primary.on(rejoin).sent(PrePrepare.class)).containsExactly(prePrepare(0, 1, batch));
        primary.drained().nothingElse();
        assertThat(primary.commits(1, batch).sent(PrePrepare.class)).containsExactly(prePrepare(0, 2, Batch.MARKER));
        assertThat(proposed(primary.commits(2, Batch.MARKER))).isEmpty();
        primary.on(primary.request(0, 1, "a")).drained().nothingElse();
    }

    @Test
    void aReplicaThatStopsGetsAMarker() {
        primary.on(stopsAt(3)).nothingElse();
        primary.on(stopsAt(0)).nothingElse();
        assertThat(primary.on(stopsAt(2)).sent(PrePrepare.class)).containsExactly(prePrepare(0, 1, Batch.MARKER));
        primary.commits(1, Batch.MARKER).whatever();
        primary.on(stable(1, 4, ROOT)).whatever();
        assertThat(proposed(primary.afterTicks(9).on(stopsAt(5)))).isEmpty();
        assertThat(proposed(primary.afterTicks(1).on(stopsAt(4)))).isEmpty();
        assertThat(proposed(primary.on(stopsAt(5)))).containsExactly(5L);
    }

    @Test
    void aBackupThatStopsAsksItsPrimaryUntilItsStateIsStableAndStored() {
        Steps backup = Steps.replica(2, LIMITS).after(prePrepare(0, 1, batch()));
        backup.on(new Event.Stopping()).sends(0, stopsAt(1)).nothingElse();
        assertThat(backup.on(TICK).sent(ReqCheckpoint.class)).containsExactly(stopsAt(1));

        backup.after(stable(0, 4, ROOT));

        assertThat(backup.on(TICK).sent(ReqCheckpoint.class)).isEmpty();
    }

    @Test
    void theCheckpointOfAStopDiscardsNothingButTheNextOneDoes() {
        Steps backup = Steps.replica(2, LIMITS).after(prePrepare(0, 1, batch()));
        backup.on(new Event.Stopping()).whatever();

        assertThat(backup.on(stable(0, 4, ROOT)).effects()).noneMatch(Effect.Discard.class::isInstance);
        assertThat(backup.on(stable(0, 8, ROOT)).effects()).contains(new Effect.Discard(seq(8)));
    }

    @Test
    void l3ARequestBeyondItsSessionsWindowIsRejectedAndOneInTheServiceIgnored() {
        Verified<Request> request = primary.request(0, 1, "a");

        primary.on(primary.request(0, 129, "a"))
                .rejects(RejectionReason.QUOTA_EXCEEDED)
                .nothingElse();
        primary.on(request)
                .whatever()
                .commits(1, batch(request))
                .whatever()
                .on(request)
                .nothingElse();
    }

    @Test
    void aClientIsToldWhichSessionItMayUse() {
        Verified<Request> question = primary.request(0, 7, RequestId.QUESTION, "");

        primary.on(question)
                .replies(
                        question.message().id(),
                        Result.ok(Bytes.wrap(ByteBuffer.allocate(8).putLong(7).array())))
                .nothingElse();
    }
}

package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.batchAt;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.Steps.status;
import static dev.quorate.core.pbft.ViewMessages.viewChange;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Status;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a replica withholds a vote or a repetition, and when its proposal binds it. */
class VotesAndRepeatsTest {
    private final Steps backup = Steps.backup(1);
    private final Batch batch = batch(backup.request(0, 1, "a"));

    @Test
    void aJudgementThatComesAfterTheViewWasLeftLeadsToNoVote() {
        Steps judging = Steps.predicting(2);
        Batch predicted = batchAt(0, "p", judging.request(0, 1, "a"));
        judging.on(prePrepare(0, 1, predicted)).judges(1, predicted, "p");
        judging.after(viewChange(0, 1), viewChange(3, 1));

        judging.judged(1, predicted, true).nothingElse();
    }

    @ParameterizedTest
    @CsvSource({"1, true", "4, false"})
    void aProposalBindsOnlyAPrimaryThatIsAQuorumByItself(int replicas, boolean binds) {
        ConfigAndKeys cluster = ConfigAndKeys.of(Protocol.PBFT, replicas, 4, Steps.SMALL);
        PbftReplica primary =
                new PbftReplica(cluster.config(), new ReplicaId(0), cluster.replicaSealer(0), false, new PbftParts());
        Request request = new Request(new RequestId(new ClientId(0), 1, 1), Bytes.EMPTY);
        List<Effect> effects = new ArrayList<>(
                primary.handle(new Event.Received(cluster.clientSealer(0).seal(request))));
        effects.addAll(primary.handle(new Event.Drained(0)));
        Step step = new Step(effects);

        assertThat(step.of(Effect.Persist.class).get(0).binds()).isEqualTo(binds);
        assertThat(step.notices(Notice.Committed.class)).hasSize(binds ? 1 : 0);
    }

    @Test
    void aReplicaInDoubtProposesInALaterView() {
        backup.recovers(Map.of(AbstentionRange.CELL, new AbstentionRange(0, View.ZERO, seq(2)).encode()))
                .whatever();
        backup.after(viewChange(0, 1), viewChange(2, 1));

        assertThat(backup.on(backup.request(0, 1, "a")).sent(PrePrepare.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"false, 64", "true, 0"})
    void aPeerThatIsAheadGetsThePreparesOf64PositionsUnlessItWaitsForTheView(boolean waits, int prepares) {
        for (int at = 1; at <= 65; at++) {
            backup.after(prePrepare(0, at, Batches.nullBatch()));
        }
        backup.afterTicks(1);

        assertThat(backup.on(new Status(new ReplicaId(2), View.ZERO, waits, seq(0), seq(65)))
                        .sent(Prepare.class))
                .hasSize(prepares);
    }

    @Test
    void everyOpenProposalIsRepeated() {
        backup.after(prePrepare(0, 1, batch), prePrepare(0, 2, batch)).afterTicks(1);

        assertThat(backup.on(status(3, 0, 0)).sent(PrePrepare.class)).hasSize(2);
    }
}

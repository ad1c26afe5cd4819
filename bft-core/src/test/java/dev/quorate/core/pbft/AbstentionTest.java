package dev.quorate.core.pbft;

import static dev.quorate.core.pbft.Steps.TICK;
import static dev.quorate.core.pbft.Steps.batch;
import static dev.quorate.core.pbft.Steps.commit;
import static dev.quorate.core.pbft.Steps.prePrepare;
import static dev.quorate.core.pbft.Steps.prepare;
import static dev.quorate.core.pbft.Steps.seq;
import static dev.quorate.core.pbft.Steps.status;
import static dev.quorate.core.pbft.ViewMessages.viewChange;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A replica has crashed in view 0, and is in doubt up to position 2. */
class AbstentionTest {
    private static final Map<String, Bytes> CELLS =
            Map.of(AbstentionRange.CELL, new AbstentionRange(0, View.ZERO, seq(2)).encode());

    private final Steps backup = Steps.backup(1);
    private final Steps primary = Steps.primary();
    private final Verified<Request> request = backup.request(0, 1, "a");
    private final Batch batch = batch(request);

    @Test
    void aBackupCommitsWithoutItsPrepareAndAsksForNoView() {
        backup.recovers(CELLS).whatever();

        backup.on(prePrepare(0, 1, batch)).nothingElse();
        backup.on(prepare(2, 0, 1, batch)).nothingElse();
        backup.on(prepare(3, 0, 1, batch))
                .persists(prePrepare(0, 1, batch))
                .persists(prepare(2, 0, 1, batch))
                .persists(prepare(3, 0, 1, batch))
                .broadcasts(commit(1, 0, 1, batch));
        assertThat(backup.afterTicks(2).on(TICK).sent(ReqViewChange.class)).isEmpty();
    }

    @Test
    void theDoubtEndsWithItsWindow() {
        backup.recovers(CELLS).whatever();

        backup.on(prePrepare(0, 2, batch)).nothingElse();
        assertThat(backup.on(prePrepare(0, 3, batch)).sent(Prepare.class)).hasSize(1);
    }

    @Test
    void theDoubtOfAnotherEpochDoesNotCount() {
        backup.recovers(Map.of(AbstentionRange.CELL, new AbstentionRange(1, View.ZERO, seq(2)).encode()))
                .whatever();

        assertThat(backup.on(prePrepare(0, 1, batch)).sent(Prepare.class)).hasSize(1);
    }

    @Test
    void aStoredProposalIsNoProofOfAnEarlierVote() {
        backup.recovers(CELLS, prePrepare(0, 1, batch)).whatever().afterTicks(1);

        assertThat(backup.on(status(2, 0, 0)).sent(Prepare.class)).isEmpty();
    }

    @Test
    void aBackupAsksForAViewOnceItsPrepareIsMissed() {
        backup.recovers(CELLS).whatever().after(prePrepare(0, 1, batch));

        assertThat(backup.on(TICK).sent(ReqViewChange.class)).isEmpty();
        assertThat(backup.on(TICK).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aPrimaryProposesNothingAndResigns() {
        primary.recovers(CELLS).whatever();

        primary.on(request).nothingElse();
        assertThat(primary.on(TICK).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aPrimaryResignsOnlyIfItNeedsTheBackupThatAsks() {
        primary.on(request).whatever().after(new ReqViewChange(new ReplicaId(1), new View(1)));
        assertThat(primary.afterTicks(2).on(TICK).sent(ReqViewChange.class)).isEmpty();

        primary.on(new Event.PeerDisconnected(new ReplicaId(3))).whatever();
        assertThat(primary.on(TICK).sent(ViewChange.class)).hasSize(1);
    }

    @Test
    void aProposalIsRepeatedToAPeerThatHasVotedButNotCommitted() {
        primary.on(request)
                .whatever()
                .after(prepare(1, 0, 1, batch), prepare(2, 0, 1, batch), commit(2, 0, 1, batch))
                .afterTicks(1);

        assertThat(primary.on(status(1, 0, 0)).sent(PrePrepare.class)).hasSize(1);
        assertThat(primary.on(status(2, 0, 0)).sent(PrePrepare.class)).isEmpty();
    }

    @Test
    void aProposalIsNotRepeatedToAPeerThatHasVotedWhileItIsUnpreparedHere() {
        primary.on(request).whatever().after(prepare(1, 0, 1, batch)).afterTicks(1);

        assertThat(primary.on(status(1, 0, 0)).sent(PrePrepare.class)).isEmpty();
        assertThat(primary.on(status(2, 0, 0)).sent(PrePrepare.class)).hasSize(1);
    }

    @Test
    void aPrimaryDoesNotResignForLackOfVotersBeforeItsViewHasBegun() {
        Batch missing = batch(backup.request(0, 2, "b"));
        backup.after(prePrepare(0, 1, batch)).afterTicks(1);
        backup.after(viewChange(0, 1, ViewMessages.prepared(0, 2, missing, 2, 3)), viewChange(2, 1));
        backup.after(new ReqViewChange(new ReplicaId(2), new View(2)));
        backup.on(new Event.PeerDisconnected(new ReplicaId(3))).whatever().afterTicks(2);

        assertThat(backup.status().view()).isEqualTo(new View(1));
    }

    @Test
    void aPositionThatWasUnpreparedInTheLastViewDoesNotCountAgainstTheNextPrimary() {
        backup.after(prePrepare(0, 1, batch)).afterTicks(1).after(viewChange(0, 1), viewChange(2, 1));
        backup.on(request).whatever().after(new ReqViewChange(new ReplicaId(2), new View(2)));
        backup.on(new Event.PeerDisconnected(new ReplicaId(3))).whatever();
        assertThat(backup.on(TICK).sent(ViewChange.class)).isEmpty();
        assertThat(backup.on(TICK).sent(ViewChange.class)).hasSize(1);
    }
}

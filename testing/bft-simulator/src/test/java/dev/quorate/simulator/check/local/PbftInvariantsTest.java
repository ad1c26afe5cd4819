package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.ROOT;
import static dev.quorate.simulator.check.local.Messages.at;
import static dev.quorate.simulator.check.local.Messages.commit;
import static dev.quorate.simulator.check.local.Messages.newView;
import static dev.quorate.simulator.check.local.Messages.prepare;
import static dev.quorate.simulator.check.local.Messages.prepared;
import static dev.quorate.simulator.check.local.Messages.proposal;
import static dev.quorate.simulator.check.local.Messages.replica;
import static dev.quorate.simulator.check.local.Messages.stable;
import static dev.quorate.simulator.check.local.Messages.viewChange;
import static dev.quorate.simulator.observation.Invariant.BELOW_THE_CHECKPOINT;
import static dev.quorate.simulator.observation.Invariant.COMMITTED_STAYS;
import static dev.quorate.simulator.observation.Invariant.COMMIT_QUORUM;
import static dev.quorate.simulator.observation.Invariant.COMPLETE_VIEW_CHANGE;
import static dev.quorate.simulator.observation.Invariant.HOLDS_THE_BATCH;
import static dev.quorate.simulator.observation.Invariant.ONE_BATCH_IN_A_VIEW;
import static dev.quorate.simulator.observation.Invariant.PREPARED_BEFORE_COMMIT;
import static dev.quorate.simulator.observation.Invariant.SOUND_NEW_VIEW;
import static dev.quorate.simulator.observation.Invariant.VOTES_FOR_THE_PROPOSAL;
import static dev.quorate.simulator.observation.Invariant.WINDOW;

import dev.quorate.core.Protocol;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replica 1 of four breaks one step of PBFT's argument. */
final class PbftInvariantsTest {
    private final Script replica = new Script(Protocol.PBFT);
    private final Batch a = replica.batch(1);
    private final Batch b = replica.batch(2);

    private void prepares(long at, Batch batch) {
        replica.receives(proposal(0, at, batch), prepare(2, 0, at, batch));
        replica.sends(prepare(1, 0, at, batch));
        replica.sends(commit(1, 0, at, batch));
    }

    private void entersViewTwo(List<Batch> proposed, PreparedCertificate... prepared) {
        replica.receives(newView(2, proposed, viewChange(0, 2, prepared), viewChange(2, 2), viewChange(3, 2)))
                .enters(2);
    }

    @Test
    void aPrepareNeedsItsProposal() {
        replica.receives(proposal(0, 1, a));
        replica.breaks(VOTES_FOR_THE_PROPOSAL, "no such proposal", () -> replica.sends(prepare(1, 0, 2, a)));
    }

    @Test
    void aPrepareNeedsTheNewView() {
        replica.leavesFor(2).receives(proposal(2, 1, a));
        replica.breaks(VOTES_FOR_THE_PROPOSAL, "does not take part", () -> replica.sends(prepare(1, 2, 1, a)));
    }

    @Test
    void aPrepareNeedsTheBatch() {
        entersViewTwo(List.of(a), prepared(0, 1, a, 2, 3));
        replica.breaks(HOLDS_THE_BATCH, "without having", () -> replica.sends(prepare(1, 2, 1, a)));
    }

    @Test
    void aPrepareFollowsTheNewView() {
        entersViewTwo(List.of(a), prepared(0, 1, a, 2, 3));
        replica.receives(proposal(2, 1, b));
        replica.breaks(COMMITTED_STAYS, "demands another", () -> replica.sends(prepare(1, 2, 1, b)));
    }

    @Test
    void aPrepareIsNotAboveTheWindow() {
        prepares(Script.WINDOW, a);
        replica.breaks(WINDOW, "stable checkpoint", () -> prepares(Script.WINDOW + 1, b));
    }

    @Test
    void aPrepareIsNotBelowTheCheckpoint() {
        replica.receives(new Stable(replica(0), stable(2))).reports(new Notice.CheckpointStable(at(2), ROOT));
        prepares(3, a);
        replica.breaks(BELOW_THE_CHECKPOINT, "stable checkpoint", () -> prepares(2, b));
    }

    @Test
    void aCommitNeedsMatchingPreparesOfDistinctBackups() {
        replica.receives(
                proposal(0, 1, a), prepare(2, 0, 1, a), prepare(2, 0, 1, a), prepare(3, 0, 1, b), prepare(3, 1, 1, a));
        replica.breaks(PREPARED_BEFORE_COMMIT, "2 matching", () -> replica.sends(commit(1, 0, 1, a)));
    }

    @Test
    void aBatchIsCommittedByAQuorumInOneView() {
        prepares(1, a);
        replica.receives(commit(2, 0, 1, a), commit(3, 1, 1, a), commit(0, 0, 1, b));
        replica.breaks(COMMIT_QUORUM, "votes of 3", () -> replica.commits(0, 1, a));
    }

    @Test
    void aRestartedReplicaCountsItsOwnCommitOnlyForWhatItsStorePrepares() {
        replica.restarts(
                0,
                0,
                replica.seal(proposal(0, 1, a)),
                replica.seal(proposal(0, 2, b)),
                replica.seal(prepare(2, 0, 1, a)));
        replica.stores(replica.seal(prepare(1, 0, 1, a)));
        replica.gets(new Event.Started(Bytes.EMPTY));
        replica.receives(commit(0, 0, 1, a), commit(2, 0, 1, a)).commits(0, 1, a);
        replica.receives(prepare(2, 0, 2, b), prepare(3, 0, 2, b), commit(0, 0, 2, b), commit(2, 0, 2, b));
        replica.breaks(COMMIT_QUORUM, "votes of 3", () -> replica.commits(0, 2, b));
    }

    @Test
    void oneBatchPreparesInAView() {
        prepares(1, a);
        replica.breaks(
                ONE_BATCH_IN_A_VIEW, "has prepared", () -> replica.receives(viewChange(0, 1, prepared(0, 1, b, 2, 3))));
    }

    @Test
    void aViewChangeReportsWhatItsSenderCommittedBeforeARestart() {
        replica.receives(proposal(0, 1, a), prepare(2, 0, 1, a), prepare(3, 0, 1, a));
        replica.applies(new Effect.Broadcast(replica.seal(commit(1, 0, 1, a))));
        replica.restarts(0, 0).leavesFor(2);
        replica.breaks(COMPLETE_VIEW_CHANGE, "leaves that out", () -> replica.sends(viewChange(1, 2)));
    }

    @Test
    void aViewChangeReportsTheHighestView() {
        entersViewTwo(List.of(a), prepared(0, 1, a, 2, 3));
        replica.receives(proposal(2, 1, a), prepare(0, 2, 1, a), prepare(3, 2, 1, a))
                .sends(commit(1, 2, 1, a));
        replica.leavesFor(3);
        replica.breaks(
                COMPLETE_VIEW_CHANGE,
                "leaves that out",
                () -> replica.sends(viewChange(1, 3, prepared(0, 1, a, 2, 3))));
    }

    @Test
    void aViewChangeReportsTheStableCheckpoint() {
        replica.receives(new Stable(replica(0), stable(2)))
                .reports(new Notice.CheckpointStable(at(2), ROOT))
                .leavesFor(2);
        replica.breaks(COMPLETE_VIEW_CHANGE, "is stable", () -> replica.sends(viewChange(1, 2)));
    }

    @Test
    void aViewIsEnteredByItsNewView() {
        replica.leavesFor(2);
        replica.breaks(SOUND_NEW_VIEW, "without its NEW-VIEW", () -> replica.enters(2));
    }

    @Test
    void aNewViewThatLeavesOutWhatPreparedIsNotAccepted() {
        replica.breaks(SOUND_NEW_VIEW, "other proposals", () -> entersViewTwo(List.of(), prepared(0, 1, a, 2, 3)));
    }

    @Test
    void aNewPrimaryHoldsWhatItProposesAgain() {
        replica.leavesFor(1);
        NewView own =
                newView(1, List.of(a), viewChange(0, 1, prepared(0, 1, a, 2, 3)), viewChange(1, 1), viewChange(2, 1));
        replica.breaks(HOLDS_THE_BATCH, "without the batch", () -> replica.sends(own));
    }

    @Test
    void aViewKeepsWhatIsCommitted() {
        prepares(1, a);
        replica.receives(commit(0, 0, 1, a), commit(2, 0, 1, a))
                .commits(0, 1, a)
                .executes(1, a);
        replica.breaks(COMMITTED_STAYS, "loses a batch", () -> entersViewTwo(List.of()));
    }

    @Test
    void aViewKeepsWhatIsCommittedLaterInALowerView() {
        entersViewTwo(List.of());
        replica.receives(commit(0, 0, 1, a), commit(2, 0, 1, a), commit(3, 0, 1, a));
        replica.breaks(COMMITTED_STAYS, "loses a batch", () -> replica.commits(0, 1, a));
    }
}

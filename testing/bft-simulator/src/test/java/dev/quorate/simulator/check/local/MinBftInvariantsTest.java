package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.ROOT;
import static dev.quorate.simulator.check.local.Messages.accept;
import static dev.quorate.simulator.check.local.Messages.at;
import static dev.quorate.simulator.check.local.Messages.begin;
import static dev.quorate.simulator.check.local.Messages.minCommit;
import static dev.quorate.simulator.check.local.Messages.minNewView;
import static dev.quorate.simulator.check.local.Messages.minPrepare;
import static dev.quorate.simulator.check.local.Messages.minViewChange;
import static dev.quorate.simulator.check.local.Messages.replica;
import static dev.quorate.simulator.observation.Invariant.BELOW_THE_CHECKPOINT;
import static dev.quorate.simulator.observation.Invariant.COMMITTED_STAYS;
import static dev.quorate.simulator.observation.Invariant.COMMIT_QUORUM;
import static dev.quorate.simulator.observation.Invariant.HOLDS_THE_BATCH;
import static dev.quorate.simulator.observation.Invariant.NO_LOWER_COUNTER;
import static dev.quorate.simulator.observation.Invariant.ONE_BEGINNING;
import static dev.quorate.simulator.observation.Invariant.ONE_STREAM;
import static dev.quorate.simulator.observation.Invariant.ONE_VOTE;
import static dev.quorate.simulator.observation.Invariant.READABLE_STREAMS;
import static dev.quorate.simulator.observation.Invariant.RESTARTS;
import static dev.quorate.simulator.observation.Invariant.SENDERS_VIEW;
import static dev.quorate.simulator.observation.Invariant.SOUND_EVIDENCE;
import static dev.quorate.simulator.observation.Invariant.STARTS;
import static dev.quorate.simulator.observation.Invariant.WINDOW;

import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPast;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Event;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Verified;
import dev.quorate.simulator.observation.Invariant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Replica 1 of three breaks one step of docs/internals/minbft-argument.md. */
final class MinBftInvariantsTest {
    private final Script replica = new Script(Protocol.MINBFT);
    private final Batch a = replica.batch(1);
    private final Batch b = replica.batch(2);

    /** A CHECKPOINT that names this start for the stream of replica 0, and the first message for the others. */
    private static Checkpoint naming(int from, long at, long counter) {
        StreamPosition start = new StreamPosition(counter, Optional.empty());
        return new Checkpoint(replica(from), at(at), ROOT, List.of(start, StreamPosition.FIRST, StreamPosition.FIRST));
    }

    /** Replicas 1 and 2 leave for view 2, and its primary names both. Returns the counter of the NEW-VIEW. */
    private long viewTwoIsAnnounced() {
        replica.leavesFor(2).sends(minViewChange(1, 2));
        replica.handles(minViewChange(2, 2));
        return replica.handles(minNewView(2, 0, 1, 2)).ui().place();
    }

    private static Beginning beginning(long newView, Batch... batches) {
        return new Beginning(
                new View(2), at(0), Arrays.stream(batches).map(Batch::digest).toList(), newView);
    }

    private void enters(Beginning beginning) {
        replica.sends(accept(1, beginning));
        MinBegin own =
                new MinBegin(replica(1), beginning, begin(beginning, 1, 2).accepts());
        replica.stores(replica.seal(own)).enters(2);
    }

    @Test
    void l1ACounterHasOneMessage() {
        replica.handles(minPrepare(0, 1, a));
        replica.breaks(
                ONE_STREAM, "belongs to", () -> replica.receives(replica.sealWithFirstCounter(minPrepare(0, 1, b))));
    }

    @Test
    void l1AStreamHasNoGaps() {
        replica.seal(minPrepare(0, 1, a));
        replica.breaks(ONE_STREAM, "without the message before", () -> replica.handles(minPrepare(0, 1, b)));
    }

    @Test
    void l1APastIsOfAnEarlierEpoch() {
        Verified<MinPast> hidden = Pasts.of(replica.seal(minPrepare(0, 1, a)), replica(0), 0);
        replica.breaks(SOUND_EVIDENCE, "epoch", () -> replica.receives(hidden));
    }

    @Test
    void l2ACheckpointNamesNoStartAfterAnOpenVote() {
        replica.handles(minPrepare(0, 2, a));
        replica.handles(minPrepare(0, 3, b));
        replica.sends(naming(1, 2, 2));
        replica.breaks(STARTS, "later position", () -> replica.sends(naming(1, 2, 3)));
    }

    @Test
    void l2ACheckpointNamesNoStartAfterAMissingMessage() {
        replica.breaks(STARTS, "has not handled", () -> replica.sends(naming(1, 2, 2)));
    }

    @Test
    void l2AReplicaSkipsOnlyWhatIsStable() {
        replica.handles(minPrepare(0, 2, a));
        replica.sends(naming(1, 2, 2));
        replica.as(2).starts();
        replica.breaks(STARTS, "joins a stream", () -> replica.handles(minPrepare(0, 3, b)));
    }

    @Test
    void l3ACheckpointNamesTheViewOfTheFirstOpenVote() {
        replica.leavesFor(1).handles(minViewChange(0, 1));
        replica.ignores(minPrepare(0, 3, a));
        replica.breaks(SENDERS_VIEW, "was in view 1", () -> replica.sends(naming(1, 2, 2)));
    }

    @Test
    void l3AVoteAfterLeavingDoesNotCount() {
        Verified<MinPrepare> prepare = replica.handles(minPrepare(0, 1, a));
        replica.leavesFor(1).handles(minViewChange(2, 1));
        replica.ignores(minViewChange(2, 0));
        replica.ignores(minCommit(2, prepare));
        replica.breaks(SENDERS_VIEW, "does not count", () -> replica.commits(0, 1, a));
    }

    @Test
    void l3ASenderCannotGoBack() {
        replica.leavesFor(2).handles(minViewChange(0, 2));
        replica.handles(minViewChange(0, 1));
        replica.breaks(SENDERS_VIEW, "was in view 2", () -> replica.gets(new Event.Drained(0)));
    }

    @Test
    void l4OnlyTheFirstVoteCounts() {
        Verified<MinPrepare> prepare = replica.handles(minPrepare(0, 1, a));
        replica.handles(minCommit(2, replica.seal(minPrepare(0, 1, b))));
        replica.ignores(minCommit(2, prepare));
        replica.breaks(ONE_VOTE, "had voted", () -> replica.commits(0, 1, a));
    }

    @Test
    void l4ASecondVoteIsRejectedEvenIfNothingDependsOnIt() {
        Verified<MinPrepare> prepare = replica.handles(minPrepare(0, 1, a));
        replica.handles(minCommit(2, prepare));
        replica.handles(minCommit(2, prepare));
        replica.breaks(ONE_VOTE, "counts", () -> replica.gets(new Event.Drained(0)));
    }

    @Test
    void l4AVoteThatCountsIsNotRejected() {
        replica.breaks(ONE_VOTE, "which counts", () -> replica.ignores(minPrepare(0, 1, a)));
    }

    @Test
    void l5AQuorumVotesForOnePrepare() {
        replica.handles(minPrepare(0, 1, a));
        replica.handles(minCommit(2, replica.seal(minPrepare(0, 1, a))));
        replica.breaks(COMMIT_QUORUM, "votes of 2", () -> replica.commits(0, 1, a));
    }

    @Test
    void l5AVoteCountsOnlyOnceItIsHandled() {
        replica.receives(minCommit(2, replica.handles(minPrepare(0, 1, a))));
        replica.breaks(COMMIT_QUORUM, "votes of 2", () -> replica.commits(0, 1, a));
    }

    @Test
    void l6OnlyAPrepareAtARisingPositionGetsAVote() {
        replica.sends(minCommit(1, replica.handles(minPrepare(0, 2, a))));
        Verified<MinPrepare> late = replica.ignores(minPrepare(0, 1, b));
        replica.breaks(NO_LOWER_COUNTER, "had proposed", () -> replica.sends(minCommit(1, late)));
    }

    @Test
    void l6APrepareBeforeTheNewViewGetsNoVote() {
        replica.leavesFor(2).sends(minViewChange(1, 2));
        replica.handles(minViewChange(2, 2));
        Verified<MinPrepare> early = replica.ignores(minPrepare(2, 1, a));
        enters(beginning(replica.handles(minNewView(2, 0, 1, 2)).ui().place()));
        replica.breaks(NO_LOWER_COUNTER, "before the NEW-VIEW", () -> replica.sends(minCommit(1, early)));
    }

    @Test
    void l7WithinAViewTheLowestCounterWins() {
        replica.sends(minCommit(1, replica.handles(minPrepare(0, 1, a))));
        replica.handles(minCommit(2, replica.seal(minPrepare(0, 1, b))));
        long newView = viewTwoIsAnnounced();
        replica.sends(accept(1, beginning(newView, a)));
        replica.breaks(ONE_BEGINNING, "leads to", () -> replica.sends(accept(1, beginning(newView, b))));
    }

    @Test
    void l7OnlyTheFirstNewViewCounts() {
        viewTwoIsAnnounced();
        long second = replica.handles(minNewView(2, 0, 1, 2)).ui().place();
        replica.breaks(ONE_BEGINNING, "leads to", () -> replica.sends(accept(1, beginning(second))));
    }

    @Test
    void l7AnAcceptNeedsAllNamedStreams() {
        replica.leavesFor(2).handles(minViewChange(2, 2));
        long newView = replica.handles(minNewView(2, 0, 0, 2)).ui().place();
        replica.breaks(ONE_BEGINNING, "VIEW-CHANGE of replica 0", () -> replica.sends(accept(1, beginning(newView))));
    }

    @Test
    void l7AViewIsEnteredByAStoredBegin() {
        Beginning beginning = beginning(viewTwoIsAnnounced());
        replica.sends(accept(1, beginning));
        replica.receives(begin(beginning, 1, 2));
        replica.breaks(ONE_BEGINNING, "without a BEGIN", () -> replica.enters(2));
    }

    @Test
    void l7AnAcceptThatWasStoredButNeverSentIsJudgedAtTheRestart() {
        replica.leavesFor(2).handles(minViewChange(0, 2));
        replica.handles(minViewChange(2, 2));
        long newView = replica.handles(minNewView(2, 0, 0, 2)).ui().place();
        replica.restarts(2, 0, replica.seal(begin(beginning(newView), 1, 2)));
        replica.breaks(
                ONE_BEGINNING,
                "leads to",
                () -> replica.restarts(2, 0, replica.seal(begin(beginning(newView, b), 1, 2))));
    }

    @Test
    void l7ABeginHasTheAcceptOfACorrectReplica() {
        replica.breaks(ONE_BEGINNING, "no correct replica", () -> replica.receives(begin(beginning(2), 0, 2)));
    }

    @Test
    void l8OnlyWhatTheBeginningDemandsGetsAVote() {
        replica.sends(minCommit(1, replica.handles(minPrepare(0, 1, a))));
        replica.commits(0, 1, a).executes(1, a);
        enters(beginning(viewTwoIsAnnounced(), a));
        Verified<MinPrepare> other = replica.ignores(minPrepare(2, 1, b));
        replica.breaks(COMMITTED_STAYS, "demands another", () -> replica.sends(minCommit(1, other)));
    }

    @Test
    void l9AViewBeginsAtAStableCheckpoint() {
        replica.leavesFor(2).sends(minViewChange(1, 2));
        replica.handles(minViewChange(2, 2));
        long newView = replica.handles(minNewView(2, 2, 1, 2)).ui().place();
        Beginning beginning = new Beginning(new View(2), at(2), List.of(), newView);
        replica.breaks(BELOW_THE_CHECKPOINT, "is stable", () -> replica.sends(accept(1, beginning)));
    }

    @Test
    void l10AReplicaRestartsWithWhatItHadHandled() {
        Verified<MinPrepare> prepare = replica.handles(minPrepare(0, 1, a));
        Verified<MinCommit> vote = replica.sends(minCommit(1, prepare));
        replica.restarts(0, 0, prepare, vote).commits(0, 1, a);
        replica.breaks(RESTARTS, "MinPrepare", () -> replica.restarts(0, 0, vote));
    }

    @Test
    void l10AReplicaDoesNotVoteAgainAfterARestart() {
        Verified<MinPrepare> prepare = replica.handles(minPrepare(0, 1, a));
        replica.restarts(0, 0, prepare, replica.sends(minCommit(1, prepare)));
        replica.breaks(ONE_VOTE, "had voted", () -> replica.sends(minCommit(1, prepare)));
    }

    @Test
    void p1AReplicaKeepsItsOwnStream() {
        replica.leavesFor(1).sends(minViewChange(1, 1));
        Verified<MinViewChange> newest = replica.leavesFor(2).sends(minViewChange(1, 2));
        replica.breaks(READABLE_STREAMS, "counter 1", () -> replica.restarts(2, 0, newest));
    }

    @Test
    void p2ANewPrimaryNamesOnlyWhatItCanProposeAgain() {
        replica.handles(minCommit(2, replica.seal(minPrepare(0, 1, a))));
        replica.leavesFor(1).handles(minViewChange(2, 1));
        replica.sends(minViewChange(1, 1));
        replica.breaks(HOLDS_THE_BATCH, "could not propose", () -> replica.sends(minNewView(1, 0, 1, 2)));
    }

    @Test
    void p4AMessageOfAHigherViewWaits() {
        replica.breaks(WINDOW, "in view 0", () -> replica.handles(minViewChange(2, 1)));
    }

    @Test
    void p4AMessageAboveTheWindowWaits() {
        replica.handles(minPrepare(0, Script.WINDOW, a));
        replica.breaks(WINDOW, "handles", () -> replica.handles(minPrepare(0, Script.WINDOW + 1, b)));
    }

    @Test
    void p4AReplayedBeginIsNotStoredAgainAndAgain() {
        Beginning beginning = beginning(viewTwoIsAnnounced());
        enters(beginning);
        List<Signed<MinAccept>> accepts = begin(beginning, 1, 2).accepts();
        Runnable takesReplay = () -> replica.receives(new MinBegin(replica(2), beginning, accepts))
                .stores(replica.seal(new MinBegin(replica(1), beginning, accepts)));
        for (int i = 0; i < 4; i++) {
            takesReplay.run();
        }

        replica.breaks(Invariant.BOUNDED_STORE, "replayed BEGIN", takesReplay);
    }
}

package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.OTHER_ROOT;
import static dev.quorate.simulator.check.local.Messages.ROOT;
import static dev.quorate.simulator.check.local.Messages.at;
import static dev.quorate.simulator.check.local.Messages.checkpoint;
import static dev.quorate.simulator.check.local.Messages.committed;
import static dev.quorate.simulator.check.local.Messages.handover;
import static dev.quorate.simulator.check.local.Messages.prepare;
import static dev.quorate.simulator.check.local.Messages.prepared;
import static dev.quorate.simulator.check.local.Messages.proposal;
import static dev.quorate.simulator.check.local.Messages.replica;
import static dev.quorate.simulator.check.local.Messages.stable;
import static dev.quorate.simulator.check.local.Messages.viewChange;
import static dev.quorate.simulator.check.local.Messages.wish;
import static dev.quorate.simulator.observation.Invariant.ACCEPTABLE_VALUES;
import static dev.quorate.simulator.observation.Invariant.AGREED_VALUES;
import static dev.quorate.simulator.observation.Invariant.COMMIT_QUORUM;
import static dev.quorate.simulator.observation.Invariant.COUNTS_CHECKPOINTS;
import static dev.quorate.simulator.observation.Invariant.DURABLE_FIRST;
import static dev.quorate.simulator.observation.Invariant.EPOCHS;
import static dev.quorate.simulator.observation.Invariant.EXECUTES_IN_ORDER;
import static dev.quorate.simulator.observation.Invariant.FRESH_READS;
import static dev.quorate.simulator.observation.Invariant.LEAVES_WITH_SUPPORT;
import static dev.quorate.simulator.observation.Invariant.NO_FORGERY;
import static dev.quorate.simulator.observation.Invariant.PROVEN_STATE;
import static dev.quorate.simulator.observation.Invariant.REQUESTS_EXPIRE;
import static dev.quorate.simulator.observation.Invariant.RESTARTS;
import static dev.quorate.simulator.observation.Invariant.SILENT_UNTIL_REJOINED;
import static dev.quorate.simulator.observation.Invariant.SILENT_WHILE_DIVERGED;
import static dev.quorate.simulator.observation.Invariant.SOUND_BATCHES;
import static dev.quorate.simulator.observation.Invariant.SOUND_EVIDENCE;
import static dev.quorate.simulator.observation.Invariant.STABLE_QUORUM;
import static dev.quorate.simulator.observation.Invariant.VIEWS_RISE;

import dev.quorate.core.AgreedValues;
import dev.quorate.core.CallRules;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Operation;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.message.Answer;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.BatchBody;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.ReadReply;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Result;
import dev.quorate.core.message.Results;
import dev.quorate.core.message.Stable;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.node.SimReplica;
import dev.quorate.simulator.observation.Observation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replica 1 breaks an invariant that both protocols share. */
final class CommonInvariantsTest {
    private final Script replica = new Script(Protocol.PBFT);
    private final Batch a = replica.batch(1);
    private final Batch b = replica.batch(2);
    private final long skew = replica.config().limits().get(Limit.MAX_CLOCK_SKEW);
    private final RequestId request = a.requests().get(0).id();
    private final Result result = Result.ok(Bytes.EMPTY);

    private void learnsOfCommit(long at, Batch batch) {
        replica.receives(committed(0, at, batch), committed(2, at, batch), new BatchBody(replica(0), at(at), batch));
    }

    private void votesFor(long at, Batch batch) {
        replica.receives(proposal(0, at, batch)).sends(prepare(1, 0, at, batch));
    }

    private void answers(ReplicaMessage reply) {
        replica.applies(new Effect.SendToClient(Script.CLIENT, 1, replica.seal(reply)));
    }

    private void answersRead() {
        answers(new ReadReply(replica(1), request, at(0), Answer.whole(result)));
    }

    private void replies() {
        answers(new Reply(replica(1), View.ZERO, request, result));
    }

    /** The configuration of an epoch that ends for a REJOIN of replica 1. */
    private Bytes renewal(Bytes nonce) {
        return Renewal.of(replica.config()).with(replica(1), nonce, Bytes.EMPTY).encode();
    }

    private static Bytes nonce(int number) {
        return Digest.sha256(new byte[] {(byte) number}).toBytes();
    }

    private void endsEpochBy(Handover handover) {
        replica.applies(new Effect.EndEpoch(
                replica.seal(handover), new Event.Recovered(new TreeMap<>(), List.of(), false, true)));
    }

    // --- evidence

    @Test
    void anUnsoundCertificateIsNotAccepted() {
        replica.breaks(
                SOUND_EVIDENCE,
                "needs 3",
                () -> replica.receives(new Stable(replica(0), stable(2).withSigners(2))));
    }

    @Test
    void aMessageOfAnotherEpochIsNotAccepted() {
        Verified<Prepare> old = replica.seal(prepare(2, 0, 3, a));
        replica.in(replica.config().followedBy(renewal(nonce(1)), at(2), ROOT)).starts();
        replica.breaks(SOUND_EVIDENCE, "epoch", () -> replica.receives(old));
    }

    @Test
    void aQuotedVoteOfACorrectReplicaWasSentByIt() {
        votesFor(1, a);
        replica.receives(viewChange(0, 1, prepared(0, 1, a, 1, 2)));
        replica.breaks(NO_FORGERY, "never sent", () -> replica.receives(viewChange(0, 1, prepared(0, 2, a, 1, 2))));
    }

    @Test
    void aReplicaWhoseKeyAScriptHasMayHaveSentAnything() {
        replica.shows(new Observation.KeyShared(0, replica(1)))
                .receives(prepare(1, 0, 1, a))
                .holds();
    }

    @Test
    void aRequestOfACorrectClientWasSentByIt() {
        replica.receives(replica.forge(1));
        replica.breaks(NO_FORGERY, "never sent", () -> replica.receives(replica.forge(3)));
    }

    @Test
    void aBatchThatIsNotAuthenticGetsNoVote() {
        Batch made = Batches.of(List.of(replica.forge(3)), 0, Bytes.EMPTY, Bytes.EMPTY);
        Batch forged =
                new Batch(Optional.empty(), made.requests(), made.values(), made.encoded(), made.digest(), false);
        replica.receives(proposal(0, 1, forged));
        replica.breaks(NO_FORGERY, "forged", () -> replica.sends(prepare(1, 0, 1, forged)));
    }

    @Test
    void aBatchHasTheDigestThatNamesIt() {
        Batch swapped = new Batch(Optional.empty(), b.requests(), b.values(), b.encoded(), a.digest());
        replica.breaks(SOUND_BATCHES, "digest", () -> replica.receives(proposal(0, 1, swapped)));
    }

    // --- proposed values

    @Test
    void aTimeInTheFutureGetsNoVote() {
        votesFor(1, replica.batch(3, skew));
        replica.breaks(ACCEPTABLE_VALUES, "future", () -> votesFor(2, replica.batch(4, skew + 1)));
    }

    @Test
    void aTimeLongPastGetsNoVote() {
        replica.gets(new Event.ClockRead(skew + 1));
        votesFor(1, replica.batch(3, 1));
        replica.breaks(ACCEPTABLE_VALUES, "long past", () -> votesFor(2, a));
    }

    @Test
    void aRefusedPredictionGetsNoVote() {
        replica.applies(new Effect.Judge(at(1), a.digest(), List.of(), Bytes.EMPTY))
                .gets(new Event.Judged(at(1), a.digest(), true));
        replica.applies(new Effect.Judge(at(2), b.digest(), List.of(), Bytes.EMPTY))
                .gets(new Event.Judged(at(2), b.digest(), false));
        votesFor(1, a);
        replica.breaks(ACCEPTABLE_VALUES, "prediction", () -> votesFor(2, b));
    }

    // --- execution

    @Test
    void onePeerCannotReportWhatIsCommitted() {
        replica.receives(committed(0, 1, a), committed(0, 1, a), committed(2, 1, b), proposal(0, 1, a));
        replica.breaks(COMMIT_QUORUM, "no such batch", () -> replica.executes(1, a));
    }

    @Test
    void onlyTheCommittedBatchExecutes() {
        learnsOfCommit(1, a);
        replica.breaks(COMMIT_QUORUM, "no such batch", () -> replica.executes(1, b));
    }

    @Test
    void aReplicaReportsOnlyWhatIsCommitted() {
        votesFor(1, a);
        replica.breaks(COMMIT_QUORUM, "tells a peer", () -> replica.sends(committed(1, 1, a)));
    }

    @Test
    void batchesExecuteWithoutAGap() {
        learnsOfCommit(2, a);
        replica.breaks(EXECUTES_IN_ORDER, "after", () -> replica.executes(2, a));
    }

    @Test
    void resultsAreStoredBeforeTheReply() {
        replica.gets(new Event.Executed(at(1), List.of(result)));
        replica.breaks(DURABLE_FIRST, "RESULTS", this::replies);
    }

    @Test
    void aKillMayNotCostResults() {
        replica.stores(replica.seal(new Results(replica(1), at(1), ROOT)));
        replica.breaks(RESTARTS, "without Results", () -> replica.restarts(0, 0));
    }

    @Test
    void aRestartedReplicaReadsNothingOlderThanItsReplies() {
        Verified<Results> record = replica.seal(new Results(replica(1), at(1), ROOT));
        replica.gets(new Event.Executed(at(1), List.of(result))).stores(record);
        replies();
        answersRead();
        replica.restarts(0, 0, record);
        replica.breaks(FRESH_READS, "acknowledged", this::answersRead);
    }

    private void executesWithTime(long at, Batch batch, long millis) {
        AgreedValues agreed =
                new AgreedValues(Instant.ofEpochMilli(millis), batch.values().seed(), Bytes.EMPTY);
        learnsOfCommit(at, batch);
        replica.executes(at, batch)
                .applies(new Effect.Execute(
                        at(at),
                        List.of(Operation.of(Script.CLIENT, at(at), Bytes.EMPTY, CallRules.newest())
                                .inBatch(agreed, 0))));
    }

    @Test
    void theAgreedTimeDoesNotGoBack() {
        executesWithTime(1, replica.batch(3, 20), 20);
        executesWithTime(2, replica.batch(4, 10), 20);
        replica.breaks(AGREED_VALUES, "instead of 20", () -> executesWithTime(3, replica.batch(5, 15), 15));
    }

    @Test
    void aRestoredClustersRequestsLiveFromTheTimeOfItsState() {
        long lifetime = Request.lifetimeMillis(replica.config().limits());
        long restored = SimReplica.WALL_CLOCK_AT_START + 2 * lifetime;
        long last = restored + lifetime;
        replica.startsAtTime(restored);
        List<ClientEffect> sent =
                List.of(new ClientEffect.SendToAll(replica.forge(3)), new ClientEffect.SendToAll(replica.forge(4)));
        replica.shows(new Observation.ClientHandled(
                0, Script.CLIENT, 1, replica.config(), new ClientEvent.InvokeAll(List.of()), sent));

        executesWithTime(1, replica.batch(3, last), last);

        replica.breaks(
                REQUESTS_EXPIRE,
                " 1 ms after its lifetime",
                () -> executesWithTime(2, replica.batch(4, last + 1), last + 1));
    }

    @Test
    void onlyAFastReadWithoutADeadlineMayRunLate() {
        long late = SimReplica.WALL_CLOCK_AT_START
                + 2 * Request.lifetimeMillis(replica.config().limits());
        ClusterConfig config = replica.config().toBuilder().fastReads(true).build();
        for (Verified<Request> sent : List.of(replica.forge(3), replica.forge(4, late - 1))) {
            ClientEvent read = new ClientEvent.Read(1, sent.message().operation());
            replica.shows(new Observation.ClientHandled(
                    0, Script.CLIENT, 1, config, read, List.of(new ClientEffect.SendToAll(sent))));
        }

        executesWithTime(1, replica.batch(3, late), late);

        replica.breaks(REQUESTS_EXPIRE, "after its lifetime", () -> executesWithTime(2, replica.batch(4, late), late));
    }

    // --- checkpoints

    @Test
    void aDivergedReplicaDoesNotVoteUntilItIsRepaired() {
        Notice diverged = new Notice.Diverged(at(2), OTHER_ROOT, ROOT);
        replica.reports(diverged).gets(new Event.StateInstalled(at(2)));
        votesFor(3, a);
        replica.reports(diverged);
        replica.breaks(SILENT_WHILE_DIVERGED, "state is wrong", () -> votesFor(4, b));
    }

    @Test
    void aCheckpointIsStableByMatchingVotes() {
        replica.receives(checkpoint(0, 2, ROOT), checkpoint(2, 2, ROOT), checkpoint(3, 2, OTHER_ROOT));
        replica.breaks(STABLE_QUORUM, "3 matching", () -> replica.reports(new Notice.CheckpointStable(at(2), ROOT)));
    }

    @Test
    void matchingVotesInTheWindowMakeACheckpointStable() {
        replica.receives(checkpoint(0, 4, ROOT), checkpoint(2, 4, ROOT)).sends(checkpoint(1, 4, ROOT));
        replica.breaks(COUNTS_CHECKPOINTS, "3 matching", () -> replica.receives(wish(0, 1)));
    }

    @Test
    void votesBeyondTheWindowAndSecondVotesNeedNotCount() {
        replica.receives(checkpoint(0, 6, ROOT), checkpoint(2, 6, ROOT), checkpoint(3, 6, ROOT));
        replica.receives(
                checkpoint(0, 2, OTHER_ROOT), checkpoint(0, 2, ROOT), checkpoint(2, 2, ROOT), checkpoint(3, 2, ROOT));
        replica.receives(wish(0, 1)).holds();
    }

    @Test
    void aReplicaRestartsWithTheProofOfItsCheckpoint() {
        replica.restarts(0, 2);
        replica.breaks(STABLE_QUORUM, "no proof", () -> replica.gets(new Event.Started(Bytes.EMPTY)));
    }

    @Test
    void onlyWhatIsStableIsDiscarded() {
        replica.breaks(STABLE_QUORUM, "discards", () -> replica.applies(new Effect.Discard(at(2))));
    }

    @Test
    void aFetchedStateHasTheStableRoot() {
        replica.gets(new Event.Started(Bytes.EMPTY)).receives(new Stable(replica(0), stable(2)));
        StateImage other = StateImage.of(Bytes.EMPTY, List.of());
        replica.breaks(PROVEN_STATE, "no quorum", () -> replica.applies(new Effect.InstallState(at(2), other)));
    }

    @Test
    void aReplicaRestartsFromTheCheckpointThatItStored() {
        replica.stores(replica.seal(new Stable(replica(1), stable(2))));
        replica.breaks(RESTARTS, "had stored", () -> replica.restarts(0, 0));
    }

    // --- views

    @Test
    void oneReplicaMovesNobody() {
        replica.receives(wish(0, 2), viewChange(0, 2), wish(2, 1));
        replica.breaks(LEAVES_WITH_SUPPORT, "needs 2", () -> replica.reports(new Notice.ViewLeft(new View(2))));
    }

    @Test
    void aReplicaDoesNotGoBack() {
        replica.leavesFor(3);
        replica.breaks(VIEWS_RISE, "goes back", () -> replica.leavesFor(2));
    }

    @Test
    void aRestartDoesNotLeadBack() {
        replica.leavesFor(3).sends(viewChange(1, 3));
        replica.breaks(VIEWS_RISE, "restarts in", () -> replica.restarts(0, 0));
    }

    // --- epochs

    @Test
    void l11AnEpochEndsByASoundHandover() {
        replica.breaks(EPOCHS, "needs 3", () -> endsEpochBy(handover(2, renewal(nonce(1)), 0, 2)));
    }

    @Test
    void l11AnEpochBeginsWithTheStateOfTheHandover() {
        endsEpochBy(handover(2, renewal(nonce(1)), 0, 2, 3));
        replica.in(replica.config().followedBy(renewal(nonce(1)), at(2), OTHER_ROOT));
        replica.breaks(EPOCHS, "another state", replica::starts);
    }

    @Test
    void l11CorrectReplicasNameOneNextConfiguration() {
        replica.sends(checkpoint(1, 2, ROOT).endingWith(ROOT));
        replica.as(2).starts();
        replica.breaks(EPOCHS, "next configuration", () -> replica.sends(checkpoint(2, 2, ROOT)));
    }

    @Test
    void l11NothingExecutesBeyondTheEnd() {
        IntStream.rangeClosed(1, 3).forEach(at -> learnsOfCommit(at, a));
        replica.executes(1, a).executes(2, a).sends(checkpoint(1, 2, ROOT).endingWith(ROOT));
        replica.breaks(EPOCHS, "ends at", () -> replica.executes(3, a));
    }

    @Test
    void noReadIsAnsweredAfterTheEnd() {
        replica.sends(checkpoint(1, 2, ROOT).endingWith(ROOT));
        replica.breaks(FRESH_READS, "end of its epoch", this::answersRead);
    }

    @Test
    void aReplicaWithoutItsStoreDoesNotVote() {
        replica.restartsWithoutItsStore();
        replica.breaks(SILENT_UNTIL_REJOINED, "before it has rejoined", () -> votesFor(1, a));
    }

    @Test
    void aReplicaRejoinsOnlyByItsOwnRejoin() {
        replica.restartsWithoutItsStore().sends(new Rejoin(replica(1), 1, 0, nonce(1), Bytes.EMPTY));
        replica.breaks(SILENT_UNTIL_REJOINED, "own REJOIN", () -> endsEpochBy(handover(2, renewal(nonce(2)), 0, 2, 3)));
    }
}

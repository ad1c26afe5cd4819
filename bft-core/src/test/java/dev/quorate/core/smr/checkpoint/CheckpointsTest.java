package dev.quorate.core.smr.checkpoint;

import static dev.quorate.core.RejectionReason.CONFLICTING;
import static dev.quorate.core.RejectionReason.DUPLICATE;
import static dev.quorate.core.RejectionReason.OUT_OF_WINDOW;
import static dev.quorate.core.RejectionReason.QUOTA_EXCEEDED;
import static dev.quorate.core.Unsigned.OTHER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.minbft.MinBftParts;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Votes for checkpoints, and what this replica does when its own state differs. */
class CheckpointsTest extends TestParts {
    private final StateImage right = state("right");
    private final StateImage wrong = state("wrong");
    private final Checkpoints checkpoints = parts.checkpoints;

    private Checkpoint vote(int from, long at, StateImage state) {
        return new Checkpoint(id(from), seq(at), state.root(seq(at)));
    }

    private Step votes(int from, long at, StateImage state) {
        return step(() -> checkpoints.add(sealed(vote(from, at, state))));
    }

    private Step writes(long at, StateImage state) {
        checkpoints.begin(seq(at), Bookkeeping.of(Bytes.EMPTY));
        return step(() -> checkpoints.complete(new Event.SnapshotTaken(seq(at), state)));
    }

    private Step stabilises(long at) {
        return step(() -> stable(at, right.root(seq(at))));
    }

    private List<Long> ownVotesFor(long stable) {
        return checkpoints.ownVotes(seq(stable)).stream()
                .map(vote -> vote.message().sequenceNumber().value())
                .toList();
    }

    @Test
    void theOwnVoteIsStoredBeforeItIsSent() {
        Verified<Checkpoint> own = sealed(vote(1, 4, right));

        assertThat(writes(4, right).effects())
                .containsExactly(new Effect.Persist(seq(4), own.frame()), new Effect.Broadcast(own));
    }

    @Test
    void aSnapshotThatWasNotAskedForStopsTheReplica() {
        assertThat(checkpoints.isWriting()).isFalse();
        checkpoints.begin(seq(4), Bookkeeping.of(Bytes.EMPTY));
        assertThat(checkpoints.isWriting()).isTrue();

        assertThat(step(() -> checkpoints.complete(new Event.SnapshotTaken(seq(8), right)))
                        .effects())
                .singleElement()
                .isInstanceOf(Effect.Halt.class);
    }

    @Test
    void b2OfTwoVotesOfOneReplicaTheFirstStands() {
        votes(0, 4, right);
        votes(2, 4, right);
        votes(3, 4, wrong);

        assertThat(votes(2, 4, right).rejections()).containsExactly(DUPLICATE);
        Step second = votes(3, 4, right);

        assertThat(second.rejections()).containsExactly(CONFLICTING);
        assertThat(second.notices(Notice.Equivocation.class)).hasSize(1);
        assertThat(parts.window.low()).isEqualTo(seq(0));
    }

    @Test
    void aVoteForAnotherEndOfTheEpochDoesNotMatch() {
        votes(0, 4, right);
        votes(2, 4, right);

        checkpoints.add(sealed(vote(3, 4, right).endingWith(OTHER)));

        assertThat(parts.window.low()).isEqualTo(seq(0));
    }

    @Test
    void x4OfEachReplicaTheVotesInTheWindowAreKeptAndTheThreeHighestBeyondIt() {
        LongStream.of(8, 24, 12, 4, 16, 20, 12).forEach(at -> votes(1, at, right));
        assertThat(ownVotesFor(0)).containsExactly(4L, 8L, 16L, 20L, 24L);
        assertThat(ownVotesFor(8)).containsExactly(16L, 20L, 24L);

        stabilises(8);
        votes(1, 28, right);
        assertThat(ownVotesFor(0)).containsExactly(16L, 20L, 24L, 28L);
    }

    @Test
    void theStableCheckpointOnlyMovesForward() {
        stabilises(8);
        StableCertificate known = checkpoints.certificate();

        assertThat(stabilises(4).effects()).isEmpty();
        assertThat(step(() -> checkpoints.onStable(sealed(new Stable(id(2), known))))
                        .rejections())
                .containsExactly(DUPLICATE);
        assertThat(votes(2, 8, right).rejections()).containsExactly(OUT_OF_WINDOW);
        assertThat(votes(2, 4, wrong).notices(Notice.WrongState.class)).isEmpty();
    }

    @Test
    void onlyStatesFromTheStableCheckpointOnAreWrittenAndHeld() {
        writes(4, right);
        writes(8, right);

        assertThat(stabilises(8).notices(Notice.CheckpointStable.class)).hasSize(1);

        assertThat(checkpoints.states().all()).containsOnlyKeys(seq(8));
        assertThat(checkpoints.isDue(seq(4))).isFalse();
        assertThat(checkpoints.isDue(seq(8))).isTrue();
    }

    @Test
    void aVoteForWhatIsStableAlreadyIsSentButNotCounted() {
        stabilises(4);

        Step step = writes(4, right);

        assertThat(step.sent(Checkpoint.class)).hasSize(1);
        assertThat(step.rejections()).isEmpty();
    }

    @Test
    void g2AReplicaThatDivergedIsNotReportedAsALiarToItself() {
        writes(4, wrong);
        votes(2, 4, wrong);
        votes(3, 4, right);

        Step step = stabilises(4);

        assertThat(step.notices(Notice.WrongState.class)).containsExactly(new Notice.WrongState(id(2), seq(4)));
        assertThat(step.notices(Notice.Diverged.class)).hasSize(1);
        assertThat(writes(8, wrong).effects()).isEmpty();
        assertThat(checkpoints.states().has(seq(8))).isFalse();
    }

    @Test
    void c4AReplayThatGivesAnotherStateGetsNoSecondVote() {
        votes(1, 4, right);
        votes(1, 8, right);
        assertThat(writes(4, right).sent(Checkpoint.class)).hasSize(1);

        Step step = writes(8, wrong);

        assertThat(step.sent(Checkpoint.class)).isEmpty();
        assertThat(step.notices(Notice.Diverged.class)).hasSize(1);
        assertThat(checkpoints.hasDiverged()).isTrue();
    }

    /** It has vouched for wrong states at 4 and 8, and has then fetched the right one at 4. */
    private void repair() {
        writes(4, wrong);
        writes(8, wrong);
        stabilises(4);
        checkpoints.adopt(checkpoints.certificate(), right);
        assertThat(checkpoints.adopted()).isTrue();
    }

    @Test
    void g2AfterARepairAnEarlierWrongVoteIsNeitherRepeatedNorHeldAgainstIt() {
        repair();

        assertThat(checkpoints.states().all()).containsOnlyKeys(seq(4));
        assertThat(writes(8, right).effects()).isEmpty();
        stabilises(8);
        assertThat(checkpoints.hasDiverged()).isFalse();
    }

    @Test
    void g2AReplicaThatDivergesAgainAfterARepairNoticesThat() {
        repair();
        writes(8, state("wrong again"));

        stabilises(8);

        assertThat(checkpoints.hasDiverged()).isTrue();
    }

    @Test
    void g2AfterARepairNoSnapshotOfTheDamagedMapIsAwaited() {
        checkpoints.begin(seq(4), Bookkeeping.of(Bytes.EMPTY));
        checkpoints.onDamaged("a node is missing");
        stabilises(4);
        checkpoints.adopt(checkpoints.certificate(), right);

        checkpoints.adopted();

        assertThat(checkpoints.isWriting()).isFalse();
    }

    @Test
    void g2AStateThatWasOnlyFetchedExcusesNoVote() {
        votes(1, 8, right);
        stabilises(4);
        checkpoints.adopt(checkpoints.certificate(), right);
        assertThat(checkpoints.adopted()).isFalse();

        writes(8, wrong);

        assertThat(checkpoints.hasDiverged()).isTrue();
    }

    @Test
    void c3AfterARestartItVouchesForTheStatesThatItHasNotVouchedFor() {
        stabilises(4);
        votes(1, 8, right);

        Step step =
                step(() -> checkpoints.recover(new TreeMap<>(Map.of(seq(4), right, seq(8), right, seq(12), right))));

        assertThat(step.sent(Checkpoint.class)).containsExactly(vote(1, 12, right));
        assertThat(checkpoints.states().stored()).isEqualTo(seq(12));
    }

    @Test
    void g2AfterARestartAWrongStateIsNoticedAndGetsNoVote() {
        stabilises(8);

        Step step =
                step(() -> checkpoints.recover(new TreeMap<>(Map.of(seq(4), wrong, seq(8), wrong, seq(12), wrong))));

        assertThat(step.sent(Checkpoint.class)).isEmpty();
        assertThat(checkpoints.hasDiverged()).isTrue();
        assertThat(checkpoints.states().has(seq(4))).isFalse();
    }

    @Test
    void g3AStallIsReportedEveryTwentyIntervalsWithWhoAgrees() {
        writes(4, right);
        votes(2, 4, wrong);
        votes(3, 8, right);
        assertThat(step(() -> repeat(30, checkpoints::onTick)).effects()).isEmpty();
        writes(8, right);

        assertThat(step(() -> repeat(19, checkpoints::onTick)).effects()).isEmpty();
        assertThat(step(checkpoints::onTick).notices(Notice.CheckpointsStall.class))
                .containsExactly(new Notice.CheckpointsStall(seq(4), Set.of(SELF), Set.of(id(2))));
    }

    @Test
    void inMinBftLateVotesMakeFurtherCertificates() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 5, 1, SMALL), new MinBftParts());
        Stream.of(vote(0, 4, right), vote(1, 4, right), vote(2, 4, right), vote(3, 4, wrong), vote(4, 4, right))
                .forEach(vote -> parts.checkpoints.add(sealed(vote)));
        Stream.of(vote(0, 8, right), vote(1, 8, right)).forEach(vote -> parts.checkpoints.add(sealed(vote)));
        Stream.of(vote(0, 12, right), vote(1, 12, right), vote(2, 12, right))
                .forEach(vote -> parts.checkpoints.add(sealed(vote)));

        assertThat(parts.checkpoints.proofs())
                .extracting(proof -> proof.sequenceNumber().value() + " by "
                        + proof.checkpoints().size())
                .containsExactly("12 by 3", "12 by 3", "4 by 4");
    }

    @Test
    void g2AVoteFromBeforeARestartIsComparedThoughItsStateIsGone() {
        votes(1, 4, wrong);

        stabilises(4);

        assertThat(checkpoints.hasDiverged()).isTrue();
    }

    @Test
    void x4InMinBftVotesOfTheLastWindowCountAndDisplaceNoLaterOnes() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, SMALL), new MinBftParts());
        stable(12);

        LongStream.of(20, 16, 12, 8, 4).forEach(at -> parts.checkpoints.add(sealed(vote(1, at, right))));
        assertThat(parts.checkpoints.ownVotes(seq(0))).hasSize(5);

        stable(16);
        assertThat(parts.checkpoints.ownVotes(seq(0))).hasSize(4);
    }

    @Test
    void aStateThatIsWrittenBelowTheStableOneIsNotHeldButAFetchedOneCountsAsStored() {
        stabilises(8);
        writes(4, right);
        assertThat(checkpoints.states().all()).isEmpty();

        checkpoints.adopt(checkpoints.certificate(), right);

        assertThat(checkpoints.states().stored()).isEqualTo(seq(8));
    }

    // --- giving states to peers

    private Step isAskedFor(int peer, long at, int part) {
        return step(() -> parts.stateSource.onFetch(sealed(new FetchState(id(peer), seq(at), part))));
    }

    @Test
    void t5EachPeerGetsABoundedNumberOfAnswersInAnInterval() {
        writes(4, right);
        int answers = 4 * PartRequests.PARTS_FOR_EACH_PEER * StateImage.CHUNK_BYTES / (16 << 10);
        Verified<FetchState> fetch = sealed(new FetchState(id(2), seq(4), 2));

        Step step = step(() -> repeat(answers + 1, () -> parts.stateSource.onFetch(fetch)));

        assertThat(step.recipients()).hasSize(answers);
        assertThat(step.rejections()).containsExactly(QUOTA_EXCEEDED);
        assertThat(isAskedFor(3, 8, 0).sent(StatePart.class))
                .containsExactly(new StatePart(SELF, seq(8), 0, Bytes.EMPTY));
        parts.stateSource.onTick();
        assertThat(isAskedFor(2, 4, 2).sent(StatePart.class))
                .containsExactly(new StatePart(SELF, seq(4), 2, right.part(2)));
    }

    @Test
    void t6AStateIsKeptForTwentyIntervalsAfterAPeerHasAskedForIt() {
        writes(4, right);
        isAskedFor(2, 4, 0);
        stabilises(8);

        repeat(19, checkpoints::onTick);
        assertThat(checkpoints.states().has(seq(4))).isTrue();
        checkpoints.onTick();
        assertThat(checkpoints.states().has(seq(4))).isFalse();
    }
}

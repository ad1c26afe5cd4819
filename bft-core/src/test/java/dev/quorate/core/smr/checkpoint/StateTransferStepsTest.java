package dev.quorate.core.smr.checkpoint;

import static dev.quorate.core.RejectionReason.UNEXPECTED;
import static dev.quorate.core.RejectionReason.WRONG_DIGEST;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.state.Manifest;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whom replica 1 asks for which part of a state. Part 0 is the manifest, part 1 the bookkeeping. */
class StateTransferStepsTest extends TestParts {
    private final StateTransfer transfer = parts.stateTransfer;
    private StateImage state = state("a", "b", "c", "a");

    private static StateImage stateOf(int chunks) {
        return state(IntStream.range(1, chunks).mapToObj(Integer::toString).toArray(String[]::new));
    }

    private Step begin(long at) {
        stable(at, state.root(seq(at)));
        return step(() -> transfer.start(parts.checkpoints.certificate()));
    }

    private Step answers(int peer, long at, int part, Bytes content) {
        return step(() -> transfer.onPart(sealed(new StatePart(id(peer), seq(at), part, content))));
    }

    private Step gives(int peer, int part) {
        return answers(peer, 4, part, state.part(part));
    }

    private Step lacks(int peer, int part) {
        return answers(peer, 4, part, Bytes.EMPTY);
    }

    /** Replica 0 is the primary. Returns the requests that follow. */
    private List<String> allGiveTheManifest() {
        return IntStream.of(2, 3, 0)
                .boxed()
                .flatMap(peer -> asked(gives(peer, 0)).stream())
                .toList();
    }

    /** As "peer:part". */
    private static List<String> asked(Step step) {
        return step.of(Effect.Send.class).stream()
                .map(send ->
                        send.to().value() + ":" + ((FetchState) send.message().message()).part())
                .toList();
    }

    private List<String> askedAtTick() {
        return asked(step(transfer::onTick));
    }

    @Test
    void t1AllAreAskedForTheManifestAndEachChunkIsFetchedOnce() {
        Step first = begin(4);
        assertThat(first.notices(Notice.StateTransferStarted.class)).hasSize(1);
        assertThat(asked(first)).containsExactly("2:0", "3:0", "0:0");
        assertThat(begin(4).effects()).isEmpty();

        assertThat(asked(gives(3, 0))).containsExactly("3:1", "3:2", "3:3", "3:4");
        IntStream.of(1, 2, 3)
                .forEach(part -> assertThat(gives(2, part).effects()).isEmpty());
        StateImage installed = gives(2, 4).of(Effect.InstallState.class).get(0).image();

        assertThat(installed.chunks()).isEqualTo(state.chunks());
        assertThat(transfer.fetched()).isEmpty();
        assertThat(parts.checkpoints.states().has(seq(4))).isTrue();
        assertThat(parts.execution.isInstalling()).isTrue();
    }

    @Test
    void startingWithTheSameTargetKeepsTheProgress() {
        begin(4);
        IntStream.rangeClosed(0, 3).forEach(part -> gives(2, part));

        begin(4);

        assertThat(gives(2, 4).of(Effect.InstallState.class)).hasSize(1);
    }

    @Test
    void aMalformedManifestIsRejectedEvenIfItHasTheRightDigest() {
        Bytes malformed = Bytes.wrap(new byte[Long.BYTES + 1]);
        stable(4, Manifest.root(seq(4), malformed));
        transfer.start(parts.checkpoints.certificate());

        assertThat(answers(2, 4, 0, malformed).rejections()).containsExactly(WRONG_DIGEST);
    }

    @Test
    void whileTheServiceRestoresAStateNothingElseIsFetched() {
        begin(4);
        IntStream.rangeClosed(0, 4).forEach(part -> gives(2, part));
        assertThat(gives(3, 0).effects()).isEmpty();
        assertThat(gives(3, 0).rejections()).containsExactly(UNEXPECTED);
        assertThat(begin(8).effects()).isEmpty();
        assertThat(step(() -> repeat(3, transfer::onTick)).effects()).isEmpty();
        assertThat(step(transfer::onInstalled).notices(Notice.StateTransferFinished.class))
                .containsExactly(new Notice.StateTransferFinished(seq(4)));
        assertThat(transfer.isRunning()).isFalse();
        assertThat(parts.execution.executed()).isEqualTo(seq(4));
    }

    @Test
    void aStateFromTheStoreIsNoTransferAndNoRepair() {
        stable(4);
        transfer.recover(new TreeMap<>(Map.of(seq(4), state)));
        assertThat(transfer.isRunning()).isTrue();
        step();

        assertThat(transfer.onInstalled()).isFalse();

        assertThat(step().effects()).isEmpty();
        assertThat(parts.checkpoints.hasDiverged()).isTrue();
    }

    @Test
    void whatWasNotAskedForIsRejected() {
        assertThat(gives(2, 0).rejections()).containsExactly(UNEXPECTED);
        begin(4);
        assertThat(gives(2, 1).rejections()).containsExactly(UNEXPECTED);
        assertThat(answers(2, 8, 0, state.part(0)).rejections()).containsExactly(UNEXPECTED);
        gives(2, 0);

        assertThat(gives(3, 0).effects()).as("only late").isEmpty();
        assertThat(gives(3, 0).rejections()).containsExactly(UNEXPECTED);
        gives(2, 1);
        assertThat(gives(2, 1).rejections()).containsExactly(UNEXPECTED);
    }

    @Test
    void t2APeerThatLiesIsNeitherAskedNorHeardAgain() {
        begin(4);
        assertThat(answers(3, 4, 0, state("other").part(0)).rejections()).containsExactly(WRONG_DIGEST);
        assertThat(gives(3, 0).rejections()).containsExactly(UNEXPECTED);
        assertThat(asked(gives(2, 0))).containsExactly("2:1", "2:2", "2:3", "2:4");
        gives(0, 0);

        Step lie = answers(2, 4, 1, state.part(2));

        assertThat(lie.rejections()).containsExactly(WRONG_DIGEST);
        assertThat(asked(lie)).containsExactly("0:1", "0:2", "0:3", "0:4");
        assertThat(asked(begin(8))).containsExactly("0:0");
    }

    @Test
    void theNextTransferGivesALiarAnotherChance() {
        begin(4);
        answers(3, 4, 0, state.part(1));
        IntStream.rangeClosed(0, 4).forEach(part -> gives(2, part));
        transfer.onInstalled();

        assertThat(asked(begin(8))).containsExactlyInAnyOrder("2:0", "3:0", "0:0");
    }

    @Test
    void thePartsOfAPeerThatLacksTheStateGoToTheOthers() {
        begin(4);
        allGiveTheManifest();
        assertThat(asked(lacks(2, 1))).containsExactly("3:1");
    }

    @Test
    void x4EachPeerIsAskedForSixteenPartsAtATime() {
        state = stateOf(60);
        begin(4);

        assertThat(allGiveTheManifest()).hasSize(32).noneMatch(request -> request.startsWith("0:"));
        assertThat(asked(gives(2, 2))).containsExactly("2:33");
        assertThat(gives(3, 60).effects()).as("early, but welcome").isEmpty();
        assertThat(gives(3, 60).rejections()).containsExactly(UNEXPECTED);
    }

    @Test
    void t5ThePartsOfASilentPeerGoToTheOthers() {
        begin(4);
        allGiveTheManifest();
        assertThat(askedAtTick()).isEmpty();
        gives(2, 2);
        gives(2, 3);
        assertThat(askedAtTick()).containsExactly("3:1", "3:4");
        assertThat(askedAtTick()).isEmpty();
    }

    @Test
    void t5DeadPeersCostNoTime() {
        state = stateOf(1);
        begin(4);
        assertThat(asked(gives(0, 0))).containsExactly("0:1");
    }

    @Test
    void t6LeasesAreRenewedWhileAnswersTakeLong() {
        repeat(3, transfer::onTick);
        begin(4);
        assertThat(IntStream.rangeClosed(1, 30).filter(tick -> askedAtTick().contains("3:" + StateImage.NO_PART)))
                .containsExactly(10, 20, 30);
        assertThat(lacks(3, StateImage.NO_PART).effects()).isEmpty();
        assertThat(asked(gives(3, 0))).anyMatch(request -> request.startsWith("3:"));
    }

    @Test
    void t7OnePeerThatLacksTheTargetDoesNotEndATransferFromLateOnes() {
        begin(4);
        stable(8);
        lacks(3, 0);
        assertThat(step(() -> repeat(50, transfer::onTick)).sent(FetchState.class))
                .extracting(FetchState::sequenceNumber)
                .containsOnly(seq(4));
    }

    @Test
    void t7PeersThatStaySilentAreGivenUpInTheEndIfAnotherHasMovedOn() {
        begin(4);
        stable(8);
        lacks(3, 0);
        repeat(HeldStates.LONGEST_WAIT_TICKS - 1, transfer::onTick);

        assertThat(step(transfer::onTick).sent(FetchState.class)).contains(new FetchState(SELF, seq(8), 0));
    }

    @Test
    void aSingleSourceGetsItsWholeTimeAgainAfterAllPeersWereAskedAnew() {
        begin(4);
        repeat(HeldStates.LONGEST_WAIT_TICKS, transfer::onTick);
        IntStream.of(0, 2, 3).forEach(peer -> lacks(peer, 0));
        transfer.onTick();
        gives(2, 0);
        stable(8);
        lacks(0, 0);
        lacks(3, 0);

        IntStream.rangeClosed(1, 3).forEach(part -> gives(2, part));

        assertThat(gives(2, 4).of(Effect.InstallState.class)).hasSize(1);
    }

    @Test
    void peersThatAllLackTheStateAreAskedAgainOnlyAtTheNextTick() {
        begin(4);

        IntStream.of(0, 2, 3)
                .forEach(peer -> assertThat(lacks(peer, 0).effects()).isEmpty());

        assertThat(askedAtTick()).containsExactly("2:0", "3:0", "0:0");
    }

    @Test
    void t7WhenAllHaveMovedOnItFetchesWhatIsNewInTheirState() {
        begin(4);
        IntStream.of(0, 1, 2, 3).forEach(part -> gives(2, part));
        state = state("b", "d");
        stable(8, state.root(seq(8)));
        lacks(0, 4);
        lacks(2, 4);

        Step step = lacks(3, 4);

        assertThat(step.sent(FetchState.class)).hasSize(3).containsOnly(new FetchState(SELF, seq(8), 0));
        assertThat(step.notices(Notice.StateTransferStarted.class)).isEmpty();
        assertThat(asked(answers(2, 8, 0, state.part(0)))).containsExactly("2:3");
        assertThat(transfer.fetched()).hasSize(2);
    }

    @Test
    void t5ASingleSourceThatTricklesIsGivenUpInTheEnd() {
        state = stateOf(PartRequests.PARTS_FOR_EACH_PEER * (HeldStates.LONGEST_WAIT_TICKS + 2));
        repeat(3, transfer::onTick);
        begin(4);
        lacks(0, 0);
        lacks(3, 0);
        gives(2, 0);
        stable(8);
        int part = 1;
        for (int tick = 1; tick < HeldStates.LONGEST_WAIT_TICKS; tick++) {
            assertThat(askedAtTick()).isSubsetOf("2:" + StateImage.NO_PART);
            for (int i = 0; i < PartRequests.PARTS_FOR_EACH_PEER; i++) {
                gives(2, part++);
            }
        }
        assertThat(askedAtTick()).contains("3:0", "0:0");
    }

    @Test
    void chunksOfItsOwnStatesAndOfTheLastEpochAreNotFetched() {
        parts.checkpoints.states().add(seq(0), state("a"));
        Bytes b = state.part(3);
        transfer.inherit(new Carryover(Carryover.NONE.timing(), new TreeMap<>(Map.of(Digest.sha256(b), b))));
        begin(4);

        assertThat(asked(gives(2, 0))).containsExactly("2:4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplicaThatGetsThereByExecutingKeepsItsState(boolean byTick) {
        begin(4);
        IntStream.rangeClosed(0, 3).forEach(part -> gives(2, part));
        repeat(HeldStates.LEASE_TICKS / 2 - 1, transfer::onTick); // The next tick would renew the leases.
        executeUpTo(4);

        Step step = byTick ? step(transfer::onTick) : gives(2, 4);

        assertThat(step.effects()).containsExactly(new Effect.Report(new Notice.StateTransferFinished(seq(4))));
        assertThat(transfer.isRunning()).isFalse();
        assertThat(gives(3, 4).rejections()).containsExactly(UNEXPECTED);
        transfer.onTick();
        assertThat(transfer.fetched()).isEmpty();
    }

    @Test
    void aManifestMayComeInPages() {
        Bytes page = state.manifest();
        Bytes top = Bytes.wrap(ByteBuffer.allocate(Long.BYTES + Digest.LENGTH)
                .putLong(-1)
                .put(Digest.sha256(page).toArray())
                .array());
        stable(4, Manifest.root(seq(4), top));
        transfer.start(parts.checkpoints.certificate());

        assertThat(asked(answers(2, 4, 0, top))).containsExactly("2:1");
        assertThat(asked(answers(2, 4, 1, page))).containsExactly("2:2", "2:3", "2:4", "2:5");
        assertThat(transfer.fetched()).isEmpty();
    }
}

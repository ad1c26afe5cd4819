package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.smr.TestParts;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whom replica 1 of five asks for a stream. A view timeout has ten ticks, and a peer answers only if the test says so. */
final class StreamFetchTest extends TestParts {
    private final MinBftParts rules = new MinBftParts();
    private final Stream stream;
    private final StreamFetch fetch;

    StreamFetchTest() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 5, 1, SMALL), rules);
        stream = new Stream(id(0), false, rules, parts.window.length(), SMALL);
        fetch = new StreamFetch(parts, stream);
    }

    private List<Integer> askedOf(int... candidates) {
        return step(() -> fetch.ask(
                        IntStream.of(candidates).mapToObj(ReplicaId::new).toList(), 3, List.of(stream.next())))
                .recipients();
    }

    private void pass(long ticks) {
        repeat((int) ticks, parts.readings::onTick);
    }

    private void handleAProposal() {
        Batch batch = batch(1);
        stream.offer(1, sealed(new MinPrepare(id(0), View.ZERO, seq(1), batch.digest(), 0, Optional.of(batch))));
        stream.advance(true, Optional.empty());
    }

    @Test
    void thePrimarysStreamIsAskedOfOnePeerAndAfterHalfATimeoutOfThree() {
        assertThat(askedOf(0, 2, 3, 4)).containsExactly(2);
        pass(4);
        assertThat(askedOf(0, 2, 3, 4)).isEmpty();
        pass(1);
        assertThat(askedOf(0, 2, 3, 4)).containsExactly(0, 3);
    }

    @Test
    void thePrimaryIsNotSparedIfAllOtherCandidatesMayBeFaulty() {
        assertThat(askedOf(0, 2, 3)).containsExactly(0);
    }

    @Test
    void aStreamWithoutBatchesIsAskedOfThreePeersAtOnce() {
        parts.synchronizer.resume(new View(1), true);

        assertThat(askedOf(0, 2, 3, 4)).containsExactly(0, 2, 3);
    }

    @Test
    void aFormerPrimarysStreamWithBatchesIsAskedOfOnePeer() {
        handleAProposal();
        parts.synchronizer.resume(new View(1), true);

        assertThat(askedOf(0, 2, 3, 4)).hasSize(1);
    }

    @Test
    void aDisconnectedPeerIsNotAsked() {
        parts.synchronizer.onDisconnected(id(2));

        assertThat(askedOf(2, 3)).containsExactly(3);
    }

    @Test
    void peersThatStillOweTheirAnswersAfterATenureMakeRoomForOthers() {
        parts.synchronizer.resume(new View(1), true);
        pass(1);
        askedOf(0, 2, 3);

        pass(parts.synchronizer.tenureTicks() - 1);
        assertThat(askedOf(0, 2, 3, 4)).isEmpty();
        pass(1);
        assertThat(askedOf(0, 2, 3, 4)).containsExactly(4);
    }

    @Test
    void aPeerThatHasAnsweredIsAskedAgainOnlyInTheNextInterval() {
        askedOf(2);
        parts.inTransit.probe((peer, name) -> {});
        parts.inTransit.onAnswer(id(2), 0);

        assertThat(askedOf(2)).isEmpty();
        pass(1);
        assertThat(askedOf(2)).containsExactly(2);
    }

    @Test
    void aClaimLapsesOnceItsMessagesHaveArrived() {
        fetch.onClaim(id(2), 1);
        fetch.onClaim(id(3), 2);

        handleAProposal();

        assertThat(fetch.claimants()).containsExactly(id(3));
    }
}

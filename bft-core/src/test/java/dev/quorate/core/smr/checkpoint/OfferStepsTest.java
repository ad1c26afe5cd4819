package dev.quorate.core.smr.checkpoint;

import static dev.quorate.core.smr.checkpoint.HeldStates.LEASE_TICKS;
import static dev.quorate.core.smr.checkpoint.PartRequests.MANIFEST;
import static dev.quorate.core.smr.state.StateImage.NO_PART;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.map.NodeId;
import dev.quorate.core.message.FetchState;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 1 makes offers as a source, and follows them in its own transfer. */
class OfferStepsTest extends TestParts {
    private final HeldStates states = parts.checkpoints.states();
    private final StateTransfer transfer = parts.stateTransfer;
    private long newest;
    private long target;

    private void checkpoint() {
        newest += 4;
        states.add(seq(newest), state("a"));
        stable(newest);
    }

    // --- the source

    private List<Long> offersFor(int peer, long at, int part) {
        return offersIn(() -> parts.stateSource.onFetch(sealed(new FetchState(id(peer), seq(at), part))));
    }

    private List<Long> offersIn(Runnable action) {
        return step(action).sent(Stable.class).stream()
                .map(offer -> offer.certificate().sequenceNumber().value())
                .toList();
    }

    @Test
    void anOfferStandsWhileItIsRenewed() {
        repeat(2, this::checkpoint);
        assertThat(offersFor(2, 4, MANIFEST)).containsExactly(8L);
        repeat(3, () -> {
            checkpoint();
            repeat(LEASE_TICKS - 1, states::onTick);
            assertThat(offersFor(2, 4, NO_PART)).containsExactly(8L);
        });
        assertThat(states.has(seq(8))).isTrue();

        repeat(LEASE_TICKS, states::onTick);

        assertThat(offersFor(2, 4, NO_PART)).containsExactly(newest);
    }

    @Test
    void onlyADiscardedStateCallsForAnOffer() {
        checkpoint();
        assertThat(offersFor(2, 4, MANIFEST)).isEmpty();
        checkpoint();
        assertThat(offersFor(2, 4, MANIFEST)).as("leased").isEmpty();
        assertThat(offersFor(2, 12, MANIFEST)).as("not reached").isEmpty();
    }

    @Test
    void nodesOfADiscardedStateComeWithAnOfferOnlyIfTheyAreGone() {
        repeat(2, this::checkpoint);
        StateSource source = parts.stateSource;
        FetchState fetch = new FetchState(id(2), seq(4), 3, NodeId.split(Bytes.wrap(new byte[NodeId.BYTES])));

        assertThat(offersIn(() -> repeat(2, () -> source.onFetch(sealed(fetch)))))
                .isEmpty();
        assertThat(offersIn(() -> source.onRead(fetch, Bytes.wrap(new byte[1]))))
                .isEmpty();
        assertThat(offersIn(() -> source.onRead(fetch, Bytes.EMPTY))).containsExactly(8L);
    }

    @Test
    void aStateThatIsBeingFetchedIsOfferedToOthersAndSurvivesALateRefusal() {
        repeat(2, this::checkpoint);
        offersFor(2, 8, MANIFEST);
        checkpoint();

        assertThat(offersFor(2, 4, 1)).containsExactly(8L);
        assertThat(offersFor(3, 4, MANIFEST)).containsExactly(8L);
    }

    @Test
    void aLeasePassesToTheQueueOnceAllItsHoldersHaveMovedOn() {
        repeat(2, this::checkpoint);
        offersFor(2, 4, MANIFEST);
        repeat(2, this::checkpoint);
        assertThat(offersFor(3, 4, MANIFEST)).containsExactly(8L);

        assertThat(offersFor(2, 12, MANIFEST)).as("named, though not leased").containsExactly(16L);
        assertThat(states.leased()).containsExactly(seq(8));
        offersFor(3, 12, MANIFEST);
        assertThat(states.leased()).as("replica 2 is next").isEmpty();
        offersFor(2, 12, NO_PART);
        assertThat(states.leased()).containsExactly(seq(16));
    }

    // --- the transfer

    private void track(Runnable action) {
        step(action)
                .sent(FetchState.class)
                .forEach(fetch -> target = fetch.sequenceNumber().value());
    }

    /** The peer shows a new checkpoint, which the next one supersedes before its refusal arrives. Returns the one shown. */
    private long refuses(int peer) {
        checkpoint();
        long shown = newest;
        bare.handle(new Event.Received(sealed(new Stable(id(peer), parts.checkpoints.certificate()))));
        checkpoint();
        track(() -> transfer.onPart(sealed(new StatePart(id(peer), seq(target), MANIFEST, Bytes.EMPTY))));
        return shown;
    }

    /** Replica 0 becomes the anchor. */
    private void loseThreeTargets() {
        checkpoint();
        track(() -> transfer.start(parts.checkpoints.certificate()));
        IntStream.of(0, 2, 3).forEach(peer -> refuses(peer));
        assertThat(target).isEqualTo(newest);
        // All peers have failed, so the last refusal is no longer awaited.
        refuses(2);
        refuses(3);
        assertThat(target).isEqualTo(newest);
        long offer = refuses(0);
        refuses(2);
        assertThat(target).isEqualTo(offer);
    }

    @ParameterizedTest
    @CsvSource({"4, true", "8, false"})
    void theThirdSwitchFollowsAnOfferUnlessThatIsNoLaterThanTheTarget(long lost, boolean follows) {
        repeat(2, this::checkpoint);
        Offers offers = new Offers();
        offers.onStable(new Stable(id(2), parts.checkpoints.certificate()));
        offers.onRefusal(id(2));

        repeat(2, () -> assertThat(offers.switchFrom(seq(lost))).isEmpty());

        assertThat(offers.switchFrom(seq(lost)).isPresent()).isEqualTo(follows);
    }

    @Test
    void silentAnchorsTakeTurnsThatDouble() {
        loseThreeTargets();
        int term = LEASE_TICKS;
        for (int anchor : List.of(0, 2, 3, 0)) {
            long awaited = target;
            IntStream.of(0, 2, 3).filter(peer -> peer != anchor).forEach(peer -> refuses(peer));
            repeat(term - 1, () -> track(transfer::onTick));
            assertThat(target).isEqualTo(awaited);
            track(transfer::onTick);
            assertThat(target).isGreaterThan(awaited);
            term *= 2;
        }
    }

    @Test
    void anAnchorThatLacksTheTargetIsAskedToKeepItsOffer() {
        loseThreeTargets();
        refuses(0);

        assertThat(step(() -> repeat(LEASE_TICKS / 2, transfer::onTick)).of(Effect.Send.class))
                .filteredOn(send -> send.to().equals(id(0)))
                .<Object>extracting(send -> send.message().message())
                .containsExactly(new FetchState(SELF, seq(target), NO_PART));
    }
}

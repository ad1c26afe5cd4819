package dev.quorate.core.smr.policy.stripe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Readings;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** At replica 3 of four. */
class RelayTest {
    private static final StripingCluster CLUSTER = new StripingCluster(Protocol.PBFT, 4);
    private static final ReplicaId SELF = new ReplicaId(3);
    private static final ReplicaId PEER = new ReplicaId(2);
    private static final Bytes SMALL = Bytes.wrap(new byte[StripingCluster.STRIPE_BYTES]);
    /** Five of its stripes exhaust the budget at the floor. */
    private static final Bytes LARGE = Bytes.wrap(new byte[70_000]);

    private long tick;
    private View view = View.ZERO;
    private boolean isConnected = true;
    private final Effects effects = new Effects();
    private final InTransit inTransit = new InTransit(() -> tick, 10);
    private final Readings readings = new Readings(Limits.defaults());
    private final Relay relay = new Relay(
            CLUSTER.config,
            SELF,
            readings,
            Sources.ofReplica(
                    CLUSTER.config,
                    SELF,
                    2,
                    inTransit,
                    any -> isConnected,
                    peer -> view.primary(4).equals(peer)),
            () -> view,
            effects);

    @Test
    void oneStripeForEachPositionGoesToTheOtherBackups() {
        Verified<Stripe> stripe = own(0, 1, SMALL);
        relay.onStripe(stripe);
        relay.onStripe(stripe);
        relay.onStripe(own(0, 1, LARGE));

        assertThat(effects.take())
                .containsExactly(new Effect.Send(new ReplicaId(1), stripe), new Effect.Send(PEER, stripe));
    }

    @Test
    void onlyTheOwnStripeFromThePrimarysChannelIsRelayed() {
        relay.onStripe(CLUSTER.stripe(0, 1, 0, SMALL));
        relay.onStripe(CLUSTER.relayed(own(0, 2, SMALL)));

        assertThat(effects.take()).isEmpty();
    }

    @Test
    void theNextPrimarysStripesWaitForItsView() {
        Verified<Stripe> early = own(1, 1, SMALL);
        relay.onStripe(early);
        relay.onStripe(own(0, 5, SMALL));
        assertThat(sentToPeer()).containsExactly(5L);

        view = view.next();
        pass(1);

        assertThat(effects.take())
                .containsExactly(new Effect.Send(new ReplicaId(0), early), new Effect.Send(PEER, early));
    }

    @Test
    void otherViewsAreRejected() {
        view = new View(2);
        for (Verified<Stripe> stripe : List.of(own(1, 1, SMALL), own(4, 1, SMALL))) {
            relay.onStripe(stripe);

            assertThat(effects.take())
                    .containsExactly(new Effect.Report(new Notice.Rejected(RejectionReason.WRONG_VIEW, stripe)));
        }
    }

    @Test
    void eachLinkPausesUntilItsPeerAnswers() {
        receiveLarge(1, 6);
        pass(2);
        assertThat(sentToPeer()).containsExactly(1L, 2L, 3L, 4L, 5L);

        answerProbe();

        assertThat(effects.take()).containsExactly(new Effect.Send(PEER, own(0, 6, LARGE)));
    }

    @ParameterizedTest
    @CsvSource({"0, 8", "20, 5"})
    void theBudgetIsHalfOfWhatALinkHasLatelyCarried(int idleTicks, int stripes) {
        for (int first = 1; first <= 15; first += 5) {
            receiveLarge(first, 5);
            answerProbe();
        }
        assertThat(sentToPeer()).hasSize(15);
        pass(idleTicks);

        receiveLarge(16, 10);

        assertThat(sentToPeer()).hasSize(stripes);
    }

    @Test
    void waitingStripesEndWithTheirView() {
        receiveLarge(1, 6);
        assertThat(sentToPeer()).hasSize(5);

        view = view.next();
        answerProbe();

        assertThat(effects.take()).isEmpty();
    }

    /** Views never go back. Here they do, to show what is still held. */
    @Test
    void theStripesOfEarlierViewsAreDropped() {
        isConnected = false;
        relay.onStripe(own(0, 1, SMALL));

        view = view.next();
        pass(1);

        view = View.ZERO;
        isConnected = true;
        pass(1);
        assertThat(sentToPeer()).isEmpty();
    }

    @Test
    void aPeerThatConnectsGetsOnlyRecentStripes() {
        isConnected = false;
        relay.onStripe(own(0, 1, SMALL));
        pass(1);
        relay.onStripe(own(0, 2, SMALL));
        pass(29);

        isConnected = true;
        pass(1);

        assertThat(sentToPeer()).containsExactly(2L);
    }

    private static Verified<Stripe> own(int inView, long position, Bytes content) {
        return CLUSTER.stripe(inView, position, 2 - inView % 4, content);
    }

    private void receiveLarge(long firstPosition, int count) {
        for (int i = 0; i < count; i++) {
            relay.onStripe(own(0, firstPosition + i, LARGE));
        }
    }

    /** The probes of these ticks are lost, unless the test answers one. */
    private void pass(int ticks) {
        for (int i = 0; i < ticks; i++) {
            tick++;
            readings.onTick();
            relay.onTick();
            inTransit.probe((peer, name) -> {});
        }
    }

    private void answerProbe() {
        pass(1);
        inTransit.onAnswer(PEER, tick);
        relay.onAnswer(PEER);
    }

    private List<Long> sentToPeer() {
        return effects.take().stream()
                .map(Effect.Send.class::cast)
                .filter(send -> send.to().equals(PEER))
                .map(send -> send.message()
                        .as(Stripe.class)
                        .message()
                        .sequenceNumber()
                        .value())
                .toList();
    }
}

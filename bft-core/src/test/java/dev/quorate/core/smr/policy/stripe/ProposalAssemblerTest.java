package dev.quorate.core.smr.policy.stripe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** At the backup that gets stripe 0. Any two stripes restore a proposal. */
class ProposalAssemblerTest {
    private static final StripingCluster CLUSTER = new StripingCluster(Protocol.PBFT, 4);
    private static final Bytes LARGEST =
            Bytes.wrap(new byte[CLUSTER.config.limits().maxProposalBytes()]);

    private final List<String> delivered = new ArrayList<>();
    private int deliveredStripes;
    private Duration now = Duration.ZERO;
    private ProposalAssembler assembler = assembler(CLUSTER.validator);

    @Test
    void aProposalKeepsItsPlaceInThePrimarysChannel() {
        receive(0, 1, 0);
        say(0, "between");
        receive(0, 2, 0, 2);
        say(0, "last");
        say(2, "other channel");
        assertThat(delivered).containsExactly("other channel");
        assertThat(deliveredStripes).as("stripes never wait").isEqualTo(3);

        receive(0, 1, 1);

        assertThat(delivered).containsExactly("other channel", "0/1", "between", "0/2", "last");
    }

    @Test
    void aRelayCannotHoldUpThePrimarysChannel() {
        receive(0, 1, 1, 1);
        say(0, "later");

        assertThat(delivered).containsExactly("later");
    }

    @Test
    void aProposalIsRestoredOnceEvenWithoutTheOwnStripe() {
        receive(0, 1, 1, 2);
        assertThat(delivered).containsExactly("0/1");

        receive(0, 1, 1, 2, 0);
        say(0, "later");

        assertThat(delivered).containsExactly("0/1", "later");
    }

    @Test
    void anOverdueProposalLosesItsPlaceButIsStillDelivered() {
        receive(0, 1, 0);
        say(0, "later");
        now = CLUSTER.config.limits().period(Limit.VIEW_TIMEOUT).dividedBy(4);
        receive(0, 1, 0);
        assembler.releaseOverdue();
        assertThat(delivered).isEmpty();

        now = now.plusMillis(10);
        assembler.releaseOverdue();
        receive(0, 1, 1);

        assertThat(delivered).containsExactly("later", "0/1");
    }

    @Test
    void theFormerPrimarysVotesDoNotWaitForStripesThatNobodyRelays() {
        receive(0, 1, 0);
        say(0, "view change");
        assembler.onView(new View(1));
        assertThat(delivered).containsExactly("view change");

        receive(0, 2, 0);
        say(0, "vote");
        assembler.releaseOverdue();
        receive(0, 1, 1);

        assertThat(delivered).containsExactly("view change", "vote", "0/1");
    }

    @Test
    void onlyThePresentViewAndItsNeighboursCount() {
        assembler.onView(new View(2));
        for (int view = 0; view <= 4; view++) {
            receive(view, 1, 1, 2);
        }

        assertThat(delivered).containsExactly("1/1", "2/1", "3/1");
    }

    /** Views never go back. Here they do, to show what is still held. */
    @Test
    void theStripesOfOlderViewsAreDropped() {
        receive(0, 1, 1);
        receive(1, 1, 1);

        assembler.onView(new View(2));

        assembler.onView(View.ZERO);
        receive(0, 1, 2);
        receive(1, 1, 2);
        assertThat(delivered).containsExactly("1/1");
    }

    @Test
    void anEvictedProposalReleasesItsFollowers() {
        receive(0, 1, 0);
        say(0, "later");
        flood(0, 2);
        receive(0, 1, 1);

        assertThat(delivered).containsExactly("later");
    }

    @Test
    void neitherReplaysNorTheNextPrimaryEvictAProposal() {
        receive(0, 100, 0);
        flood(0, 1);
        flood(1, 200);
        receive(0, 100, 1);

        assertThat(delivered).containsExactly("0/100");
    }

    @Test
    void theBufferIsBoundedInPositionsAndViews() {
        List<Integer> evicted = new ArrayList<>();
        ProposalBuffer<Integer> buffer = new ProposalBuffer<>(CLUSTER.config.limits(), any -> 0, evicted::add);
        for (int at = 0; at <= ProposalBuffer.POSITIONS; at++) {
            buffer.putIfAbsent(new ProposalId(View.ZERO, new SequenceNumber(at)), at);
        }
        buffer.evictBelow(0);
        assertThat(evicted).containsExactly(0);

        buffer.evictBelow(1);

        assertThat(evicted).hasSize(ProposalBuffer.POSITIONS + 1);
    }

    @Test
    void stripesOfAnotherLengthAreNotMixedIn() {
        receive(0, 1, 0);
        receive(CLUSTER.stripe(0, 1, 2, LARGEST));
        receive(0, 1, 2);

        assertThat(delivered).containsExactly("0/1");
    }

    @Test
    void inconsistentStripesAreRejected() {
        receive(0, 1, 0);
        say(0, "later");
        receive(CLUSTER.stripe(0, 1, 1, Bytes.wrap(new byte[frame(0, 1).length()])));

        assertThat(delivered).containsExactly("WRONG_DIGEST", "later");
    }

    @Test
    void stripesMustNameTheProposalThatTheyHold() {
        receive(CLUSTER.stripe(1, 1, 0, frame(0, 1)));
        receive(CLUSTER.stripe(1, 1, 1, frame(0, 1)));

        assertThat(delivered).containsExactly("MALFORMED");
    }

    /** The host takes an exception for a rejection. If the stripe were delivered too, its room would be given back twice. */
    @Test
    void aStripeIsNotDeliveredIfRestoringThrows() {
        assembler = assembler(new MessageValidator(CLUSTER.config, message -> {
            throw new IllegalStateException();
        }));

        assertThatThrownBy(() -> receive(0, 1, 0, 1)).isInstanceOf(IllegalStateException.class);
        assertThat(deliveredStripes).isOne();
    }

    private ProposalAssembler assembler(MessageValidator validator) {
        return new ProposalAssembler(CLUSTER.config, validator, () -> now.toNanos(), this::onRestored);
    }

    private void onRestored(Verified<Stripe> last, Validation proposal) {
        Stripe stripe = last.message();
        delivered.add(
                proposal instanceof Validation.Rejected rejected
                        ? rejected.reason().name()
                        : stripe.view().number() + "/" + stripe.sequenceNumber().value());
    }

    private static Bytes frame(long view, long position) {
        return CLUSTER.proposal(view, position, StripingCluster.STRIPE_BYTES).frame();
    }

    private void flood(long view, long firstPosition) {
        for (int i = 0; i < ProposalBuffer.LARGEST_PROPOSALS; i++) {
            receive(CLUSTER.stripe(view, firstPosition + i, 1, LARGEST));
        }
    }

    private void receive(long view, long position, int... indices) {
        Bytes frame = frame(view, position);
        for (int index : indices) {
            receive(CLUSTER.stripe(view, position, index, frame));
        }
    }

    private void receive(Verified<Stripe> stripe) {
        if (stripe.message().index() == 0) {
            assembler.onReceived(stripe.message().replica(), stripe, () -> deliveredStripes++);
        } else {
            assembler.onReceived(stripe.message().relay(4), CLUSTER.relayed(stripe), () -> deliveredStripes++);
        }
    }

    private void say(int replica, String label) {
        ReplicaId from = new ReplicaId(replica);
        assembler.onReceived(from, CLUSTER.seal(new ReqViewChange(from, new View(1))), () -> delivered.add(label));
    }
}

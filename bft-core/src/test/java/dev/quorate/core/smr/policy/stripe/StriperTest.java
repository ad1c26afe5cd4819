package dev.quorate.core.smr.policy.stripe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.Stripe;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class StriperTest {
    private static final StripingCluster FOUR = new StripingCluster(Protocol.PBFT, 4);

    @Property(tries = 10, seed = "1")
    void theCorrectBackupsRestoreAProposal(
            @ForAll Protocol protocol, @ForAll @IntRange(min = 4, max = 13) int n, @ForAll Random random) {
        assertRestored(protocol, n, random);
    }

    /** One signature covers 64 stripes, so that of the 65th backup is signed alone. */
    @Example
    void largeClustersNeedASecondSignature(@ForAll Random random) {
        assertRestored(Protocol.PBFT, 66, random);
        assertRestored(Protocol.PBFT, ClusterConfig.MAX_REPLICAS, random);
    }

    private static void assertRestored(Protocol protocol, int n, Random random) {
        StripingCluster cluster = new StripingCluster(protocol, n);
        Verified<ReplicaMessage> proposal = cluster.proposal(1, 7, 1000 + random.nextInt(1000));
        List<Verified<Stripe>> stripes = new ArrayList<>(cluster.stripesOf(proposal));
        assertThat(stripes)
                .map(stripe -> stripe.message().relay(n).value())
                .hasSize(n - 1)
                .doesNotHaveDuplicates()
                .doesNotContain(1);
        stripes.replaceAll(cluster::relayed);
        Collections.shuffle(stripes, random);
        List<Validation> restored = new ArrayList<>();
        ProposalAssembler assembler = new ProposalAssembler(
                cluster.config, cluster.validator, () -> 0, (last, validation) -> restored.add(validation));

        stripes.stream()
                .skip(cluster.config.f())
                .forEach(stripe -> assembler.onReceived(stripe.message().relay(n), stripe, () -> {}));

        assertThat(restored).containsExactly(new Validation.Accepted(proposal));
    }

    @Example
    void smallProposalsAndOtherMessagesAreSentWhole() {
        StatePart large = new StatePart(new ReplicaId(0), new SequenceNumber(1), 0, Bytes.wrap(new byte[2000]));

        assertThat(FOUR.stripesOf(FOUR.proposal(0, 1, 10))).isEmpty();
        assertThat(FOUR.stripesOf(FOUR.seal(large))).isEmpty();
    }

    @Example
    void threeReplicasOfMinBftSendProposalsWhole() {
        StripingCluster three = new StripingCluster(Protocol.MINBFT, 3);

        assertThat(three.stripesOf(three.proposal(0, 1, 2000))).isEmpty();
    }

    /** In a large cluster of MinBFT, a batch that holds a certificate can exceed the largest batch of requests. */
    @Example
    void aProposalWhoseStripesWouldBeRefusedIsSentWhole() {
        assertThat(FOUR.stripesOf(FOUR.proposal(0, 1, FOUR.config.limits().maxProposalBytes())))
                .isEmpty();
    }
}

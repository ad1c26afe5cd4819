package dev.quorate.simulator.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.simulator.byzantine.Adversary;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Observation;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class RefusedProposalsTest {
    private static final View VIEW = new View(4);
    private static final ReplicaId PRIMARY = new ReplicaId(0);
    private static final SequenceNumber AT = new SequenceNumber(9);
    private static final Digest DIGEST = Digest.sha256(Bytes.EMPTY);
    private static final Members MEMBERS =
            Members.create(new Seed(1), Protocol.PBFT, SimulatedSignatures.NAME, 4, 1, Limits.defaults());
    private static final Verified<PrePrepare> PROPOSAL = Adversary.sealer(
                    MEMBERS.config(), 0, MEMBERS.replicas().get(0), SimulatedUsigs.forged(0))
            .seal(new PrePrepare(PRIMARY, VIEW, AT, DIGEST, Optional.empty()));
    private static final Notice REFUSAL = new Notice.Rejected(RejectionReason.UNACCEPTABLE_VALUES, PROPOSAL);

    private final RefusedProposals refused = new RefusedProposals();

    private boolean existAfter(int replica, Notice notice) {
        refused.observe(new Observation.Applied(0, new ReplicaId(replica), new Effect.Report(notice)));
        return refused.exist();
    }

    private boolean existAfterRenewalAt(int replica) {
        Bytes renewal = Renewal.of(MEMBERS.config())
                .with(new ReplicaId(3), DIGEST.toBytes(), Bytes.EMPTY)
                .encode();
        refused.observe(new Observation.InEpoch(
                0, new ReplicaId(replica), MEMBERS.config().followedBy(renewal, new SequenceNumber(8), DIGEST)));
        return refused.exist();
    }

    @Test
    void otherRejectionsDoNotCount() {
        assertThat(existAfter(1, new Notice.Rejected(RejectionReason.WRONG_VIEW, PROPOSAL)))
                .isFalse();
    }

    @Test
    void aRefusalEndsWhenItsPositionCommits() {
        assertThat(existAfter(1, REFUSAL)).isTrue();
        assertThat(existAfter(2, new Notice.Committed(VIEW, AT.next(), DIGEST))).isTrue();
        assertThat(existAfter(2, new Notice.Committed(VIEW, AT, DIGEST))).isFalse();
        assertThat(existAfter(3, REFUSAL)).isFalse();
    }

    @Test
    void aRefusalEndsWithItsView() {
        assertThat(existAfter(1, REFUSAL)).isTrue();
        assertThat(existAfter(2, new Notice.ViewEntered(VIEW, PRIMARY))).isTrue();
        assertThat(existAfter(2, new Notice.ViewEntered(new View(8), PRIMARY))).isFalse();
        assertThat(existAfter(3, new Notice.ViewEntered(VIEW, PRIMARY))).isFalse();
        assertThat(existAfter(3, REFUSAL)).isFalse();
    }

    @Test
    void onlyRefusalsOfTheLatestEpochCount() {
        assertThat(existAfter(1, REFUSAL)).isTrue();
        assertThat(existAfterRenewalAt(2)).isFalse();
        assertThat(existAfter(3, REFUSAL)).isFalse();
        assertThat(existAfter(2, REFUSAL)).isTrue();
        assertThat(existAfterRenewalAt(3)).isTrue();
    }

    @Test
    void viewsAndPositionsStartOverInANewEpoch() {
        assertThat(existAfter(2, new Notice.Committed(VIEW, AT, DIGEST))).isFalse();
        assertThat(existAfter(2, new Notice.ViewEntered(new View(8), PRIMARY))).isFalse();
        assertThat(existAfterRenewalAt(2)).isFalse();
        assertThat(existAfter(2, REFUSAL)).isTrue();
    }
}

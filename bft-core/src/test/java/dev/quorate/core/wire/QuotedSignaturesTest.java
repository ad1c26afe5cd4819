package dev.quorate.core.wire;

import static dev.quorate.core.wire.WireFixture.CONFIG;
import static dev.quorate.core.wire.WireFixture.DIGEST;
import static dev.quorate.core.wire.WireFixture.MINBFT;
import static dev.quorate.core.wire.WireFixture.RENEWED;
import static dev.quorate.core.wire.WireFixture.accepted;
import static dev.quorate.core.wire.WireFixture.fromReplica;
import static dev.quorate.core.wire.WireFixture.newView;
import static dev.quorate.core.wire.WireFixture.rejected;
import static dev.quorate.core.wire.WireFixture.replica;
import static dev.quorate.core.wire.WireFixture.seal;
import static dev.quorate.core.wire.WireFixture.senderOf;
import static dev.quorate.core.wire.WireFixture.signed;
import static dev.quorate.core.wire.WireFixture.viewChange;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.minbft.MinBftRules;
import dev.quorate.core.pbft.PbftRules;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UniqueIdentifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A message is valid only if everything that it quotes is signed. Each test spoils one signature of a valid message. */
class QuotedSignaturesTest {
    private static final SequenceNumber AT = new SequenceNumber(256);

    private final MessageValidator pbft = WireFixture.validator(CONFIG);
    private final MessageValidator minbft = new MessageValidator(MINBFT, new MinBftRules(MINBFT), TestUsigs.VERIFIER);

    @Test
    void v4TheProposalInAPreparedCertificate() {
        assertOnlyTheFirstIsValid(pbft, viewChange(2, 5), withForgedProposal(viewChange(2, 5)));
    }

    @Test
    void v4ACertificateInAViewChangeInANewView() {
        NewView good = newView(5);
        List<Signed<ViewChange>> viewChanges = new ArrayList<>(good.viewChanges());
        viewChanges.set(2, signed(2, withForgedProposal(viewChange(2, 5))));

        assertOnlyTheFirstIsValid(pbft, good, new NewView(good.replica(), good.view(), viewChanges, good.proposals()));
    }

    @Test
    void v4AProposalInANewView() {
        NewView good = newView(5);

        assertOnlyTheFirstIsValid(
                pbft, good, new NewView(good.replica(), good.view(), good.viewChanges(), lastForged(good.proposals())));
    }

    @Test
    void g5ACheckpointInAStable() {
        StableCertificate good = viewChange(2, 5).stable();

        assertOnlyTheFirstIsValid(
                pbft,
                new Stable(replica(2), good),
                new Stable(replica(2), new StableCertificate(lastForged(good.checkpoints()))));
    }

    @Test
    void u2ThePrepareInACommit() {
        MinPrepare prepare = new MinPrepare(replica(0), View.ZERO, AT, DIGEST, 0, Optional.empty());
        MinPrepare other = new MinPrepare(replica(0), View.ZERO, AT.next(), DIGEST, 0, Optional.empty());
        UniqueIdentifier ui = seal(prepare).ui();

        assertOnlyTheFirstIsValid(minbft, new MinCommit(replica(1), prepare, ui), new MinCommit(replica(1), other, ui));
    }

    @Test
    void u2AViewChangeThatACheckpointNames() {
        assertOnlyTheFirstIsValid(minbft, checkpointThatNames(2), checkpointThatNames(3));
    }

    @Test
    void theStateWithWhichAnEpochBeginsNeedsNoSignatures() {
        ClusterConfig later = RENEWED.config();
        ViewChange first = new ViewChange(replica(2), new View(1), StableCertificate.ofBegin(later.epoch()), List.of());

        Validation validation = new MessageValidator(later, new PbftRules(later))
                .validate(RENEWED.replicaSealer(2).seal(first).frame(), fromReplica(2));

        assertThat(accepted(validation)).isEqualTo(first);
    }

    @Test
    void k2AnOutsiderInACertificate() {
        StableCertificate withOutsider = new StableCertificate(IntStream.of(1, 2, 4)
                .mapToObj(id -> signed(id, new Checkpoint(replica(id), AT, DIGEST)))
                .toList());

        assertThat(rejected(
                        pbft.validate(seal(new Stable(replica(2), withOutsider)).frame(), fromReplica(2))))
                .isEqualTo(RejectionReason.UNKNOWN_SENDER);
    }

    /** It names a VIEW-CHANGE of replica 3 to {@code view}, with the UI of one to view 2. */
    private static Checkpoint checkpointThatNames(long view) {
        UniqueIdentifier ui = seal(new MinViewChange(replica(3), new View(2))).ui();
        List<StreamPosition> streams = new ArrayList<>(Collections.nCopies(3, StreamPosition.FIRST));
        streams.add(new StreamPosition(9, Optional.of(new StreamPosition.Left(new View(view), ui))));
        return new Checkpoint(replica(1), AT, DIGEST, streams);
    }

    private static ViewChange withForgedProposal(ViewChange good) {
        PreparedCertificate prepared = good.prepared().get(0);
        return new ViewChange(
                good.replica(),
                good.view(),
                good.stable(),
                List.of(new PreparedCertificate(forged(prepared.proposal()), prepared.prepares())));
    }

    private static <M extends ReplicaMessage> List<Signed<M>> lastForged(List<Signed<M>> good) {
        List<Signed<M>> all = new ArrayList<>(good);
        all.add(forged(all.remove(all.size() - 1)));
        return all;
    }

    private static <M extends ReplicaMessage> Signed<M> forged(Signed<M> good) {
        return new Signed<>(good.message(), Bytes.wrap(new byte[good.signature().length()]));
    }

    private static void assertOnlyTheFirstIsValid(MessageValidator validator, Message good, Message spoiled) {
        assertThat(accepted(validator.validate(seal(good).frame(), senderOf(good))))
                .isEqualTo(good);
        assertThat(rejected(validator.validate(seal(spoiled).frame(), senderOf(spoiled))))
                .isEqualTo(RejectionReason.BAD_SIGNATURE);
    }
}

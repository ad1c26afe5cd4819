package dev.quorate.simulator.check.local;

import static dev.quorate.simulator.check.local.Messages.OTHER_ROOT;
import static dev.quorate.simulator.check.local.Messages.ROOT;
import static dev.quorate.simulator.check.local.Messages.at;
import static dev.quorate.simulator.check.local.Messages.begin;
import static dev.quorate.simulator.check.local.Messages.certificate;
import static dev.quorate.simulator.check.local.Messages.checkpoint;
import static dev.quorate.simulator.check.local.Messages.handover;
import static dev.quorate.simulator.check.local.Messages.minCommit;
import static dev.quorate.simulator.check.local.Messages.minNewView;
import static dev.quorate.simulator.check.local.Messages.minPrepare;
import static dev.quorate.simulator.check.local.Messages.newView;
import static dev.quorate.simulator.check.local.Messages.prepare;
import static dev.quorate.simulator.check.local.Messages.prepared;
import static dev.quorate.simulator.check.local.Messages.replica;
import static dev.quorate.simulator.check.local.Messages.stable;
import static dev.quorate.simulator.check.local.Messages.viewChange;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import dev.quorate.simulator.crypto.SimulatedSignatures;
import dev.quorate.simulator.kernel.Seed;
import dev.quorate.simulator.node.Members;
import dev.quorate.simulator.observation.Quorums;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class CertificatesTest {
    private static final Script PBFT = new Script(Protocol.PBFT);
    private static final Script MINBFT = new Script(Protocol.MINBFT);
    private static final Batch A = PBFT.batch(1);
    private static final Batch B = PBFT.batch(2);
    private static final Bytes NEXT = Bytes.wrap(new byte[] {7});

    private static Arguments pbft(String flaw, Message message) {
        return Arguments.of(flaw, PBFT.config(), message);
    }

    private static Arguments minbft(String flaw, Message message) {
        return Arguments.of(flaw, MINBFT.config(), message);
    }

    private static Stable proof(Checkpoint... votes) {
        return new Stable(replica(0), certificate(votes));
    }

    static Stream<Arguments> ofCheckpoints() {
        Checkpoint first = checkpoint(0, 2, ROOT);
        Checkpoint second = checkpoint(1, 2, ROOT);
        Handover sound = handover(2, NEXT, 0, 1, 2);
        return Stream.of(
                pbft("of 2 distinct", proof(first, second)),
                pbft("of 2 distinct", proof(first, second, second)),
                pbft("of 2 distinct", proof(first, second, checkpoint(4, 2, ROOT))),
                pbft("differ", proof(first, second, checkpoint(2, 2, OTHER_ROOT))),
                pbft("differ", proof(first, second, checkpoint(2, 4, ROOT))),
                pbft("differ", proof(first, second, checkpoint(2, 2, ROOT).endingWith(ROOT))),
                pbft(
                        "no signature",
                        new Stable(replica(0), new StableCertificate(List.of(new Signed<>(first, Bytes.EMPTY))))),
                pbft("of 2 distinct", handover(2, NEXT, 0, 1)),
                pbft("do not name", new Handover(replica(0), sound.certificate(), Bytes.EMPTY)),
                minbft("names 0 streams", first),
                minbft("of 1 distinct", new MinStarts(replica(0), certificate(first))));
    }

    static Stream<Arguments> ofViewChanges() {
        PreparedCertificate mixed = new PreparedCertificate(
                prepared(0, 1, A).proposal(), prepared(0, 1, B, 1, 2).prepares());
        Beginning beginning = new Beginning(new View(1), at(0), List.of());
        Beginning other = new Beginning(new View(1), at(2), List.of());
        return Stream.of(
                pbft("of 1 distinct", viewChange(0, 1, prepared(0, 1, A, 2, 2))),
                pbft("primary votes", viewChange(0, 1, prepared(0, 1, A, 0, 2))),
                pbft("another proposal", viewChange(0, 1, mixed)),
                pbft("earlier view", viewChange(0, 1, prepared(1, 1, A, 0, 2))),
                pbft("outside the window", viewChange(0, 1, prepared(0, Script.WINDOW + 1, A, 1, 2))),
                pbft(
                        "of 1 distinct",
                        new ViewChange(replica(0), new View(1), certificate(checkpoint(0, 2, ROOT)), List.of())),
                pbft("of 2 distinct", newView(1, List.of(), viewChange(0, 1), viewChange(1, 1), viewChange(1, 1))),
                pbft("another view", newView(1, List.of(), viewChange(0, 1), viewChange(1, 1), viewChange(2, 2))),
                pbft(
                        "of 1 distinct",
                        newView(
                                1,
                                List.of(A),
                                viewChange(0, 1),
                                viewChange(1, 1),
                                viewChange(2, 1, prepared(0, 1, A, 2)))),
                minbft("of 1 distinct", minNewView(1, 0, 1, 1)),
                minbft("of 1 distinct", begin(beginning, 2)),
                minbft(
                        "another beginning",
                        new MinBegin(replica(0), other, begin(beginning, 0, 2).accepts())));
    }

    static Stream<Arguments> ofRoles() {
        return Stream.of(
                pbft("a backup proposes", new PrePrepare(replica(2), View.ZERO, at(1), ROOT, Optional.empty())),
                pbft("primary votes", prepare(0, 0, 1, A)),
                pbft("a backup begins", new NewView(replica(2), new View(1), List.of(), List.of())),
                minbft("a backup proposes", new MinPrepare(replica(2), View.ZERO, at(1), ROOT, 0, Optional.empty())),
                minbft("primary votes", minCommit(0, MINBFT.seal(minPrepare(0, 1, A)))),
                minbft("a backup begins", new MinNewView(replica(2), new View(1), at(0), List.of())));
    }

    @ParameterizedTest(name = "{0}: {2}")
    @MethodSource({"ofCheckpoints", "ofViewChanges", "ofRoles"})
    void aFlawIsFound(String flaw, ClusterConfig config, Message message) {
        assertThat(new Certificates(config).flaw(message).orElse("none")).contains(flaw);
    }

    @Test
    void aNewViewProposesWhatPreparedInTheHighestViewAndFillsGaps() {
        Batch none = Batches.nullBatch();
        ViewChange[] quorum = {
            viewChange(0, 2, prepared(0, 2, A, 1, 2)), viewChange(2, 2, prepared(1, 2, B, 0, 2)), viewChange(3, 2)
        };

        assertThat(Certificates.flawOfProposals(newView(2, List.of(none, B), quorum)))
                .isEmpty();
        assertThat(List.of(List.of(none, A), List.of(A, B), List.of(none), List.of(none, B, A)))
                .allSatisfy(wrong -> assertThat(Certificates.flawOfProposals(newView(2, wrong, quorum)))
                        .isPresent());
    }

    @Test
    void anOperationIsWithinTheLimit() {
        Bytes operation = Bytes.wrap(new byte[PBFT.config().limits().get(Limit.MAX_OPERATION_BYTES) + 1]);
        Request large = new Request(A.requests().get(0).id(), operation);
        Batch batch = new Batch(Optional.empty(), List.of(large), A.values(), A.encoded(), A.digest());

        assertThat(new Certificates(PBFT.config()).flaw(large)).hasValue("the operation is too large");
        assertThat(new Certificates(PBFT.config()).flawOfBatch(batch)).hasValue("the batch has too large an operation");
    }

    @Test
    void pbftOrdersNoStarts() {
        Batch starts = Batches.of(PBFT.seal(new Stable(replica(0), stable(2))));

        assertThat(new Certificates(PBFT.config()).flawOfBatch(starts))
                .hasValue("the protocol does not order a STABLE");
    }

    @Test
    void theQuorumsAreThoseOfTheProtocols() {
        for (Protocol protocol : Protocol.values()) {
            for (int n = 1; n <= 10; n++) {
                ClusterConfig config = Members.create(
                                new Seed(1), protocol, SimulatedSignatures.NAME, n, 1, Limits.defaults())
                        .config();
                QuorumSystem theirs = QuorumSystem.of(protocol, n);

                assertThat(Quorums.of(config)).isEqualTo(new Quorums(n, theirs.f(), theirs.certificate()));
                assertThat(Quorums.of(config).read()).isEqualTo(theirs.fastRead());
            }
        }
    }
}

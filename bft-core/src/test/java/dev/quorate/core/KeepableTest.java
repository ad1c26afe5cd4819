package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Beginning;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.NewView;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.PreparedCertificate;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.ReplicaMessage;
import dev.quorate.core.message.Signed;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.MessageValidator;
import dev.quorate.core.wire.Pasts;
import dev.quorate.core.wire.Peer;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.usig.UniqueIdentifier;
import dev.quorate.usig.UsigIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever a configuration allows a replica to say fits into its store. */
class KeepableTest {
    private static final long FAR = (1L << 62) - (1L << 30);
    private static final Digest DIGEST = Digest.sha256(Bytes.EMPTY);
    private static final UniqueIdentifier UI = new UniqueIdentifier(
            UniqueIdentifier.MAX_EPOCH,
            UniqueIdentifier.MAX_COUNTER,
            Bytes.wrap(new byte[UniqueIdentifier.MAX_CERTIFICATE_BYTES]));

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @DisplayName("The defaults do for any number of replicas")
    void theDefaultsDoForAnyNumberOfReplicas(Protocol protocol) {
        ClusterConfig largest = ConfigAndKeys.of(protocol, ClusterConfig.MAX_REPLICAS, 0, Limits.defaults())
                .config();
        assertThat(largest.n()).isEqualTo(100);
    }

    @Test
    @DisplayName("An operation may be as large as an operation may be")
    void anOperationOfTheLargestSizeFits() {
        Limits limits = Limits.defaults().with(Limit.MAX_OPERATION_BYTES, Limit.MAX_OPERATION_BYTES.max());
        assertThat(config(4, limits).limits()).isEqualTo(limits.forNewCluster(Versions.newest(0)));
        assertThat(limits.maxProposalBytes()).isBetween(64 << 20, ReplicaStore.MAX_RECORD_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"4, 256", "13, 64", "31, 32", "100, 4"})
    @DisplayName("The largest NEW-VIEW is not longer than it is taken to be, and not much shorter")
    void theLargestNewView(int n, int window) {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, n, 0, limits(window));
        NewView largest = largest(n, window, keys.config().sizes().voteSignatureBytes());
        int length = keys.replicaSealer(1).seal(largest).frame().length();
        assertThat(length)
                .isEqualTo(
                        keys.atLevel(4).replicaSealer(1).seal(largest).frame().length())
                .isBetween(
                        keys.config().maxNewViewBytes() * 2 / 3, keys.config().maxNewViewBytes());
    }

    /**
     * With 70 replicas and a window of two, a VIEW-CHANGE consists mostly of the proof of its stable checkpoint, which
     * counted as if it were a prepared certificate: every full VIEW-CHANGE was refused as too large, and the primary was
     * never replaced.
     */
    @Property(tries = 40, seed = "1")
    void theLargestMessagesAreTaken(
            @ForAll Protocol protocol,
            @ForAll @IntRange(min = 1, max = ClusterConfig.MAX_REPLICAS) int n,
            @ForAll @IntRange(min = 2, max = 6) int window) {
        Limits limits = Limits.defaults().with(Limit.WINDOW, window).with(Limit.CHECKPOINT_INTERVAL, 1);
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, n, 0, limits);
        ReplicaId sender = new ReplicaId(n - 1);
        MessageValidator validator =
                new MessageValidator(keys.config(), message -> Optional.empty(), TestUsigs.VERIFIER);
        for (ReplicaMessage message : largestMessages(protocol, sender, n, window)) {
            Bytes frame = keys.replicaSealer(sender.value()).seal(message).frame();
            assertThat(frame.length())
                    .as("%s", message.type())
                    .isLessThanOrEqualTo(Math.min(keys.config().maxMessageBytes(), ReplicaStore.MAX_RECORD_BYTES));
            Validation validation = validator.validate(frame, new Peer.OfReplica(sender));
            if (validation instanceof Validation.Rejected rejected) {
                // What it quotes was not really signed.
                assertThat(rejected.reason()).as("%s", rejected).isEqualTo(RejectionReason.BAD_SIGNATURE);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 4", "PBFT, 100", "MINBFT, 3", "MINBFT, 31", "MINBFT, 100"})
    @DisplayName("How an epoch ended is told to everybody, and fits into a cell, whatever USIGs the replicas have")
    void howAnEpochEndedFits(Protocol protocol, int n) {
        ConfigAndKeys keys = ConfigAndKeys.of(protocol, n, 0, Limits.defaults());
        UsigIdentity largest = new UsigIdentity(
                "a".repeat(64),
                UniqueIdentifier.MAX_EPOCH,
                Bytes.wrap(new byte[UsigIdentity.MAX_KEY_BYTES]),
                Bytes.wrap(new byte[UsigIdentity.MAX_ATTESTATION_BYTES]));
        // More than f have rejoined with one that somebody made so large.
        int rejoined = protocol == Protocol.MINBFT ? keys.config().f() : 0;
        List<UsigIdentity> usigs = new ArrayList<>();
        keys.config().usig().ifPresent(before -> usigs.addAll(before.identities()));
        Collections.fill(usigs.subList(0, rejoined), largest);
        Bytes renewal = new Renewal(1, new TreeMap<>(), usigs).encode();
        SequenceNumber at = new SequenceNumber(FAR);
        int quorum = QuorumSystem.of(protocol, n).certificate();
        StableCertificate certificate = new StableCertificate(signed(
                0,
                quorum,
                i -> new Checkpoint(new ReplicaId(i), at, DIGEST, streams(protocol, n))
                        .endingWith(Digest.sha256(renewal))));

        Bytes frame = keys.replicaSealer(0)
                .seal(new Handover(new ReplicaId(0), certificate, renewal))
                .frame();

        Validation validation = new MessageValidator(keys.config(), message -> Optional.empty(), TestUsigs.VERIFIER)
                .validate(frame, new Peer.OfReplica(new ReplicaId(0)));
        assertThat(validation)
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.BAD_SIGNATURE));
        assertThat(frame.length()).isLessThanOrEqualTo(ReplicaStore.MAX_CELL_BYTES);
    }

    @Test
    @DisplayName("The longest message with a UI can be repeated in the next epoch, where its counter is still taken")
    void theLongestMessagesWithAUiCanBeRepeated() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.MINBFT, ClusterConfig.MAX_REPLICAS, 0, Limits.defaults());
        ConfigAndKeys renewed = keys.renewedAt(new SequenceNumber(256));
        MessageValidator validator =
                new MessageValidator(renewed.config(), message -> Optional.empty(), TestUsigs.VERIFIER);
        ReplicaId last = new ReplicaId(ClusterConfig.MAX_REPLICAS - 1);
        for (ReplicaMessage message : largestMessages(Protocol.MINBFT, last, ClusterConfig.MAX_REPLICAS, 256)) {
            if (message.type().proof() == MessageType.Proof.UI) {
                Verified<ReplicaMessage> said = keys.replicaSealer(last.value()).seal(message);

                Bytes past =
                        Pasts.of(said, last, renewed.config().epoch().code()).frame();

                assertThat(validator.validate(past, new Peer.OfReplica(last)))
                        .as("%s", message.type())
                        .isInstanceOf(Validation.Accepted.class);
            }
        }
    }

    /** Else every primary is replaced as soon as a certificate has to be ordered. */
    @ParameterizedTest
    @ValueSource(ints = {3, 31, 100})
    @DisplayName("A certificate that MinBFT has to order fits into a batch, however small those of clients are")
    void aCertificateFitsIntoABatch(int n) {
        Limits smallest = Limits.defaults()
                .with(Limit.MAX_OPERATION_BYTES, 1)
                .with(Limit.MAX_BATCH_REQUESTS, 1)
                .with(Limit.MAX_BATCH_BYTES, 1);
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.MINBFT, n, 0, smallest);
        ReplicaId primary = new ReplicaId(0);
        SequenceNumber at = new SequenceNumber(FAR);
        Stable stable = new Stable(
                primary,
                new StableCertificate(signed(
                        0, n, i -> new Checkpoint(new ReplicaId(i), at, DIGEST, streams(Protocol.MINBFT, n)))));
        Batch batch = Batches.of(keys.replicaSealer(0).seal(stable));
        MinPrepare proposal = new MinPrepare(primary, View.ZERO, at, batch.digest(), 0, Optional.of(batch));

        Validation validation = new MessageValidator(keys.config(), message -> Optional.empty(), TestUsigs.VERIFIER)
                .validate(keys.replicaSealer(0).seal(proposal).frame(), new Peer.OfReplica(primary));

        assertThat(validation)
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.BAD_SIGNATURE));
    }

    @Test
    @DisplayName("Batches that are too long to be kept are refused, with how much too long they are")
    void batchesThatAreTooLongAreRefused() {
        Limits limits =
                Limits.defaults().with(Limit.MAX_BATCH_BYTES, 128 << 20).with(Limit.MAX_OPERATION_BYTES, 64 << 20);
        int excess = limits.maxProposalBytes() - ReplicaStore.MAX_RECORD_BYTES;
        assertThatThrownBy(() -> config(4, limits))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("maxBatchBytes", "by " + excess + " bytes");
        assertThat(config(4, limits.with(Limit.MAX_BATCH_BYTES, (128 << 20) - excess))
                        .n())
                .isEqualTo(4);
        assertThatThrownBy(() -> config(4, limits.with(Limit.MAX_BATCH_BYTES, (128 << 20) - excess + 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    @DisplayName("A window is refused if the NEW-VIEWs of that many replicas are too long to be kept")
    void windowsThatAreTooLongAreRefused() {
        assertThat(config(31, limits(2048)).n()).isEqualTo(31);
        assertThatThrownBy(() -> config(31, limits(4096)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContainingAll("31 replicas", "NEW-VIEW", "lower window to 40");
        assertThatThrownBy(() -> config(1, limits(1 << 21))).isInstanceOf(IllegalArgumentException.class);
        // Those of MinBFT name what everybody has.
        assertThat(ConfigAndKeys.of(Protocol.MINBFT, 31, 0, limits(1 << 14))
                        .config()
                        .n())
                .isEqualTo(31);
    }

    @Test
    @DisplayName("A file with such a configuration is refused when it is loaded")
    void suchAFileIsRefused(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("cluster.yaml");
        Files.writeString(file, config(31, limits(2048)).toYaml().replace("window: 2048", "window: 4096"));
        assertThatThrownBy(() -> ClusterConfig.load(file))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("cluster.yaml", "NEW-VIEW", "lower window");
    }

    private static Limits limits(int window) {
        return Limits.defaults().with(Limit.WINDOW, window).with(Limit.CHECKPOINT_INTERVAL, window / 2);
    }

    private static ClusterConfig config(int n, Limits limits) {
        return ConfigAndKeys.of(Protocol.PBFT, n, 0, limits).config();
    }

    private static List<StreamPosition> streams(Protocol protocol, int n) {
        return Collections.nCopies(
                protocol == Protocol.MINBFT ? n : 0,
                new StreamPosition(FAR, Optional.of(new StreamPosition.Left(new View(FAR), UI))));
    }

    /** The messages whose size depends on the configuration, as large as they can be. */
    private static List<ReplicaMessage> largestMessages(Protocol protocol, ReplicaId sender, int n, int window) {
        QuorumSystem quorums = QuorumSystem.of(protocol, n);
        int quorum = quorums.certificate();
        SequenceNumber at = new SequenceNumber(FAR);
        List<Digest> committed = Collections.nCopies(Math.max(Limits.LEAST_CATCH_UP, 2 * window), DIGEST);
        List<ReplicaMessage> all = new ArrayList<>();
        all.add(new Committed(sender, at, committed));
        all.add(new StatePart(sender, at, 0, Bytes.wrap(new byte[Long.BYTES + (Digest.LENGTH << 16)])));
        if (protocol == Protocol.PBFT) {
            NewView newView = largest(n, window);
            all.add(new Stable(sender, newView.viewChanges().get(0).message().stable()));
            all.add(new ViewChange(
                    sender,
                    newView.view(),
                    newView.viewChanges().get(0).message().stable(),
                    newView.viewChanges().get(0).message().prepared()));
            all.add(new NewView(sender, newView.view(), newView.viewChanges(), newView.proposals()));
        } else {
            List<StreamPosition> streams = streams(protocol, n);
            all.add(new Checkpoint(sender, at, DIGEST, streams));
            all.add(new Stable(
                    sender,
                    new StableCertificate(
                            signed(0, quorum, i -> new Checkpoint(new ReplicaId(i), at, DIGEST, streams)))));
            Beginning beginning = new Beginning(new View(FAR), at, Collections.nCopies(window, DIGEST));
            all.add(new MinNewView(
                    sender, beginning.view(), beginning.low(), Collections.nCopies(quorum, new ReplicaId(n))));
            all.add(new MinBegin(
                    sender,
                    beginning,
                    signed(0, quorums.weak(), i -> new MinAccept(new ReplicaId(i), beginning.view(), DIGEST))));
            all.add(new MinStatus(sender, new View(FAR), true, at, at, Collections.nCopies(n, FAR)));
            all.add(new MinCommit(
                    sender, new MinPrepare(new ReplicaId(0), new View(FAR), at, DIGEST, FAR, Optional.empty()), UI));
        }
        return all;
    }

    /** A quorum's VIEW-CHANGEs, with something prepared at each position of the window, all numbers of full length. */
    private static NewView largest(int n, int window) {
        return largest(n, window, 64);
    }

    private static NewView largest(int n, int window, int voteBytes) {
        int quorum = QuorumSystem.of(Protocol.PBFT, n).certificate();
        SequenceNumber stable = new SequenceNumber(FAR);
        View view = new View(FAR + 1);
        StableCertificate certificate =
                new StableCertificate(signed(1, quorum, i -> new Checkpoint(new ReplicaId(i % n), stable, DIGEST)));
        List<Signed<PrePrepare>> proposals = new ArrayList<>();
        for (int i = 1; i <= window; i++) {
            SequenceNumber at = stable.plus(i);
            proposals.add(signed(new PrePrepare(new ReplicaId(1), view, at, DIGEST, Optional.empty()), voteBytes));
        }
        // Each replica has prepared in another view, so that the short form can omit no signature.
        return new NewView(
                new ReplicaId(1),
                view,
                signed(
                        0,
                        quorum,
                        i -> new ViewChange(
                                new ReplicaId(i),
                                view,
                                certificate,
                                withVotesOf(voteBytes, preparedIn(new View(FAR - i), n, window)))),
                proposals);
    }

    private static List<PreparedCertificate> preparedIn(View view, int n, int window) {
        int quorum = QuorumSystem.of(Protocol.PBFT, n).certificate();
        List<PreparedCertificate> certificates = new ArrayList<>();
        for (int i = 1; i <= window; i++) {
            SequenceNumber at = new SequenceNumber(FAR).plus(i);
            certificates.add(new PreparedCertificate(
                    signed(new PrePrepare(new ReplicaId(0), view, at, DIGEST, Optional.empty())),
                    signed(1, quorum - 1, r -> new Prepare(new ReplicaId(r % n), view, at, DIGEST))));
        }
        return certificates;
    }

    private static <M extends ReplicaMessage> List<Signed<M>> signed(int first, int count, IntFunction<M> message) {
        List<Signed<M>> all = new ArrayList<>();
        for (int i = first; i < first + count; i++) {
            all.add(signed(message.apply(i)));
        }
        return all;
    }

    private static <M extends ReplicaMessage> Signed<M> signed(M message) {
        return signed(message, 64);
    }

    private static <M extends ReplicaMessage> Signed<M> signed(M message, int bytes) {
        return new Signed<>(message, Bytes.wrap(new byte[bytes]));
    }

    private static List<PreparedCertificate> withVotesOf(int bytes, List<PreparedCertificate> certificates) {
        return certificates.stream()
                .map(plain -> new PreparedCertificate(
                        signed(plain.proposal().message(), bytes),
                        plain.prepares().stream()
                                .map(vote -> signed(vote.message(), bytes))
                                .toList()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({"4, 64", "7, 64", "10, 32", "13, 4", "31, 1"})
    void votesShareSignaturesOnlyAsFarAsNoMessageOutgrowsThoseOfLevel6(int n, int votes) {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, n, 0, Limits.defaults());

        assertThat(keys.config().sizes().votesPerSignature()).isEqualTo(votes);
        assertThat(keys.config().maxMessageBytes())
                .isEqualTo(keys.atLevel(6).config().maxMessageBytes());
        assertThat(keys.with(Limit.VOTES_PER_SIGNATURE, 64).config().sizes().votesPerSignature())
                .isEqualTo(64);
    }
}

package dev.quorate.core.backup;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.map.Node;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a reader accepts, and whom it believes. */
class BackupFormatTest {
    private final Prover cluster = SignedState.cluster(Protocol.PBFT, 5);
    private final ClusterConfig founding = cluster.config();
    private final SignedState state = SignedState.small(cluster);

    private static Backup verify(byte[] file, Trust trust) throws IOException {
        return BackupReader.verify(new ByteArrayInputStream(file), trust);
    }

    private static void assertRefused(byte[] file, Trust trust, String cause) {
        assertThatThrownBy(() -> verify(file, trust))
                .isInstanceOf(InvalidBackupException.class)
                .hasMessageContaining(cause);
    }

    private void assertRefused(byte[] file, String cause) {
        assertRefused(file, Trust.in(founding), cause);
    }

    @Test
    void aReaderGetsBackWhatWasWritten() throws IOException {
        byte[] file = state.file();
        BackupReader reader = new BackupReader(new ByteArrayInputStream(file), Trust.in(founding));

        assertThat(reader.head()).isEqualTo(state.head());
        StateImage image = reader.readImage().orElseThrow();
        assertThat(image.chunks()).isEqualTo(state.image().chunks());
        assertThat(image.root(state.at())).isEqualTo(state.certificate().root());
        int missing = 1;
        for (Optional<BackupReader.MapNode> node = reader.nextNode(); node.isPresent(); node = reader.nextNode()) {
            assertThat(node.get().content()).isEqualTo(state.node(node.get().id()));
            missing += Node.parse(node.get().content()).childIds().size() - 1;
        }
        assertThat(missing).isZero();
        assertThat(verify(file, Trust.in(founding)))
                .isEqualTo(new Backup(
                        founding,
                        true,
                        state.at(),
                        state.at(),
                        201,
                        List.of("store.properties"),
                        Fingerprint.of(founding, SignedState.FILES),
                        file.length,
                        Digest.sha256(file)));
    }

    @Test
    void aFileWithoutAStateProvesNoPositionInAnyEpoch() throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new BackupWriter(out, new BackupHead(founding, List.of(), StableCertificate.INITIAL, SignedState.FILES))
                .finish(SequenceNumber.ZERO);
        assertThat(verify(out.toByteArray(), Trust.in(founding)).position()).isEqualTo(SequenceNumber.ZERO);

        ClusterConfig later = cluster.retune().config();
        Forger ofLater = new Forger(out.toByteArray()).replace(0, text(later.toYaml()));
        assertThat(verify(ofLater.file(), Trust.in(later)).position()).isEqualTo(SequenceNumber.ZERO);
        ofLater.position = later.epoch().begin().value();
        assertRefused(ofLater.file(), Trust.in(later), "its content proves position 0");
    }

    @Test
    void theStateWithWhichAnEpochBeganIsProvenByItsConfigurationAlone() throws IOException {
        Bytes next = text(cluster.change().toYaml());
        ClusterConfig began =
                founding.followedBy(next, state.at(), state.image().root(state.at()));
        byte[] file = state.file(
                new BackupHead(began, List.of(), StableCertificate.ofBegin(began.epoch()), SignedState.FILES));

        assertThat(verify(file, Trust.in(began)).isConfigProven()).isTrue();
        assertRefused(file, "0 of its replicas have signed");
    }

    @Test
    void anEarlierConfigurationProvesAllThroughTheHandovers() throws IOException {
        cluster.renew().shrink().renew();
        Forger file = new Forger(state.file());
        assertThat(verify(file.file(), Trust.in(founding)).isConfigProven()).isTrue();

        file.records.remove(file.first(RecordKind.HANDOVER) + 1);
        assertThat(verify(file.file(), Trust.in(founding)).isConfigProven()).isFalse();
    }

    @Test
    void aHandoverBeyondTheBackupsEpochIsIgnored() throws IOException {
        StableCertificate certificate = state.certificate();
        byte[] file =
                state.file(new BackupHead(founding, cluster.retune().handovers(), certificate, SignedState.FILES));
        assertThat(verify(file, Trust.in(founding)).isConfigProven()).isTrue();
    }

    @Test
    void aLaterConfigurationProvesTheStateIfMoreThanFOfItsReplicasHaveSigned() throws IOException {
        byte[] file = state.file();

        assertThat(verify(file, Trust.in(cluster.withNewKeys(0, 1))).isConfigProven())
                .isFalse();
        assertRefused(file, Trust.in(cluster.withNewKeys(0, 1, 2)), "1 of its replicas have signed the state, where 2");
    }

    @Test
    void aConfigurationThatWasAlteredProvesNothing() throws IOException {
        ClusterConfig altered = founding.withLimits(founding.limits().with(Limit.PIPELINE_DEPTH, 3));
        byte[] file =
                new Forger(state.file()).replace(0, text(altered.toYaml())).file();

        assertRefused(file, "differs from the trusted one");
        assertRefused(file, Trust.inFingerprint(state.head().fingerprint()), "a different fingerprint");
    }

    @Test
    void aBackupOfAnotherClusterWithTheSameKeysIsRefused() throws IOException {
        String otherId = founding.toYaml().replaceFirst(founding.clusterId().toHex(), "1".repeat(32));

        assertRefused(state.file(), Trust.in(ClusterConfig.parse(otherId)), "a different cluster");
    }

    @Test
    void aFingerprintAlsoProvesTheServiceFiles() throws IOException {
        Trust trust = Trust.inFingerprint(state.head().fingerprint());
        Forger file = new Forger(state.file());
        assertThat(verify(file.file(), trust).isConfigProven()).isTrue();

        file.replace(file.first(RecordKind.SERVICE_FILE), text("\u0010store.propertiesquota=2\n"));
        assertRefused(file.file(), trust, "a different fingerprint");
        file.replace(file.first(RecordKind.SERVICE_FILE), text("\u0004../x"));
        assertRefused(file.file(), "and a name that matches");
    }

    @Test
    void theWriterRefusesWhatAReaderWould() {
        BackupHead tooFew =
                new BackupHead(founding, List.of(), state.certificate().withSigners(2), SignedState.FILES);
        assertThatThrownBy(() -> state.file(tooFew)).hasMessageContaining("matching CHECKPOINTs of exactly 4");

        assertThatThrownBy(() -> new BackupWriter(new ByteArrayOutputStream(), state.head())
                        .state(state.image(), id -> text("another node")))
                .hasMessageContaining("a node of the map differs");
        assertThatThrownBy(() -> new BackupWriter(new ByteArrayOutputStream(), state.head()).finish(state.at()))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void noPartOfTheStateMayBeWrongMissingOrExtra() throws IOException {
        byte[] whole = state.file();
        Forger original = new Forger(whole);
        for (int i = original.first(RecordKind.STATE); i < original.records.size(); i++) {
            assertRefused(new Forger(whole).replace(i, text("wrong")).file(), "differs");
            Forger missing = new Forger(whole);
            missing.records.remove(i);
            assertRefused(missing.file(), i < missing.records.size() ? "differs" : "'state' must come next");
        }
        original.records.add(original.records.get(original.records.size() - 1));
        assertRefused(original.file(), "'end' must come next");
    }

    @Test
    void anEndMarkBeyondTheContentShowsThatTheTailWasDropped() throws IOException {
        Forger file = new Forger(state.file());
        file.position++;

        assertRefused(file.file(), "claims position 65, but its content proves position 64");
    }

    @Test
    void aRecordThatWasCutOutWholeShowsInTheDigest() throws IOException {
        byte[] whole = state.file();
        Forger without = new Forger(whole);
        without.records.remove(without.first(RecordKind.SERVICE_FILE));
        byte[] file = without.file();
        int end = RecordKind.END.maxBytes() + Integer.BYTES;
        System.arraycopy(whole, whole.length - end, file, file.length - end, end);

        assertRefused(file, "does not match the digest in its end mark");
    }

    @Test
    void aRefusalNamesItsCause() throws IOException {
        byte[] file = state.file();
        assertRefused(new byte[0], "the file is empty");
        assertRefused(text("clusterId: 00").toArray(), "not a backup");
        assertRefused(Arrays.copyOf(file, file.length / 2), "is truncated");
        assertRefused(Arrays.copyOf(file, file.length + 1), "extra bytes");
        file[file.length / 2] ^= 1;
        assertRefused(file, "damaged");
        file[RecordOutput.MAGIC.length() + 1] = 2;
        assertRefused(file, "has version 2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,a,a,a,\n", "aaaaaaaa"})
    void aConfigurationThatIsCostlyToParseIsRefusedFirst(String piece) throws IOException {
        Bytes costly = text("[" + piece.repeat(1 << 16) + "]");
        assertRefused(new Forger(state.file()).replace(0, costly).file(), "not a configuration as Quorate writes it");
    }

    @Test
    void aLongListOfClientsIsParsed() throws IOException {
        String client = "  - id: 1\n    key: \"" + "0".repeat(64) + "\"\n    backup: true\n";
        Bytes clients = text("clients: *unknown\n" + client.repeat(100_000));
        assertRefused(new Forger(state.file()).replace(0, clients).file(), "cannot read the backup's configuration");
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, Integer.MAX_VALUE, (16 << 20) + 1})
    void aLengthIsRefusedBeforeAnythingIsAllocated(int length) {
        byte[] label = ByteBuffer.allocate(5).put((byte) 1).putInt(length).array();
        ByteBuffer file =
                ByteBuffer.allocate(64).put(RecordOutput.MAGIC.unsafeBuffer()).putChar((char) 1);

        assertRefused(file.put(label).put(RecordOutput.checksum(label)).array(), "has more than");
    }

    @ParameterizedTest
    @ValueSource(strings = {"pbft", "minbft"})
    void backupsOfVersion1StayValid(String protocol) throws Exception {
        Path samples = Path.of(BackupFormatTest.class.getResource("version-1").toURI());

        Backup backup = Backup.verify(
                samples.resolve(protocol + ".backup"), ClusterConfig.load(samples.resolve(protocol + ".yaml")));

        assertThat(backup.isConfigProven()).isTrue();
        assertThat(backup.config().epoch()).hasToString("epoch 1.1");
        assertThat(backup.position().value()).isEqualTo(192);
        assertThat(backup.entries()).isEqualTo(201);
        assertThat(backup.serviceFiles()).containsExactly("store.properties");
    }
}

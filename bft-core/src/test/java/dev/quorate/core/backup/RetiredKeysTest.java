package dev.quorate.core.backup;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Backup;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Renewal;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Prover;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.runtime.EpochFile;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Parties that have left sign a state of their choice, for a reader who has kept the configuration of their time. */
class RetiredKeysTest {
    private final ConfigAndKeys keys = ConfigAndKeys.pbft(4);
    private final Prover cluster = new Prover(keys, Prover.numbered(1));
    private final SignedState honest = SignedState.of(cluster, text("true"), Prover.numbered(1));
    private final SignedState forged = SignedState.of(cluster, text("forged"), Prover.numbered(2));

    @TempDir
    private Path directory;

    @Test
    void theyCannotHideInTheHandoverOfARejoin() throws IOException {
        ClusterFolder own = folder(begun(cluster.withNewKeys(0, 1, 2), 1, 0, position(9)), keys.config());
        Bytes renewal = Renewal.of(keys.config()).encode();
        Checkpoint end = vote(forged, position(1)).endingWith(Digest.sha256(renewal));
        Bytes handover = keys.replicaSealer(0)
                .seal(new Handover(new ReplicaId(0), certificate(keys, end, 0, 1, 2), renewal))
                .frame();
        ClusterConfig renewed = keys.config().followedBy(renewal, position(1), end.root());
        Path file = file("forged", forged, renewed, List.of(handover), StableCertificate.ofBegin(renewed.epoch()));

        assertThatThrownBy(() -> Backup.verify(file, ClusterHistory.of(own))).hasMessageContaining("may be forged");
    }

    /** The reader's copy of epoch 1 does not say where it began, or is of a later rejoin epoch. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theyCannotPassTheirStateOffAsTheBeginningOfALaterEpoch(boolean isRenewed) throws IOException {
        ConfigAndKeys retired = ConfigAndKeys.pbft(1);
        ClusterConfig planned = cluster.withNewKeys(0);
        ClusterFolder own = isRenewed
                ? folder(begun(planned, 1, 1, position(9)), retired.config())
                : folder(begun(planned, 2, 0, position(9)), retired.config(), planned);
        Checkpoint lie = vote(forged, position(3));
        Path earlier = file("earlier", forged, retired.config(), List.of(), certificate(retired, lie, 0));
        StableCertificate stable = certificate(keys.in(planned), vote(honest, position(2)), 1, 2, 3);
        ClusterConfig claimed = planned.toBuilder()
                .epoch(new Epoch(1, 0, position(3), lie.root()))
                .build();
        Path edited = file("edited", honest, claimed, List.of(), stable);
        Path untouched = file("untouched", honest, begun(planned, 1, 0, position(1)), List.of(), stable);

        assertThat(Restore.of(List.of(earlier, untouched), own, _ -> {}).checkpoint())
                .isEqualTo(position(2));
        assertThatThrownBy(() -> Restore.of(List.of(earlier, edited), own, _ -> {}))
                .isInstanceOf(InvalidBackupException.class)
                .hasMessageContaining("no backup holds a state");
    }

    private SequenceNumber position(int checkpoints) {
        return new SequenceNumber(checkpoints * cluster.at().value());
    }

    private static ClusterConfig begun(ClusterConfig config, int number, int renewals, SequenceNumber at) {
        return config.toBuilder()
                .epoch(new Epoch(number, renewals, at, Digest.sha256(Bytes.EMPTY)))
                .build();
    }

    private static Checkpoint vote(SignedState state, SequenceNumber at) {
        return new Checkpoint(new ReplicaId(0), at, state.image().root(at));
    }

    private static StableCertificate certificate(ConfigAndKeys keys, Checkpoint vote, int... signers) {
        return new StableCertificate(IntStream.of(signers)
                .mapToObj(id -> keys.replicaSealer(id)
                        .seal(new Checkpoint(
                                new ReplicaId(id), vote.sequenceNumber(), vote.root(), List.of(), vote.next()))
                        .signed())
                .toList());
    }

    private ClusterFolder folder(ClusterConfig current, ClusterConfig... kept) throws IOException {
        ClusterFolder folder = new ClusterFolder(Files.createDirectory(directory.resolve("own")));
        Files.writeString(folder.configFile(), current.toYaml());
        for (ClusterConfig config : kept) {
            EpochFile.CONFIGURATION.keep(folder, config.epoch().number(), text(config.toYaml()));
        }
        return folder;
    }

    private Path file(
            String name, SignedState state, ClusterConfig config, List<Bytes> handovers, StableCertificate certificate)
            throws IOException {
        return Files.write(
                directory.resolve(name), state.file(new BackupHead(config, handovers, certificate, new TreeMap<>())));
    }
}

package dev.quorate.core.backup;

import static dev.quorate.core.proof.Prover.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.Administrators;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.InvalidBackupException;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Restore;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Prepare;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.proof.Prover;
import dev.quorate.crypto.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A party sends a true state with a configuration, settings or votes of its own choice. */
class LyingHeadTest {
    private static final SortedMap<String, Bytes> NO_FILES = new TreeMap<>();

    private final ConfigAndKeys keys = ConfigAndKeys.of(Protocol.PBFT, 4, 1, Limits.defaults());
    private final Prover cluster = new Prover(keys, Prover.numbered(1));
    private final SignedState state = SignedState.of(cluster, text("fields"), Prover.numbered(1));

    @TempDir
    private Path directory;

    @Test
    void settingsThatNobodyHasSignedAreNeverUsed() throws IOException {
        ClusterFolder old = folder(cluster.config());
        Path honest = file("honest", new BackupHead(cluster.config(), List.of(), state.certificate(), NO_FILES));
        Path lie = file("lie", state.head());

        assertThatThrownBy(() -> restore(old, lie, honest))
                .hasMessageContaining(lie + " has the settings [store.properties]");

        Files.writeString(old.path().resolve("store.properties"), "quota=9\n");
        assertThat(restore(old, lie, honest).serviceFiles()).isEqualTo(Map.of("store.properties", text("quota=9\n")));
        assertThat(Restore.of(List.of(lie), state.head().fingerprint(), step -> {})
                        .serviceFiles())
                .isEqualTo(SignedState.FILES);
    }

    /** The trusted configuration is of a later renewal, so it proves neither of the two. */
    @Test
    void anotherConfigurationCannotPushANewerStateAside() throws IOException {
        ClusterConfig config = cluster.renew().config();
        Path honest = file(
                "honest",
                new BackupHead(config, List.of(), certificate(state.at().plus(64)), NO_FILES));
        Path lie = file("lie", new BackupHead(withAdministrator(config), List.of(), state.certificate(), NO_FILES));
        ClusterFolder old = folder(cluster.renew().config());

        assertThat(restore(old, honest).oldConfig()).isEqualTo(config);
        for (Path[] order : List.of(new Path[] {lie, honest}, new Path[] {honest, lie})) {
            assertThatThrownBy(() -> restore(old, order))
                    .isInstanceOf(InvalidBackupException.class)
                    .hasMessageContainingAll(lie.toString(), honest.toString(), "different configurations");
        }
    }

    /** Otherwise a seeded replica would store, and pass on, a certificate that is valid only in the forged configuration. */
    @Test
    void aBrokenHandoverDoesNotHideThatTheConfigurationDiffers() throws IOException {
        ClusterFolder folder = folder(cluster.config());
        Path lie = file(
                "lie",
                new BackupHead(
                        withAdministrator(cluster.config()), List.of(text("broken")), state.certificate(), NO_FILES));

        assertThatThrownBy(() -> Restore.seed(folder, 0, lie, step -> {}))
                .hasMessageContaining("differs from the trusted one");
        assertThat(folder.storeDirectory(0)).doesNotExist();
    }

    @Test
    void validVotesCannotFillTheHeapAlsoFromSeveralFiles() throws IOException {
        Tails tails = new Tails(Trust.in(cluster.config()), 64_000);
        tails.read(state.head(), votes(1));

        assertThatThrownBy(() -> tails.read(state.head(), votes(2))).hasMessageContaining("does not fit into the heap");
    }

    @Test
    void equalTailsAreHeldOnce() throws IOException {
        Tails tails = new Tails(Trust.in(cluster.config()), 64_000);
        for (int file = 0; file < 4; file++) {
            tails.read(state.head(), votes(1));
        }
    }

    /** More than half of what fits into the heap of these tests. */
    private Tails.Frames votes(int replica) {
        Iterator<Bytes> frames = IntStream.rangeClosed(1, 30)
                .mapToObj(at -> new Prepare(
                        new ReplicaId(replica),
                        View.ZERO,
                        new SequenceNumber(at),
                        state.certificate().root()))
                .map(vote -> keys.replicaSealer(replica).seal(vote).frame())
                .iterator();
        return () -> frames.hasNext() ? Optional.of(frames.next()) : Optional.empty();
    }

    private StableCertificate certificate(SequenceNumber at) {
        return new StableCertificate(IntStream.range(0, 3)
                .mapToObj(id -> keys.in(cluster.config())
                        .replicaSealer(id)
                        .seal(new Checkpoint(
                                new ReplicaId(id), at, state.image().root(at)))
                        .signed())
                .toList());
    }

    private static ClusterConfig withAdministrator(ClusterConfig config) {
        return config.withAdministrators(
                new Administrators(1, List.of(config.clients().get(0).key())));
    }

    private static Restore restore(ClusterFolder old, Path... files) throws IOException {
        return Restore.of(List.of(files), old, step -> {});
    }

    private ClusterFolder folder(ClusterConfig config) throws IOException {
        ClusterFolder folder = new ClusterFolder(Files.createDirectory(directory.resolve("old")));
        Files.writeString(folder.configFile(), config.toYaml());
        return folder;
    }

    private Path file(String name, BackupHead head) throws IOException {
        return Files.write(directory.resolve(name), state.file(head));
    }
}

package dev.quorate.operator;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.junit.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A command that is typed in the wrong folder, twice or only to try it out must not lock anybody out. */
class SlipsOfOperatorsTest {
    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();

    @RegisterExtension
    final TestCluster cluster = TestCluster.of(Nothing::new).clients(1).build();

    private ClusterFolder folder;
    private String dir;

    @BeforeEach
    void start() throws IOException {

        folder = cluster.folder();
        dir = folder.path().toString();
    }

    /** The folder that {@code init} made keeps all keys when the replicas go to their machines. */
    @Test
    void nothingIsMadeForReplicasThatRunElsewhere() throws IOException {
        String copy = copyOf(
                "cluster.yaml",
                "admin-0.key",
                "client-0.key",
                "replica-0.key",
                "replica-1.key",
                "replica-2.key",
                "replica-3.key");

        assertThat(terminal.expect(2, "keys", "rotate", copy, "all")).contains("on the member's machine");
        assertThat(terminal.expect(2, "protocol", copy, "minbft", "--usig", "ed25519"))
                .contains("on its machine");

        assertThat(folder.config().epoch().isFirst()).isTrue();
    }

    @Test
    @Tag("long")
    void aFolderLearnsOfAKeyWhoseCommandWasInterrupted() throws IOException {
        terminal.expect(0, "clients", "add", dir);
        ClusterFolder interrupted =
                new ClusterFolder(Path.of(copyOf("cluster.yaml", "admin-0.key", "client-0.key", "client-1.key")));
        Path next = ClusterFolder.next(interrupted.clientKey(1));
        String key = ClusterFolder.newKey(next).encoded().toHex();
        terminal.expect(0, "keys", "rotate", dir, "client-1", "--key", key);

        terminal.expect(0, "keys", "rotate", interrupted.path().toString(), "client-1");

        assertThat(next).doesNotExist();
        assertThat(interrupted.config().clientNumbered(1).orElseThrow().key())
                .isEqualTo(ClusterFolder.publicKey(
                        interrupted.clientKey(1), folder.config().signatureScheme()));
    }

    @Test
    void theOnlyClientDoesNotGetAKeyThatNobodyMayHave() throws IOException {
        String key =
                ClusterFolder.newKey(temporary.resolve("other.key")).encoded().toHex();

        assertThat(terminal.expect(2, "keys", "rotate", dir, "client-0", "--key", key))
                .contains("could not submit the next one");
    }

    @Test
    @Tag("long")
    void aKeyThatWasMadeBeforehandKeepsItsNumber() throws IOException {
        String key = ClusterFolder.newKey(folder.clientKey(1)).encoded().toHex();

        assertThat(terminal.expect(0, "clients", "add", dir, "--key", key)).contains("client 1 is admitted");
    }

    @Test
    @Tag("long")
    void aTrialLeavesNoKeysOfAdministratorsAndTheRealOnesAreNamed() {
        terminal.expect(0, "admins", dir, "--admins", "2", "--dry-run");
        assertThat(folder.administratorKey(1)).doesNotExist();

        assertThat(terminal.expect(0, "admins", dir, "--admins", "2"))
                .contains(
                        folder.administratorKey(1).toString(),
                        folder.administratorKey(2).toString());
    }

    @Test
    @Tag("long")
    void aClientDoesNotRevokeItselfAndARevokedKeyIsNotUsedAgain() throws IOException {
        terminal.expect(0, "clients", "add", dir);
        assertThat(terminal.expect(2, "clients", "revoke", dir, "0")).contains("--client");
        terminal.expect(0, "clients", "revoke", dir, "1");

        assertThat(terminal.expect(0, "clients", "add", dir)).contains("client 2 is admitted");

        assertThat(terminal.expect(0, "clients", copyOf("cluster.yaml", "client-2.key")))
                .contains("client 0", "client 2");
    }

    private String copyOf(String... files) throws IOException {
        Path copy = Files.createDirectory(temporary.resolve("copy"));
        for (String file : List.of(files)) {
            Files.copy(folder.path().resolve(file), copy.resolve(file), COPY_ATTRIBUTES);
        }
        return copy.toString();
    }

    @Test
    void withoutOptionsTheAdministratorsAreOnlyListed() throws IOException {
        String key = folder.config().administrators().keys().get(0).encoded().toHex();

        assertThat(terminal.expect(0, "admins", dir)).contains(key, "1 of 1 administrators");
        assertThat(terminal.expect(2, "admins", dir, "--threshold", "1")).contains("--keep", "--admins");

        assertThat(folder.config().epoch().isFirst()).isTrue();
        assertThat(folder.administratorKey(1)).doesNotExist();
    }
}

package dev.quorate.operator;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.junit.TestCluster;
import dev.quorate.operator.change.ChangeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Two administrators have to sign, and the second has a folder of their own. */
class SeveralAdministratorsTest {
    @TempDir
    private Path temporary;

    private final Terminal terminal = new Terminal();

    @RegisterExtension
    final TestCluster cluster =
            TestCluster.of(Nothing::new).clients(1).administrators(2).build();

    private ClusterFolder second;
    private String dir;

    @BeforeEach
    void start() throws IOException {

        dir = cluster.folder().path().toString();
        second = new ClusterFolder(Files.createDirectory(temporary.resolve("second")));
        Files.copy(cluster.folder().configFile(), second.configFile());
        Files.move(cluster.folder().administratorKey(1), second.administratorKey(1));
    }

    @Test
    @Tag("long")
    void aChangeThatWaitsKeepsItsTrustedCountersIfItsCommandIsRepeated() throws Exception {
        terminal.expect(1, "protocol", dir, "minbft", "--usig", "ed25519");
        terminal.expect(0, "sign", second.path().toString(), change(1));
        terminal.expect(0, "protocol", dir, "minbft", "--usig", "ed25519", "--dry-run");
        assertThat(terminal.expect(
                        2, "protocol", dir, "minbft", "--usig", "ed25519", "--counter", "synced", "--dry-run"))
                .contains("of another kind");

        terminal.expect(0, "apply", dir, change(1));

        eventually()
                .until(() -> cluster.replicas().stream()
                        .allMatch(replica -> replica.cluster().protocol() == Protocol.MINBFT));
        try (BftClient client = cluster.folder().connect(0)) {
            client.invoke(new byte[0]).get();
        }
        assertThat(cluster.replicas()).allMatch(Replica::isRunning);
    }

    @Test
    @Tag("long")
    void aChangeThatWaitsIsNotOverwritten() throws Exception {
        terminal.expect(1, "limits", "set", dir, "pipelineDepth=3");
        assertThat(terminal.expect(1, "apply", dir, change(1))).contains("1 of the 2 signatures");

        assertThat(terminal.expect(2, "clients", "add", dir)).contains("holds another reconfiguration");

        assertThat(cluster.folder().clientKey(1)).doesNotExist();
        assertThat(terminal.expect(0, "sign", second.path().toString(), change(1)))
                .contains("pipelineDepth is 3", "2 of the 2 signatures");
    }

    @Test
    @Tag("long")
    void aForgottenOptionDoesNotReplaceTheAdministrators() {
        assertThat(terminal.expect(0, "admins", dir)).contains("admin 1", "2 of 2");
        assertThat(terminal.expect(2, "admins", dir, "--threshold", "1")).contains("--keep");
        assertThat(Path.of(change(1))).doesNotExist();

        assertThat(terminal.expect(1, "admins", dir, "--admins", "1")).contains("1 of 1 administrators");
    }

    /** Whoever is told that the file is in the way would delete the client's only key. */
    @Test
    @Tag("long")
    void aSecondNewKeyKeepsTheOneInForce() throws IOException {
        Path key = second.clientKey(0);
        Path next = ClusterFolder.next(key);
        Files.copy(cluster.folder().clientKey(0), next, StandardCopyOption.COPY_ATTRIBUTES);

        terminal.expect(0, "keys", "new", next.toString());
        assertThat(terminal.expect(2, "keys", "new", next.toString())).contains("never overwritten");

        assertThat(key).hasSameBinaryContentAs(cluster.folder().clientKey(0));
    }

    /** Compared with the old file, a change that sets the limit back would seem not to touch it. */
    @Test
    @Tag("long")
    void nobodySignsWithAnOldConfiguration() throws Exception {
        terminal.expect(1, "limits", "set", dir, "pipelineDepth=3");
        terminal.expect(0, "sign", second.path().toString(), change(1));
        terminal.expect(0, "apply", dir, change(1));
        assertThat(terminal.expect(0, "apply", dir, change(1))).contains("in force already");
        terminal.expect(1, "clients", "add", dir);

        assertThat(terminal.expect(2, "sign", second.path().toString(), change(2)))
                .contains("is that the current one?");

        Files.copy(cluster.folder().clientKey(0), second.clientKey(0), StandardCopyOption.COPY_ATTRIBUTES);
        assertThat(terminal.expect(0, "sign", second.path().toString(), change(2)))
                .contains("client 1 is admitted")
                .doesNotContain("pipelineDepth");
    }

    @Test
    void whoeverSignsSeesTheNewKeys() throws Exception {
        String key =
                ClusterFolder.newKey(temporary.resolve("other.key")).encoded().toHex();
        assertThat(terminal.expect(2, "admins", dir, "--admins", "2", "--threshold", "2", "--key", key))
                .contains("check them");
        terminal.expect(1, "admins", dir, "--admins", "2", "--threshold", "2", "--key", key, "--force");

        assertThat(terminal.expect(0, "sign", second.path().toString(), change(1), "--dry-run"))
                .contains("key of an administrator: " + key)
                .doesNotContain("key of replica");
    }

    /** Else they would have to sign one change after the other. */
    @Test
    @Tag("long")
    void allGetTheirKeysAtOnceAndTheSameOnesIfTheCommandIsRepeated() throws Exception {
        ClusterConfig before = cluster.folder().config();
        terminal.expect(1, "keys", "rotate", dir, "all");
        ClusterConfig planned = new ChangeFile(Path.of(change(1))).read().next(before);
        assertThat(planned.replicas()).doesNotContainAnyElementsOf(before.replicas());
        terminal.expect(0, "sign", second.path().toString(), change(1));

        assertThat(terminal.expect(0, "keys", "rotate", dir, "all")).contains("was generated earlier");

        assertThat(cluster.folder().config().replicas()).isEqualTo(planned.replicas());
    }

    private String change(int epoch) {
        return cluster.folder().path().resolve("change-" + epoch).toString();
    }
}

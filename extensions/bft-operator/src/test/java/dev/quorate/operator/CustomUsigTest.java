package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.files.Scratch;
import dev.quorate.junit.TestCluster;
import dev.quorate.usig.Usig;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Removing and replacing USIGs that have no enrolment. */
class CustomUsigTest {
    private static final String USIG = " --usig token --usig-setting TOKEN";

    @TempDir
    private Path token;

    private ClusterFolder folder;

    @BeforeEach
    void chooseFolder(@TempDir Path temporary) {
        folder = new ClusterFolder(temporary.resolve("cluster"));
    }

    private String type(int exitCode, String command) {
        Map<String, String> values = Map.of("DIR", folder.path().toString(), "TOKEN", "token=" + token);
        return new Terminal()
                .expect(
                        exitCode,
                        Stream.of(command.split(" "))
                                .map(word -> values.getOrDefault(word, word))
                                .toArray(String[]::new));
    }

    private Path key(int replica) throws IOException {
        return token.resolve(folder.config().clusterId().toHex() + "-" + replica);
    }

    @Test
    void theProviderRemovesTheKeyOfACard() {
        type(0, "card DIR ann 10.0.0.1:1 --protocol minbft" + USIG);

        assertThat(type(0, "usig remove DIR --yes")).contains("Deleted the key in the token.");

        assertThat(token).isEmptyDirectory();
        assertThat(folder.path().resolve("usig")).doesNotExist();
    }

    @Test
    void theProviderFindsAMembersKeyEvenWithoutItsDirectory() throws IOException {
        type(0, "init DIR --protocol minbft" + USIG);
        Scratch.deleteTree(folder.usigDirectory(1));
        assertThat(type(2, "usig remove DIR --yes")).contains("[usig-0, usig-2]");

        type(0, "usig remove DIR 0 --yes");
        type(0, "usig remove DIR 1 --yes");

        assertThat(token.toFile().listFiles()).containsExactly(key(2).toFile());
    }

    @Test
    void theProviderRemovesAKeyThatNoConfigurationNames() {
        type(0, "init DIR");
        type(0, "keys usig DIR 2" + USIG);

        type(0, "usig remove DIR --yes");

        assertThat(token).isEmptyDirectory();
        assertThat(type(2, "usig remove DIR 2 --yes")).contains("name it with --usig");
    }

    @Test
    void anOpenUsigIsNotRemoved() throws IOException {
        type(0, "init DIR --protocol minbft --usig ed25519");
        UsigContext context = new UsigContext(folder.usigDirectory(0), Map.of("counter", "log"));
        try (Usig usig = UsigProvider.named("ed25519").open(context, Optional.empty())) {
            assertThat(type(2, "usig remove DIR 0 --yes")).contains("stop it first");
            usig.inspect();
        }
    }

    @Test
    void onlyALostUsigIsReplaced() throws IOException {
        type(0, "init DIR --protocol minbft" + USIG);
        assertThat(type(2, "keys usig DIR 1")).contains("must not be replaced");
        Scratch.deleteTree(folder.usigDirectory(1));
        assertThat(type(2, "keys usig DIR 1")).as("the token still has it").contains("must not be replaced");
        Files.delete(key(1));
        assertThat(type(2, "keys usig DIR 1 --usig ed25519")).contains("the cluster's kind");

        String identity = type(0, "keys usig DIR 1");

        assertThat(UsigIdentity.decode(Bytes.fromHex(identity.strip())).epoch()).isOne();
        assertThat(type(0, "keys usig DIR 1")).isEqualTo(identity);
    }

    @Test
    @Tag("long")
    void aDryRunLeavesNoKeyInTheDevice() {
        try (TestCluster cluster = TestCluster.of(Nothing::new).clients(1).open()) {
            folder = cluster.folder();

            type(0, "protocol DIR minbft --dry-run" + USIG);

            assertThat(token).isEmptyDirectory();
            assertThat(folder.usigDirectory(0)).doesNotExist();
        }
    }
}

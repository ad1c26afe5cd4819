package dev.quorate.core;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.folder.FolderFiles;
import dev.quorate.core.message.Renewal;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFolderTest {
    private static final Choices PBFT = Choices.of(Protocol.PBFT);

    @TempDir
    private Path temporary;

    private ClusterFolder create(String... addresses) throws IOException {
        return ClusterFolder.create(
                temporary.resolve("cluster"), PBFT.allowNoFaultTolerance(), List.of(addresses), 2, Versions.newest(0));
    }

    @Test
    void aWrongAddressLeavesNothingBehind() {
        for (String wrong : List.of("10.0.0.7", "10.0.0.7:x", ":17000", "a b:17000", "host:70000", "")) {
            assertThatThrownBy(() -> create("127.0.0.1:17000", wrong))
                    .isInstanceOf(ConfigException.class)
                    .hasMessage("'" + wrong + "' has to be a host and a port, such as 10.0.0.7:17000");
        }
        assertThat(temporary).isEmptyDirectory();
    }

    @Test
    void aNewClusterKeepsChosenLimitsOfLaterLevels() throws IOException {
        Limits chosen = Limits.defaults().with(Limit.STRIPE_BYTES, 16_384).with(Limit.MAX_PAGE_ENTRIES, 7);

        ClusterFolder folder = ClusterFolder.create(
                temporary, PBFT.withLimits(chosen), List.of("127.0.0.1:17000"), 1, Versions.newest(0));

        assertThat(folder.config().limits().changed()).containsAllEntriesOf(chosen.changed());
    }

    @Test
    void aClusterIsNotReplaced() throws IOException {
        ClusterFolder folder = create("127.0.0.1:17000");
        String before = Files.readString(folder.configFile());

        assertThatThrownBy(() -> create("127.0.0.1:17001"))
                .isInstanceOf(ConfigException.class)
                .hasMessageEndingWith("already holds a cluster; nothing has been changed");
        assertThat(folder.configFile()).hasContent(before);
    }

    @Test
    void aKeyUnderAnotherNameIsRefused() throws IOException {
        ClusterFolder folder = create("127.0.0.1:17000", "127.0.0.1:17001");
        Files.copy(folder.replicaKey(1), folder.replicaKey(0), StandardCopyOption.REPLACE_EXISTING);
        Files.copy(folder.clientKey(1), folder.clientKey(0), StandardCopyOption.REPLACE_EXISTING);

        assertThatThrownBy(() -> folder.replicaIdentity(folder.config(), 0))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("replica-0.key does not match the public key");
        assertThatThrownBy(() -> folder.clientIdentity(folder.config(), 0))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("client-0.key does not match the public key");
    }

    @Test
    void onlyALaterConfigurationTakesThePlaceOfOne() throws IOException {
        ClusterFolder folder = create("127.0.0.1:17000");
        ClusterConfig first = folder.config();
        ClusterConfig renewed = first.followedBy(Renewal.of(first).encode(), new SequenceNumber(64), Digest.sha256());
        Bytes change = Bytes.wrap(ClusterChange.of(first).next().toYaml().getBytes(UTF_8));
        ClusterConfig changed = first.followedBy(change, new SequenceNumber(64), Digest.sha256());

        for (ClusterConfig next : List.of(renewed, changed)) {
            FolderFiles.write(folder, next);
            assertThat(folder.config()).isEqualTo(next);
            FolderFiles.write(folder, first);
            assertThat(folder.config()).isEqualTo(next);
        }
        FolderFiles.write(folder, renewed);
        assertThat(folder.config()).isEqualTo(changed);
    }

    @Test
    void noToleranceIsGivenUpUnasked() {
        List<String> three = List.of("a:1", "b:1", "c:1");

        assertThatThrownBy(() -> ClusterFolder.create(temporary, PBFT, three, 1, Versions.newest(0)))
                .hasMessageContaining("allowNoFaultTolerance");
        assertThatThrownBy(() -> ClusterFolder.create(
                        temporary, ClusterFolder.Choices.of(Protocol.MINBFT), three, 1, Versions.newest(0)))
                .hasMessageContaining("withUsig");
        assertThat(temporary).isEmptyDirectory();
    }
}

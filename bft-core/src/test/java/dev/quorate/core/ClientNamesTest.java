package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterConfig.ClientInfo;
import dev.quorate.core.config.ChangeText;
import dev.quorate.core.restore.RestoredConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClientNamesTest {
    private static final ClientId FIRST = new ClientId(0);

    private final ClusterConfig unnamed =
            ConfigAndKeys.of(Protocol.PBFT, 4, 2, Limits.defaults()).config();
    private final ClusterConfig named = name(unnamed, 0, "alpha");

    @TempDir
    private Path temporary;

    private static ClusterConfig name(ClusterConfig config, int client, String name) {
        return ClusterChange.of(config)
                .clientName(new ClientId(client), Optional.ofNullable(name))
                .next();
    }

    @Test
    void aNameIsInTheFileAndInTheFingerprint() {
        for (String name : List.of("007", "null", "true", "x".repeat(64))) {
            ClusterConfig other = name(unnamed, 0, name);
            assertThat(ClusterConfig.parse(other.toYaml())).isEqualTo(other);
            assertThat(other.fingerprint()).isNotEqualTo(named.fingerprint());
        }
        assertThat(name(unnamed, 1, "alpha").fingerprint()).isNotEqualTo(named.fingerprint());
    }

    @Test
    void aNameIsPlainUniqueAndOfLevel4() {
        for (String name : List.of("", "Alpha", "-a", "a\n", "a\"", "gämma", "x".repeat(65))) {
            assertThatThrownBy(() -> name(unnamed, 0, name)).hasMessageContaining("1 to 64");
        }
        assertThatThrownBy(() -> name(named, 1, "alpha")).hasMessageContaining("two clients have the name alpha");
        assertThatThrownBy(() -> name(unnamed.withVersions(new Versions(3, 0)), 0, "a"))
                .hasMessageContaining("needs level 4");
    }

    @Test
    void signersSeeEachChangeOfAName() {
        assertThat(ChangeText.lines(unnamed, named)).contains("client 0 has the name alpha");
        assertThat(ChangeText.lines(named, name(named, 0, "beta")))
                .containsExactly("client 0 has the name beta instead of alpha");
        assertThat(ChangeText.lines(named, name(named, 0, null)))
                .containsExactly("client 0 has no name instead of alpha");
    }

    @Test
    void aNameOutlastsKeysAndRights() throws IOException {
        ClusterConfig next = ClusterChange.of(named)
                .clientKey(FIRST, ClusterFolder.newKey(temporary.resolve("key")))
                .mayBackUp(FIRST, true)
                .next();
        assertThat(next.clientNamed("alpha").map(ClientInfo::id)).contains(FIRST);
    }

    @Test
    void aRestoreLeavesNamesWithTheOldClients() throws IOException {
        ClusterConfig founded = Founding.of(
                        List.of(party("alpha").card(), party("beta").card()))
                .versions(Versions.newest(0))
                .allowNoFaultTolerance()
                .config(temporary);

        assertThat(RestoredConfig.clients(named, founded, Map.of()))
                .map(client -> client.name().orElse(""))
                .containsExactly("alpha", "", "", "beta");
        assertThat(RestoredConfig.clients(
                        named, founded, Map.of(founded.clients().get(0).key(), FIRST)))
                .map(client -> client.name().orElse(""))
                .containsExactly("alpha", "", "beta");
    }

    @Test
    void aFounderNoticesThatTheAssemblerHasMovedItsName() throws IOException {
        Party alpha = party("alpha");
        Party beta = party("beta");
        Founding founding = Founding.of(List.of(alpha.card(), beta.card()))
                .versions(Versions.newest(0))
                .allowNoFaultTolerance();
        ClusterConfig moved = ClusterConfig.parse(founding.config(temporary)
                .toYaml()
                .replace("    name: \"alpha\"\n", "")
                .replace("\"beta\"", "\"alpha\""));

        assertThatThrownBy(() -> alpha.numbers(moved)).hasMessageContaining("gives your name to another client");
        assertThatThrownBy(() -> beta.numbers(moved)).hasMessageContaining("gives your client the name alpha");
        ClusterConfig omitted =
                ClusterConfig.parse(founding.config(temporary).toYaml().replace("    name: \"alpha\"\n", ""));
        assertThatThrownBy(() -> alpha.numbers(omitted)).hasMessageContaining("gives your client no name");
    }

    private Party party(String name) throws IOException {
        return NewCard.named(name).replica(new Address(name, 1)).client().create(temporary.resolve(name));
    }
}

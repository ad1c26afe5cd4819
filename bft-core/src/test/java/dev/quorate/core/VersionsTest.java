package dev.quorate.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.config.ChangeText;
import dev.quorate.core.message.Renewal;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.crypto.PublicKey;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionsTest {
    private final ClusterConfig first =
            ConfigAndKeys.of(Protocol.PBFT, 4, 2, Limits.defaults()).config().withVersions(Versions.FIRST);
    private final ClusterConfig second = first.withVersions(new Versions(2, 0));

    @Test
    void aFileAtLevel1HasNoKeyThatEarlierReleasesRefuse() {
        assertThat(first.toYaml()).doesNotContain("level", "serviceVersion", "backup");
        assertThatThrownBy(() -> ClusterConfig.parse(first.toYaml() + "serviceVersion: 0\n"))
                .hasMessageContaining("unknown key 'serviceVersion'");
        assertThatThrownBy(() ->
                        ClusterChange.of(first).mayBackUp(new ClientId(0), true).next())
                .hasMessageContaining("raise the level first");
        assertThatThrownBy(() -> ClusterChange.of(first).raiseServiceVersion())
                .hasMessageContaining("raise the level first");
    }

    @Test
    void versionsAndRightsSurviveTheFileChangesAndRenewals() {
        ClientId client = new ClientId(1);
        ClusterConfig next = ClusterChange.of(second)
                .raiseServiceVersion()
                .mayBackUp(client, true)
                .next();
        assertThat(ClusterConfig.parse(next.toYaml())).isEqualTo(next);
        assertThat(ChangeText.lines(second, next))
                .hasSize(2)
                .anyMatch(line -> line.contains("from version 0 to 1"))
                .anyMatch(line -> line.contains("client 1 is allowed to back up"));

        ClusterConfig rotated = ClusterChange.of(next)
                .clientKey(
                        client,
                        ConfigAndKeys.of(Protocol.PBFT, 4, 3, Limits.defaults())
                                .config()
                                .clients()
                                .get(2)
                                .key())
                .next();
        assertThat(rotated.clientNumbered(1).orElseThrow().mayBackUp()).isTrue();
        assertThat(rotated.followedBy(
                                Renewal.of(rotated).encode(), SequenceNumber.ZERO.next(), Digest.sha256(Bytes.EMPTY))
                        .versions())
                .isEqualTo(new Versions(2, 1));
    }

    @ParameterizedTest
    @CsvSource({
        "1, 0, 3, 0, by one",
        "1, 0, 2, 1, by one",
        "2, 0, 2, 2, by one",
        "2, 0, 1, 0, never go down",
        "2, 2, 2, 1, never go down",
        "2, 1, 3, 0, never go down"
    })
    void aChangeRaisesOneVersionByOne(int level, int service, int nextLevel, int nextService, String reason) {
        ClusterConfig inForce = first.withVersions(new Versions(level, service));
        ClusterConfig next = ClusterChange.of(inForce).next().withVersions(new Versions(nextLevel, nextService));
        assertThatThrownBy(() -> ClusterChange.requireSuccessor(inForce, next)).hasMessageContaining(reason);
    }

    @Test
    void aClientReadsTheConfigurationOfALaterLevelButCannotChangeIt() {
        int later = Versions.newestLevel() + 1;
        String yaml = second.withVersions(new Versions(later, 0))
                .toYaml()
                .replace("\nlimits:\n", "\nnewKey: 1\nlimits:\n  newLimit: 2\n")
                .replace("  - id: 1\n", "  - id: 1\n    newRight: true\n");
        ClusterConfig read = ClusterConfig.parse(yaml);

        assertThat(read.replicas()).isEqualTo(second.replicas());
        assertThatThrownBy(() -> ClusterChange.of(read)).hasMessageContaining("a release that supports that level");
        assertThatThrownBy(() -> ClusterConfig.parse(yaml.replace("level: " + later, "level: 2")))
                .hasMessageContaining("unknown key");
    }

    @Test
    void theFingerprintCoversEverythingButAddressesAndLayout() {
        ClusterConfig base = ClusterChange.of(second).next();
        ClientId client = new ClientId(0);
        ReplicaId replica = new ReplicaId(0);
        PublicKey key = ConfigAndKeys.of(Protocol.PBFT, 4, 3, Limits.defaults())
                .config()
                .clients()
                .get(2)
                .key();
        List<UnaryOperator<ClusterChange>> changes = List.of(
                change -> change,
                ClusterChange::raiseServiceVersion,
                change -> change.mayBackUp(client, true),
                change -> change.clientKey(client, key),
                change -> change.removeClient(client),
                change -> change.replicaKey(replica, key),
                change -> change.replaceReplica(
                        replica, "h", 1, base.replica(replica).key()),
                change -> change.limit(Limit.PIPELINE_DEPTH, 3),
                change -> change.fastReads(true),
                change -> change.administrators(1, List.of(key)));
        assertThat(changes.stream()
                        .map(change ->
                                change.apply(ClusterChange.of(second)).next().fingerprint()))
                .doesNotHaveDuplicates();
        assertThat(List.of(first.fingerprint(), second.fingerprint(), base.fingerprint()))
                .doesNotHaveDuplicates();

        assertThat(ClusterChange.of(second)
                        .moveReplica(replica, "elsewhere", 1)
                        .next()
                        .fingerprint())
                .isEqualTo(base.fingerprint());
        assertThat(ClusterConfig.parse(base.toYaml().replace("#  window:", "  window:"))
                        .fingerprint())
                .isEqualTo(base.fingerprint());
    }
}

package dev.quorate.operator.change;

import static dev.quorate.core.SequenceNumber.ZERO;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SupportedVersions;
import dev.quorate.core.Versions;
import dev.quorate.core.View;
import dev.quorate.operator.cli.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A raise of the level would stop replicas of the previous release. */
class VersionPreflightTest {
    @TempDir
    private Path temporary;

    @Test
    void onlyARaiseIsRefusedBesideThePreviousRelease() throws IOException {
        ClusterFolder folder = ClusterFolder.create(
                temporary.resolve("cluster"),
                new ClusterFolder.Choices(Protocol.MINBFT, Limits.defaults(), false, "ed25519", Map.of()),
                List.of("127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"),
                1,
                new Versions(8, 0));
        ClusterConfig inForce = folder.config();
        Map<ReplicaId, ReplicaStatus> answers = new TreeMap<>();
        inForce.replicas().forEach(replica -> answers.put(replica.id(), ofThePreviousRelease(replica.id())));
        ClusterChange change = ClusterChange.of(inForce).limit(Limit.MAX_BATCH_REQUESTS, 7);
        PendingChange pending = new PendingChange(folder, inForce, answers, change, List.of(), Set.of(), null);

        assertThatCode(() -> VersionPreflight.await(null, pending, change.next(), false))
                .doesNotThrowAnyException();
        assertThatThrownBy(() -> VersionPreflight.await(
                        null, pending, change.raiseLevel().next(), false))
                .isInstanceOf(CliException.class)
                .hasMessageContainingAll("replica 2 runs up to level 8", "new code first");
    }

    private static ReplicaStatus ofThePreviousRelease(ReplicaId id) {
        return new ReplicaStatus(
                id,
                View.ZERO,
                id,
                ZERO,
                ZERO,
                ZERO,
                0,
                List.of(),
                0,
                0,
                0,
                Optional.empty(),
                Optional.empty(),
                List.of(),
                false,
                Optional.empty(),
                0,
                new SupportedVersions(7, 8, 0, 0),
                ReplicaHealth.READY,
                List.of(),
                Optional.empty(),
                ReplicaStatus.Details.NONE);
    }
}

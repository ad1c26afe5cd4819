package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ConfigException;
import dev.quorate.core.Decision;
import dev.quorate.core.NumberRanges;
import dev.quorate.core.Protocol;
import dev.quorate.core.Recovery;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** This release plays the older one: administrators sign a configuration that a later release would write. */
@Tag("long")
class RaiseToUnknownLevelTest {
    private static final int LEVEL = Versions.newestLevel() + 1;

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void replicasStopAndARecoveryRefusesTheRaiseForGood(Protocol protocol) throws Exception {
        try (TestCluster cluster =
                TestCluster.of(Counter::new).protocol(protocol).open()) {
            ClusterConfig inForce = cluster.config();
            SignedChange raise = raise(cluster);
            cluster.client(0).invoke(Counter.add(1)).get();
            cluster.allowHalts();

            var _ = cluster.client(0).change(raise);

            cluster.await("a replica to stop", () -> cluster.replicas().size() < inForce.n());
            int stopped = IntStream.range(0, inForce.n())
                    .filter(number -> !cluster.replica(number).isRunning())
                    .findFirst()
                    .orElseThrow();
            Throwable cause = cluster.awaitHalt(stopped);
            assertThat(cause)
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContainingAll("raise to level " + LEVEL, "upgrade Quorate");
            assertThat(cluster.config()).isEqualTo(inForce);

            cluster.killAll();
            Path stores = directory.resolve("stores");
            List<Integer> all = IntStream.range(0, inForce.n()).boxed().toList();
            all.forEach(number -> cluster.replica(number).close()); // A halted one may still hold its store.
            StoreBackups.write(cluster.folder(), all, stores);
            assertThatThrownBy(() -> recover(cluster, stores, List.of())).hasMessageContaining(cause.getMessage());
            long position = Long.parseLong(cause.getMessage().replaceAll(".*--refuse 0@", ""));
            recover(cluster, stores, List.of(new Decision.Refusal(new ClientId(0), position, position)));
            cluster.startAll();

            assertThatThrownBy(() -> cluster.client(1).change(raise).get()).hasMessageContaining("make it anew");
            assertThat(cluster.client(0).invoke(Counter.add(1)).get()).isEqualTo(Counter.add(2));
            assertThat(cluster.config().versions()).isEqualTo(inForce.versions());
            assertThat(cluster.replicas()).hasSize(inForce.n());
        }
    }

    private static SignedChange raise(TestCluster cluster) throws IOException {
        ClusterConfig inForce = cluster.config();
        ClusterConfig next = ClusterChange.of(inForce).next().withVersions(new Versions(LEVEL, 0));
        String text = new String(
                        SignedChange.of(inForce, next, List.of())
                                .configuration()
                                .toArray(),
                        StandardCharsets.UTF_8)
                .replace("format: 1", "newKey: 1\nformat: 1");
        return new SignedChange(Bytes.wrap(text.getBytes(StandardCharsets.UTF_8)), new TreeMap<>())
                .signedBy(inForce, cluster.folder().signers(inForce));
    }

    private static void recover(TestCluster cluster, Path stores, List<Decision.Refusal> refusals) throws IOException {
        try (Recovery recovery = Recovery.of(cluster.folder(), List.of(stores), new Counter(), step -> {})) {
            Decision decision = recovery.propose(new Decision.Terms(refusals, NumberRanges.NONE, Optional.empty()));
            recovery.carryOut(decision.with(decision.signed()
                    .signedBy(cluster.config(), cluster.folder().signers(cluster.config()))));
        }
    }
}

package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.junit.ports.Ports;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What remains of a party that has left, and of a value that was erased. */
@Tag("long")
class LeavingTest {
    @TempDir
    private Path directory;

    public interface Deeds {
        void put(String deed, String owner);

        /** Sets a timer that gives the deed to the caller's name. */
        void claim(String deed);

        @ReadOnly
        String owner(String deed);
    }

    public static final class Registry implements Deeds {
        private final StoredMap<String, String> owners = new StoredMap<>();
        private final StoredTimers<String> claims = new StoredTimers<>(this::grant);
        private final Agreed agreed;

        Registry(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public void put(String deed, String owner) {
            owners.put(deed, owner);
        }

        @Override
        public void claim(String deed) {
            claims.set(deed, agreed.time().plus(Duration.ofDays(1)));
        }

        @Override
        public String owner(String deed) {
            return owners.get(deed).orElse("");
        }

        private void grant(String deed) {
            owners.put(deed, agreed.clientName().orElse("nameless"));
        }
    }

    private static ObjectService service() {
        return ObjectService.of(Deeds.class, Registry::new);
    }

    private TestClusterBuilder parties(Protocol protocol) {
        return TestCluster.of(LeavingTest::service)
                .protocol(protocol)
                .replicas(4)
                .clients(4)
                .clientNames("alpha", "beta", "gamma", "delta")
                .folder(folder());
    }

    private Path folder() {
        return directory.resolve("cluster");
    }

    private static Deeds deeds(TestCluster cluster, int client) {
        return ObjectClient.of(Deeds.class, cluster.client(client));
    }

    private static String run(int exitCode, Object... words) {
        return TimerRecoveryTest.runWith(LeavingTest::service, exitCode, words);
    }

    private static void assertGrantedTo(String name, TestCluster cluster) {
        cluster.advance(Duration.ofDays(2));
        cluster.await(
                "the timer to fire", () -> !deeds(cluster, 0).owner("mill").isEmpty());
        assertThat(deeds(cluster, 0).owner("mill")).isEqualTo(name);
        cluster.awaitCaughtUp();
    }

    @Test
    void aNewcomerDoesNotGetTheNumberOfARemovedReplicaWhoseFilesAreGone() throws IOException {
        try (TestCluster cluster = parties(Protocol.PBFT).replicas(5).open()) {
            run(0, "members", "remove", folder(), 4);
            cluster.kill(4);
            Files.move(cluster.folder().replicaKey(4), directory.resolve("removed.key"));
            Files.move(cluster.folder().storeDirectory(4), directory.resolve("removed-store"));

            assertThat(run(0, "members", "add", folder(), "127.0.0.1:" + Ports.next()))
                    .contains("replica 5 at");
        }
    }

    /** The steps of "When a party leaves" in the manual. */
    @ParameterizedTest
    @CsvSource({"PBFT, true", "PBFT, false", "MINBFT, false"})
    void oneOfFourLeaves(Protocol protocol, boolean hasSuccessor) {
        try (TestCluster cluster = parties(protocol).administrators(4).open()) {
            deeds(cluster, 3).claim("mill");
            if (hasSuccessor) {
                assertThat(run(2, "members", "remove", folder(), 3)).contains("tolerate no fault");
                run(0, "members", "add", folder(), "127.0.0.1:" + Ports.next());
                cluster.start(4);
            } else if (protocol == Protocol.PBFT) {
                run(0, "protocol", folder(), "minbft", "--usig", "ed25519");
            }
            String key =
                    cluster.config().administrators().keys().get(3).encoded().toHex();

            run(0, "members", "remove", folder(), 3);
            assertThat(run(0, "clients", "revoke", folder(), 3)).contains("client 3 (delta) is revoked");
            assertThat(run(0, "admins", folder(), "--remove", 3, "--threshold", 2))
                    .contains("administrator 3 is removed, whose key is " + key);

            cluster.killAll();
            cluster.startAll();
            assertThat(cluster.config().f()).isOne();
            assertGrantedTo("delta", cluster);
        }
    }

    @Test
    void aNameThatWasRemovedDoesNotReturnWithTheRevocation() {
        try (TestCluster cluster = parties(Protocol.PBFT).open()) {
            deeds(cluster, 3).claim("mill");
            cluster.change(change -> change.clientName(new ClientId(3), Optional.empty()));
            cluster.change(change -> change.removeClient(new ClientId(3)));

            assertGrantedTo("nameless", cluster);
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aNameOutlastsARevokingDecisionAndARestore(Protocol protocol) {
        Path before = directory.resolve("before.backup");
        Path after = directory.resolve("after.backup");
        Path restored = directory.resolve("restored");
        try (TestCluster cluster = parties(protocol).open()) {
            deeds(cluster, 3).claim("mill");
            cluster.killAll();
            run(0, "backup", folder(), before, "--stores");
            run(0, "recover", folder(), before, "--revoke", 3);
            cluster.startAll();
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            deeds(cluster, 0).put("barn", "alpha");
            run(0, "backup", folder(), after);
            assertGrantedTo("delta", cluster);
        }
        run(0, "restore", restored, after, "--from", folder());
        try (TestCluster cluster =
                TestCluster.of(LeavingTest::service).folder(restored).open()) {
            assertGrantedTo("delta", cluster);
        }
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void anErasedValueLeavesNewBackupsThoughItsReaderNeverCloses(Protocol protocol) throws IOException {
        String person = "Zq7ReadXw9K";
        // Replicas keep only the results of ordered reads.
        try (TestCluster cluster = parties(protocol).fastReads(false).open()) {
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            deeds(cluster, 0).put("mill", person);
            assertThat(deeds(cluster, 1).owner("mill")).isEqualTo(person);

            for (int sweeps = 0; sweeps <= 2; sweeps++) {
                deeds(cluster, 0).put("mill", "erased");
                Path backup = directory.resolve(sweeps + ".backup");
                run(0, "backup", folder(), backup);
                assertThat(Files.readString(backup, ISO_8859_1).contains(person))
                        .isEqualTo(sweeps < 2);
                cluster.stopAll();
                cluster.advance(Duration.ofSeconds(Limit.KEPT_RESULT_SECONDS.defaultValue()));
                cluster.startAll();
            }
            assertThat(deeds(cluster, 1).owner("mill")).isEqualTo("erased");
        }
    }
}

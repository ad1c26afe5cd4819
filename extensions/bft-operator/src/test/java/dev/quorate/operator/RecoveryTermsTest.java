package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.operator.change.ChangeFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What a decision does to open sessions and keys, and what an administrator is told and signs. */
class RecoveryTermsTest {
    @TempDir
    private Path directory;

    private Path folder() {
        return directory.resolve("cluster");
    }

    private Path backup() {
        return directory.resolve("all.backup");
    }

    private TestClusterBuilder cluster() {
        return TestCluster.of(() -> new Notebook(0)).administrators(2).folder(folder());
    }

    private void callThriceAndKill(TestCluster cluster) throws Exception {
        for (String line : List.of("a", "b", "c")) {
            Notebook.call(cluster.client(0), line).get();
        }
        cluster.killAll();
        Notebook.run(0, "backup", folder(), backup(), "--stores");
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aSessionGoesOnAfterItsCallsWereGivenUp(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster().protocol(protocol).open()) {
            callThriceAndKill(cluster);

            assertThat(Notebook.run(0, "recover", folder(), backup(), "--up-to", 2, "--accept-changes", "3-4"))
                    .contains("a call of b by client 0 at position 3", "at 3-4 are recorded only in " + backup());
            cluster.startAll();

            assertThat(Notebook.call(cluster.client(0), "d").get()).isEqualTo("a d");
        }
    }

    @ParameterizedTest
    @CsvSource({"PBFT, --refuse=0@2", "MINBFT, --up-to=0"})
    @Tag("long")
    void aRefusedKeyStaysRefused(Protocol protocol, String option) throws Exception {
        try (TestCluster cluster = cluster().protocol(protocol).open()) {
            BftClient once = new CallKey("order").on(cluster.client(0));
            Notebook.call(once, "paid").get();
            callThriceAndKill(cluster);

            assertThat(Notebook.run(0, "recover", folder(), backup(), option, "--accept-changes", "2-5"))
                    .contains("position 2: paid by client 0");
            cluster.startAll();

            assertThatThrownBy(Notebook.call(once, "paid")::get).hasMessageContaining("administrators have refused");
        }
    }

    @Test
    void aRefusalHasToHitACallAfterTheCheckpoint() throws Exception {
        try (TestCluster cluster =
                cluster().replicas(1).limit(Limit.CHECKPOINT_INTERVAL, 2).open()) {
            Notebook.call(cluster.client(0), "first").get();
            cluster.await(
                    "a checkpoint", () -> cluster.replica(0).status().stable().value() == 2);
            Notebook.call(cluster.client(0), "third").get();
            cluster.killAll();
        }
        Notebook.run(0, "backup", folder(), backup(), "--stores");

        assertThat(Notebook.run(2, "recover", folder(), backup(), "--refuse", "0@2"))
                .contains("checkpoint at position 2 includes them");
        assertThat(Notebook.run(2, "recover", folder(), backup(), "--refuse", "0@3,7@3"))
                .contains("7@3 matches no call");
        assertThat(Notebook.run(0, "recover", folder(), backup(), "--refuse", "0@1-", "--dry-run"))
                .contains("a call of third", "All calls up to position 2 stay");
    }

    @Test
    @Tag("long")
    void neitherTheRequestForTheTimeNorTheEndOfASessionIsACall() throws Exception {
        try (TestCluster cluster = cluster().replicas(1).open()) {
            try (BftClient brief = cluster.connect(0)) {
                Notebook.call(brief, "first").get();
            }
            cluster.await(
                    "the end of the session",
                    () -> cluster.replica(0).status().executed().value() == 3);
            callThriceAndKill(cluster);
        }

        for (String request : List.of("0@1", "0@3")) {
            assertThat(Notebook.run(2, "recover", folder(), backup(), "--refuse", request))
                    .contains("matches no call");
        }
    }

    /** Returns the folder of the second administrator. */
    private Path stoppedWithTwoParties() throws Exception {
        try (TestCluster cluster = cluster().replicas(1).open()) {
            callThriceAndKill(cluster);
        }
        Path second = Files.createDirectory(directory.resolve("second"));
        Files.move(folder().resolve("admin-1.key"), second.resolve("admin-1.key"));
        Files.copy(folder().resolve("cluster.yaml"), second.resolve("cluster.yaml"));
        return second;
    }

    @Test
    void nobodySignsWhatTheyHaveNotNamed() throws Exception {
        Path second = stoppedWithTwoParties();
        Path sent = second.resolve("epoch-0-admin-1.decision");
        Notebook.run(1, "recover", second, backup(), "--up-to", 3, "--accept-changes", 4);
        assertThat(Notebook.run(1, "recover", folder(), backup(), sent, "--accept-changes", 4))
                .contains("nothing has been signed");

        Path config = second.resolve("cluster.yaml");
        Files.writeString(config, Files.readString(config).replace("127.0.0.1", "elsewhere.invalid"));
        Notebook.run(1, "recover", second, backup());
        assertThat(Notebook.run(1, "recover", folder(), backup(), sent))
                .contains("elsewhere.invalid", "nothing has been signed");
        Notebook.run(1, "recover", folder(), backup(), sent, "--fingerprint", "00".repeat(Fingerprint.BYTES));
        assertThat(folder()).isDirectoryNotContaining("glob:**.decision");

        Notebook.run(
                0,
                "recover",
                folder(),
                backup(),
                sent,
                "--fingerprint",
                new ChangeFile(sent).decision().orElseThrow().fingerprint());
    }

    @Test
    @Tag("long")
    void aDecisionIsSignedThoughNoReplicaAnswers() throws Exception {
        Path second = stoppedWithTwoParties();
        Notebook.run(1, "recover", second, backup());

        assertThat(Notebook.run(0, "sign", folder(), second.resolve("epoch-0-admin-1.decision")))
                .contains("too few replicas have answered", "has 2 of the 2 signatures");
    }

    @Test
    void aDecisionThatWasAlteredOnItsWayIsNamed() throws Exception {
        Path second = stoppedWithTwoParties();
        Path sent = second.resolve("epoch-0-admin-1.decision");
        Notebook.run(1, "recover", second, backup());
        String whole = Files.readString(sent, ISO_8859_1);
        // With a client's key, "sign" would first wait for the stopped replica each time.
        ClusterFolder own = new ClusterFolder(folder());
        for (var client : own.config().clients()) {
            Files.delete(own.clientKey(client.id().value()));
        }

        for (String altered :
                List.of(whole + "\n", whole.substring(0, whole.length() - 40), whole.replace("\n", "\r\n"))) {
            Files.writeString(sent, altered, ISO_8859_1);
            assertThat(Notebook.run(2, "recover", folder(), backup(), sent))
                    .contains(sent.toString(), "altered on its way");
            assertThat(Notebook.run(2, "sign", folder(), sent)).contains(sent.toString(), "altered on its way");
        }
    }

    @Test
    @Tag("long")
    void aRepetitionThatIsGivenUpGetsTheOutcomeOfItsKey() throws Exception {
        try (TestCluster cluster = cluster().manualStart().open()) {
            for (int number = 0; number < cluster.config().n(); number++) {
                cluster.start(number, new Notebook(number));
            }
            BftClient once = new CallKey("order").on(cluster.client(0));
            var first = Notebook.call(once, "draw");
            awaitExecuted(cluster, 2); // The first request was for the time.
            var repetition = Notebook.call(once, "draw");
            awaitExecuted(cluster, 3);
            cluster.killAll();
            Notebook.run(0, "backup", folder(), backup(), "--stores");
            Notebook.run(0, "recover", folder(), backup(), "--up-to", 2, "--accept-changes", "2-3");
            cluster.startAll(() -> new Notebook(0));

            assertThat(first.get()).isEqualTo("drawn0");
            assertThat(repetition.get()).isEqualTo("drawn0");
        }
    }

    private static void awaitExecuted(TestCluster cluster, long position) {
        cluster.await(
                "position " + position,
                () -> cluster.replicas().stream()
                        .allMatch(replica -> replica.status().executed().value() >= position));
    }

    @Test
    @Tag("long")
    void aBackupIsNoDecisionWhateverClientsHaveWritten() throws Exception {
        try (TestCluster cluster = cluster().replicas(1).open()) {
            Notebook.call(cluster.client(0), "quorate-decision 1").get();
            callThriceAndKill(cluster);
        }

        Notebook.run(0, "recover", folder(), backup());
    }

    @Test
    @Tag("long")
    void aRefusedRepetitionIsReportedToKeepItsOutcome() throws Exception {
        try (TestCluster cluster = cluster().replicas(1).open()) {
            BftClient once = new CallKey("order").on(cluster.client(0));
            Notebook.call(once, "paid").get();
            Notebook.call(once, "paid").get();
            callThriceAndKill(cluster);

            String report = Notebook.run(0, "recover", folder(), backup(), "--refuse", "0@3");
            cluster.startAll();

            assertThat(Notebook.call(once, "paid").get()).isEqualTo("paid");
            assertThat(report).contains("keep its earlier outcome");
        }
    }
}

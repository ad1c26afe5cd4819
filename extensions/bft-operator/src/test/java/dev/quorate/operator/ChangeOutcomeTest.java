package dev.quorate.operator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaFiles;
import dev.quorate.core.UsigConfig;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.operator.cli.StatusProbe;
import dev.quorate.testing.Patience;
import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigIdentity;
import dev.quorate.usig.UsigProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change must not lock out one replica after the other. */
class ChangeOutcomeTest {
    private static final int NOBODY = 65_534;

    private final Terminal terminal = new Terminal();

    @Test
    @Tag("long")
    void aRotationStopsAtTheFirstReplicaThatCannotReadItsNewKey() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .clients(1)
                .eachReplica((builder, number) -> builder.files(ReplicaFiles.NONE))
                .open()) {
            cluster.allowHalts();
            ClusterConfig before = cluster.folder().config();
            StatusProbe.askUntil(
                    cluster.client(0), Patience.LIMIT, health -> health.ready().size() == 4);

            String printed = terminal.expect(
                    1,
                    "keys",
                    "rotate",
                    cluster.folder().path().toString(),
                    "replica-0",
                    "replica-1",
                    "replica-2",
                    "--wait",
                    "1");

            assertThat(printed)
                    .contains("but there is no answer from replica 0 at", "keep their keys: replica-1 replica-2");
            assertThat(cluster.folder().config().replicas().subList(1, 4))
                    .isEqualTo(before.replicas().subList(1, 4));
            cluster.client(0).invoke(new byte[0]).get();
        }
    }

    /** The procedure of docs/operate/switching-protocols.md. */
    @Test
    @Tag("long")
    void aReplicaThatLostItsUsigGetsAnotherOne(@TempDir Path away) throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .protocol(Protocol.MINBFT)
                .clients(1)
                .open()) {
            ClusterFolder folder = cluster.folder();
            cluster.client(0).invoke(new byte[0]).get();
            cluster.stop(2);
            Files.move(folder.storeDirectory(2), away.resolve("store"));
            Files.move(folder.usigDirectory(2), away.resolve("usig"));
            UsigConfig usigs = folder.config().usig().orElseThrow();
            UsigIdentity made = UsigProvider.named(usigs.provider())
                    .init(new UsigContext(folder.usigDirectory(2), usigs.settings()), 1);
            String dir = folder.path().toString();
            assertThat(terminal.expect(
                            2,
                            "members",
                            "usig",
                            dir,
                            "2",
                            usigs.identities().get(2).encode().toHex()))
                    .contains("--generation 1");

            startWhileItWaits(
                    cluster, "members", "usig", dir, "2", made.encode().toHex());
        }
    }

    /** The procedure of docs/operate/replicas.md. */
    @Test
    @Tag("long")
    void aStoppedReplicaMovesWithItsData() throws Exception {
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .protocol(Protocol.MINBFT)
                .clients(1)
                .open()) {
            cluster.client(0).invoke(new byte[0]).get();
            cluster.stop(2);

            startWhileItWaits(
                    cluster, "members", "move", cluster.folder().path().toString(), "2", Ports.address());
        }
    }

    /** Starts replica 2 when the command asks for it, and requires that the cluster can then do without another one. */
    private void startWhileItWaits(TestCluster cluster, String... command) throws Exception {
        CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(() -> terminal.run(command));
        Patience.eventually()
                .until(() -> exitCode.isDone() || terminal.out().toString().contains("new epoch from replica 2"));
        assertThat(exitCode).as(terminal.out().toString()).isNotDone();
        cluster.start(2);
        assertThat(exitCode.get()).as(terminal.out().toString()).isZero();
        Patience.eventually().until(() -> cluster.replica(2).status().health().isReady());
        cluster.stop(0);
        cluster.client(0).invoke(new byte[0]).get();
    }

    @Test
    @Tag("long")
    void whatRootMakesBelongsToTheOwnerOfTheFolder(@TempDir Path temporary) throws IOException {
        assumeTrue(Files.getAttribute(temporary, "unix:uid").equals(0), "only root can give files away");
        try (TestCluster cluster = TestCluster.of(Nothing::new)
                .replicas(3)
                .protocol(Protocol.MINBFT)
                .clients(1)
                .open()) {
            ClusterFolder folder = cluster.folder();
            String dir = folder.path().toString();
            for (Path file : List.of(folder.path(), folder.replicaKey(0), temporary)) {
                Files.setAttribute(file, "unix:uid", NOBODY);
            }

            terminal.expect(0, "keys", "rotate", dir, "replica-0");
            assertThat(terminal.expect(2, "keys", "rotate", dir, "replica-1")).contains("could not read the new key");
            terminal.expect(0, "members", "add", dir, Ports.address());
            terminal.expect(
                    0, "card", temporary.toString(), "alpha", "host:1", "--protocol", "minbft", "--usig", "ed25519");
            String founded = terminal.expect(0, "found", temporary.toString(), temporary + "/alpha.card", "--force");
            terminal.expect(
                    0, "join", temporary.toString(), "--force", "--fingerprint", Terminal.fingerprintIn(founded));

            for (Path made : List.of(
                    folder.replicaKey(0),
                    folder.configFile(),
                    folder.path().resolve("change.lock"),
                    folder.replicaKey(3),
                    folder.firstStart(3),
                    folder.usigDirectory(3),
                    temporary)) {
                assertOwnedByNobody(made);
            }
        }
    }

    private static void assertOwnedByNobody(Path made) throws IOException {
        try (Stream<Path> all = Files.walk(made)) {
            for (Path file : all.toList()) {
                assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(NOBODY);
            }
        }
    }
}

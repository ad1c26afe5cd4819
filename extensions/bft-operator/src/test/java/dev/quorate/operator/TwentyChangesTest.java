package dev.quorate.operator;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.SignedChange;
import dev.quorate.core.Versions;
import dev.quorate.core.receipt.ClusterHistory;
import dev.quorate.core.receipt.Receipt;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.PublicKey;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.ObjectClient;
import dev.quorate.objects.journal.Journal;
import dev.quorate.testing.Python;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An outsider trusts only the first cluster.yaml, and the cluster changes more often than a store remembers. */
@Tag("long")
class TwentyChangesTest {
    private static final int CHANGES = 20;

    private final Terminal terminal = new Terminal();

    @TempDir
    private Path outsider;

    @ParameterizedTest
    @EnumSource(Protocol.class)
    void receiptsAndTheWholeExportAreVerifiedAfterEveryKeyWasReplaced(Protocol protocol) throws Exception {
        try (TestCluster cluster = TestCluster.of(Reminders::service)
                .versions(Versions.newest(Reminders.service()))
                .protocol(protocol)
                .clients(2)
                .open()) {
            ClusterFolder folder = cluster.folder();
            String dir = folder.path().toString();
            String history = folder.historyDirectory().toString();
            ClusterConfig founded = folder.config();
            String trusted = Files.copy(folder.configFile(), outsider.resolve("first.yaml"))
                    .toString();
            String first = receipt(cluster, "first");

            cluster.change(change -> change.clientName(new ClientId(1), Optional.of("rival")));
            terminal.expect(0, "keys", "rotate", dir, "all");
            terminal.expect(0, "admins", dir, "--admins", "1");
            String recent = receipt(cluster, "recent");
            while (folder.config().epoch().number() < CHANGES) {
                rotate(cluster, (int) folder.config().epoch().number() % founded.n());
                receipt(cluster, "between");
            }
            String last = receipt(cluster, "last");

            assertThat(Receipt.read(Path.of(recent)).encode().toArray())
                    .asString(ISO_8859_1)
                    .doesNotContain("rival", "127.0.0.1");
            assertThat(terminal.expect(0, "check-receipt", trusted, recent, "--no-strict"))
                    .contains("\"epochVerified\": false");
            assertThat(script(trusted, recent, "--no-strict"))
                    .startsWith("warning")
                    .contains("epoch verified: False");
            assertThat(terminal.expect(2, "check-receipt", trusted, last, "--no-strict"))
                    .contains("the history");
            assertThat(terminal.expect(0, "check-receipt", dir, first, "--no-strict"))
                    .contains("keyReplacedInEpoch");
            assertThat(terminal.expect(0, "check-receipt", trusted, first, "--history", history, "--no-strict"))
                    .contains("keyReplacedInEpoch", "\"lastKnownEpoch\": \"20\"");
            assertThat(terminal.expect(0, "check-receipt", trusted, last, "--history", history, "--no-strict"))
                    .contains("\"epoch\": \"20\"")
                    .doesNotContain("keyReplacedInEpoch", "epochVerified");
            assertThat(script(trusted, first, "--history", history, "--no-strict"))
                    .startsWith("warning")
                    .contains("replaced in epoch");
            assertThat(script(trusted, last, "--history", history, "--no-strict"))
                    .startsWith("warning")
                    .doesNotContain("replaced");
            assertThat(terminal.expect(2, "check-journal", trusted, export(), "--no-strict"))
                    .contains("the history");
            assertThat(terminal.expect(0, "check-journal", trusted, export(), "--history", history, "--no-strict"))
                    .contains(
                            "\"verified\": \""
                                    + Journal.read(cluster.client(0), 0).get().end() + "\"",
                            "\"epoch\":\"20\"")
                    .contains("\"receiptsWithReplacedKeys\": \"0\"");
            requireAdministratorsSignatures(founded, folder.historyDirectory());
            requireTheStoreToFillAnEmptyHistory(cluster);
        }
    }

    private static void requireAdministratorsSignatures(ClusterConfig founded, Path history) throws IOException {
        ClusterConfig config = founded;
        for (int epoch = 1; epoch <= CHANGES; epoch++) {
            config = SignedChange.decode(Bytes.wrap(Files.readAllBytes(history.resolve("epoch-" + epoch + ".change"))))
                    .verify(config);
        }
        assertThat(config.administrators()).isNotEqualTo(founded.administrators());
    }

    /** As after an upgrade from a release that kept no history. */
    private void requireTheStoreToFillAnEmptyHistory(TestCluster cluster) throws Exception {
        ClusterFolder folder = cluster.folder();
        cluster.awaitCaughtUp();
        cluster.stopAll();
        Files.move(folder.historyDirectory(), outsider.resolve("moved"));
        cluster.start(0);
        ClusterConfig oldest =
                ClusterConfig.load(folder.configurationsDirectory().resolve("epoch-4.yaml"));
        assertThat(ClusterHistory.of(oldest)
                        .following(folder.historyDirectory())
                        .lastEpoch())
                .isEqualTo(CHANGES);
    }

    static void rotate(TestCluster cluster, int replica) throws IOException {
        PublicKey next =
                ClusterFolder.newKey(ClusterFolder.next(cluster.folder().replicaKey(replica)));
        cluster.change(change -> change.replicaKey(
                ClusterFolder.replica(change.inForce(), replica).id(), next));
        cluster.awaitCaughtUp();
    }

    private String export() {
        return outsider.resolve("export").toString();
    }

    /** Makes a call, saves its receipt, and exports its entry. */
    private String receipt(TestCluster cluster, String name) throws IOException {
        List<Receipt> receipts = new CopyOnWriteArrayList<>();
        ObjectClient.of(Reminders.class, Receipt.collecting(cluster.client(0), receipts::add))
                .remind(Set.of(), Duration.ZERO);
        assertThat(terminal.expect(0, "export-journal", cluster.folder().path().toString(), export()))
                .doesNotContain("warning");
        return Files.writeString(outsider.resolve(name), receipts.get(0).toText())
                .toString();
    }

    private static String script(String... arguments) throws Exception {
        Stream<String> command = Stream.of(Python.with("ecdsa, yaml"), "../../docs/examples/check_receipt.py");
        Process run = new ProcessBuilder(
                        Stream.concat(command, Stream.of(arguments)).toList())
                .redirectErrorStream(true)
                .start();
        return new String(run.getInputStream().readAllBytes(), UTF_8);
    }
}

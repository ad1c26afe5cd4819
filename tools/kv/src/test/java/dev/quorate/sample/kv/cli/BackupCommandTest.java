package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.BackupWriter;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that copy data, on one real cluster in this process. Its ten entries do not fit into one result. */
class BackupCommandTest {
    private static TestCluster cluster;
    private static KvFolder folder;
    private static String dir;

    @TempDir
    private Path temp;

    @BeforeAll
    static void start(@TempDir Path home) throws Exception {
        ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.PBFT)
                .withLimits(Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 32));
        folder = KvFolder.create(home.resolve("cluster"), choices, Ports.next(4), 3);
        dir = folder.path().toString();
        cluster = TestCluster.of(KeyValueStore::new)
                .folder(folder.path())
                .manualStart()
                .open();
        for (int number = 0; number < 4; number++) {
            cluster.start(number, folder.store());
        }
        try (KvClient kv = folder.connect(folder.config(), 0)) {
            for (int i = 0; i < 10; i++) {
                kv.put(text("key-" + i), text("x".repeat(i < 4 ? 200_000 : 8))).get();
            }
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private static Cli.Ended ends(int exitCode, String... args) {
        Cli.Ended ended = Cli.run(args);
        System.err.print(ended.err()); // A backup that starts over says why, and still succeeds.
        assertThat(ended.exitCode()).as(ended.err()).isEqualTo(exitCode);
        return ended;
    }

    private List<Path> written() throws IOException {
        try (Stream<Path> files = Files.list(temp)) {
            return files.toList();
        }
    }

    @Test
    void aBackupIsPrivateAndAnybodyVerifiesIt() throws IOException {
        Path file = temp.resolve("monday.backup");

        String said = ends(0, "backup", dir, file.toString()).out();

        String fingerprint = Fingerprint.of(folder.config(), folder.path()).toString();
        String digest = Digest.sha256(Files.readAllBytes(file)).toHex();
        assertThat(said).contains("position:", "store.properties", fingerprint, digest);
        assertThat(written()).containsExactly(file);
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(ends(0, "verify-backup", file.toString(), "--cluster", dir).out())
                .contains(digest, "and the configuration.", "Not proven: the settings");
        assertThat(ends(0, "verify-backup", file.toString(), "--fingerprint", fingerprint)
                        .out())
                .doesNotContain("Not proven: the settings");
    }

    @Test
    void mistakesAreNamedAndCostNoFile() throws IOException {
        Path file = temp.resolve("monday.backup");
        String name = file.toString();
        ends(0, "backup", dir, name);
        byte[] whole = Files.readAllBytes(file);

        assertThat(ends(2, "backup", dir, name).err()).contains("already exists");
        assertThat(ends(2, "backup", dir, name + "/x/y").err()).contains("no such directory");
        assertThat(ends(1, "backup", dir, name + "2", "--client", "1").err()).contains("clients backup");
        assertThat(written()).containsExactly(file);
        assertThat(file).hasBinaryContent(whole);

        assertThat(ends(2, "verify-backup", name).err()).contains("--cluster");
        assertThat(ends(2, "verify-backup", dir, "--cluster", name).err()).contains("is a directory");
        assertThat(ends(2, "verify-backup", name, "--fingerprint", "0".repeat(40))
                        .err())
                .contains("a different fingerprint");
        Files.write(file, Arrays.copyOf(whole, whole.length - 1));
        assertThat(ends(2, "verify-backup", name, "--cluster", dir).err()).contains("is truncated");
    }

    @Test
    void aChangeGrantsTheRightAndOtherEpochsProveWhatTheyCan() throws IOException {
        String earlier = Files.copy(folder.files().configFile(), temp.resolve("earlier.yaml"))
                .toString();
        String before = temp.resolve("before.backup").toString();
        String after = temp.resolve("after.backup").toString();
        ends(0, "put", dir, "key-9", "a write, so that replicas sign a checkpoint of this epoch");
        ends(0, "backup", dir, before);

        ends(0, "clients", "backup", dir, "2");
        ends(0, "backup", dir, after, "--client", "2");

        ends(0, "verify-backup", after, "--cluster", earlier);
        ends(0, "verify-backup", before, "--cluster", dir);
        assertThat(ends(
                                4,
                                "verify-backup",
                                before,
                                "--cluster",
                                folder.files().configFile().toString())
                        .out())
                .contains("Not proven: the configuration.");

        Path empty = temp.resolve("empty.backup");
        try (OutputStream out = Files.newOutputStream(empty)) {
            new BackupWriter(
                            out, new BackupHead(folder.config(), List.of(), StableCertificate.INITIAL, new TreeMap<>()))
                    .finish(SequenceNumber.ZERO);
        }
        assertThat(ends(4, "verify-backup", empty.toString(), "--cluster", dir).out())
                .contains("It has no state");
    }

    @Test
    @Tag("long")
    void aScanListsAllThatWasAskedForOrFails() {
        assertThat(ends(0, "scan", dir).out().lines()).hasSize(10);
        assertThat(ends(0, "scan", dir, "--limit", "10000").out().lines()).hasSize(10);
        Cli.Ended some = ends(0, "scan", dir, "--limit", "5");
        assertThat(some.out().lines()).hasSize(5);
        assertThat(some.err()).contains("there is more after these 5");
        assertThat(ends(1, "scan", dir, "--proof", temp.resolve("a.proof").toString())
                        .err())
                .contains("the list is incomplete");
    }

    @Test
    void aCommandFailsIfItsOutputCannotBeWritten() throws IOException {
        Writer closed = Writer.nullWriter();
        closed.close();
        StringWriter err = new StringWriter();

        int exitCode = Main.run(new PrintWriter(closed), new PrintWriter(err), "scan", dir, "--timeout", "120");

        assertThat(exitCode).isEqualTo(1);
        assertThat(err.toString()).contains("the output is incomplete");
    }
}

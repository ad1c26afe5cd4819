package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Fingerprint;
import dev.quorate.core.KeyRange;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.Versions;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.TestClusterBuilder;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restores from damaged stores, through pipes, onto prepared disks, and after the old cluster has moved on. Position 1 is the client's
 * request for the time.
 */
@Tag("long")
class RestoreBordersTest {
    private static final Limits LIMITS =
            Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 16);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void storesWhoseReplicasHaveStartedOverStillYieldEverything(Protocol protocol) throws Exception {
        try (TestCluster old = found(protocol)) {
            fill(old, 0, 6);
            old.killAll();
            for (int number = 0; number < old.config().n(); number++) {
                Files.delete(old.folder().storeDirectory(number).resolve("mark"));
            }
            old.start(0);
            old.start(1);
            old.killAll();
        }
        assertThat(run(0, "backup", at("old"), at("file"), "--stores", "--replicas", "0,1"))
                .contains("has lost records");
        run(0, "restore", at("new"), at("file"), "--from", at("old"));
        requireKeys(6);

        Files.delete(directory.resolve("old/store-0/lost-log"));
        assertThat(run(2, "backup", at("old"), at("empty"), "--stores", "--replicas", "0"))
                .contains("has a state at position 4, but no signatures");
        assertThat(directory.resolve("empty")).doesNotExist();
    }

    @Test
    void aStoreWithABadNodeYieldsItsLogAndTakesTheNodeFromAnotherFile() throws Exception {
        try (TestCluster old = found(Protocol.PBFT)) {
            fill(old, 0, 3);
            old.upgrade(RestoreBordersTest::store); // RocksDB writes a table.
            old.isolate(1);
            fill(old, 3, 1);
            old.killAll();
        }
        flipBit("old/store-0/map-rocksdb/current", ".sst", "value-0");

        run(0, "backup", at("old"), at("sound"), "--stores", "--replicas", "1");
        assertThat(run(1, "backup", at("old"), at("log"), "--stores", "--replicas", "0"))
                .contains("1 of its map's nodes is damaged or missing");
        run(0, "backup", at("old"), at("mended"), "--stores", "--replicas", "0", "--with", at("sound"));
        assertThat(run(0, "restore", at("other"), at("mended"), "--from", at("old")))
                .contains("up to position 5");
        run(0, "restore", at("new"), at("sound"), at("log"), "--from", at("old"));
        requireKeys(4);
    }

    @Test
    void aMapWithoutItsManifestIsReadBeforeAndAfterAStartHasSetItAside() throws Exception {
        try (TestCluster old = found(Protocol.MINBFT)) {
            fill(old, 0, 3);
            old.upgrade(RestoreBordersTest::store);
            old.killAll();
            flipBit("old/store-0/map-rocksdb/current", "MANIFEST", "BytewiseComparator");
            run(0, "backup", at("old"), at("before"), "--stores", "--replicas", "0");
            assertThat(directory.resolve("old/store-0/map-rocksdb/current/replay"))
                    .doesNotExist();
            old.start(0);
            old.kill(0);
        }
        assertThat(directory.resolve("old/store-0/map-rocksdb/old")).exists();
        run(0, "backup", at("old"), at("file"), "--stores", "--replicas", "0");
        run(0, "restore", at("new"), at("file"), "--from", at("old"));
        requireKeys(3);

        run(0, "verify", at("old"), "1");
        LocalCluster.delete(directory.resolve("old/store-1/map-rocksdb/current"));
        assertThat(run(1, "verify", at("old"), "1")).contains("the map's files are missing");
    }

    @ParameterizedTest
    @EnumSource
    void aMistakeIsUndoneAfterAnOrderlyStopUntilTheReplicasStartAgain(Protocol protocol) throws Exception {
        try (TestCluster old = found(protocol)) {
            fill(old, 0, 4);
            new KvClient(old.client(0)).delete(text("key-0")).get();
            old.awaitCaughtUp();
            old.stop(1);
            old.stopAll();
            assertThat(run(0, "backup", at("old"), at("file"), "--stores")).contains("position:    8");
            Files.createDirectory(directory.resolve("public"));
            for (String name : List.of("cluster.yaml", KvFolder.STORE_FILE)) {
                Files.copy(
                        directory.resolve("old").resolve(name),
                        directory.resolve("public").resolve(name));
            }
            assertThat(run(2, "restore", at("none"), at("file"), "--from", at("public"), "--up-to", "5"))
                    .contains("backup --stores --up-to 5");
            assertThat(run(0, "backup", at("old"), at("early"), "--stores", "--replicas", "1", "--up-to", "5"))
                    .contains("the checkpoint at 4");
            assertThat(run(2, "backup", at("old"), at("gone"), "--stores", "--up-to", "3"))
                    .contains("cannot go back to position 3");
            run(0, "restore", at("new"), at("file"), "--from", at("old"), "--up-to", "5");

            old.startAll();
            old.await(
                    "the discard",
                    () -> Files.notExists(directory.resolve("old/store-1/snapshot-0000000000000000004")));
        }
        requireKeys(4);
    }

    @ParameterizedTest
    @EnumSource
    void aWatchFromTheOldClusterOrFromAnotherRestoreHasAGap(Protocol protocol) throws Exception {
        try (TestCluster old = found(protocol)) {
            fill(old, 0, 1);
            old.killAll();
        }
        run(0, "backup", at("old"), at("file"), "--stores");
        run(0, "restore", at("new"), at("file"), "--from", at("old"));
        run(0, "restore", at("other"), at("file"), "--from", at("old"));
        SequenceNumber ofOther = folder("other").config().epoch().begin();

        try (TestCluster restored = cluster("new").open()) {
            for (SequenceNumber after :
                    List.of(new SequenceNumber(100), ofOther.plus(5), new SequenceNumber(1L << 50))) {
                assertThat(restored.client(0)
                                .watch(KeyRange.withPrefix(Bytes.EMPTY), after, Patience.LIMIT)
                                .get()
                                .hasGap())
                        .as("%s", after)
                        .isTrue();
            }
        }
    }

    @Test
    void theClientsAreTheNewestAndWhatIsMissingIsNamed() throws Exception {
        try (TestCluster old = cluster("old")
                .limits(LIMITS)
                .versions(Versions.newest(store()))
                .clients(3)
                .administrators(2)
                .open()) {
            new KvFolder(old.folder().path()).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
            Files.writeString(directory.resolve("old/second.properties"), "a=1");
            Files.writeString(directory.resolve("old/settings.list"), "second.properties\nstore.properties\n");
            old.change(change -> change.mayBackUp(new ClientId(0), true));
            fill(old, 0, 1);
            run(0, "backup", at("old"), at("file"));
            Fingerprint recorded = Fingerprint.of(old.config(), old.folder().path());
            Files.delete(directory.resolve("old/second.properties"));
            assertThat(run(2, "restore", at("new"), at("file"), "--from", at("old")))
                    .contains("[second.properties]");
            run(0, "keys", "rotate", at("old"), "client-1");
            old.change(change -> change.removeClient(new ClientId(2)));
            old.killAll();

            run(0, "card", at("ann"), "ann", "127.0.0.1:5");
            assertThat(run(
                            0,
                            "restore",
                            at("ann"),
                            at("file"),
                            "--from",
                            at("old"),
                            "--backup-fingerprint",
                            recorded.toString(),
                            "--force",
                            "--cards",
                            at("ann/ann.card")))
                    .contains(
                            "client 1 is admitted with another key",
                            "client 2 is revoked",
                            "ann is client 3",
                            "they are lost")
                    .doesNotContain("ruled out", "intact stores");
            assertThat(folder("ann").config().clientNumbered(1))
                    .isEqualTo(folder("old").config().clientNumbered(1));
            assertThat(folder("ann").config().revokedClients()).hasToString("2");
            assertThat(directory.resolve("ann/second.properties")).exists();

            Files.delete(folder("old").clientKey(1));
            Files.delete(folder("old").administratorKey(1));
            assertThat(run(
                            0,
                            "restore",
                            at("new"),
                            at("file"),
                            "--from",
                            at("old"),
                            "--backup-fingerprint",
                            recorded.toString()))
                    .contains("stay with their owners: 1.", "administrators were not found: 1.", "has 1 of the 2");
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void allPartiesBackUpAtOnceAndAPipeCarriesNothingButTheBackup() throws Exception {
        byte[] piped;
        try (TestCluster old = cluster("old")
                .limits(LIMITS.with(Limit.CLIENT_TIMEOUT, 6000))
                .versions(Versions.newest(store()))
                .open()) {
            old.change(change -> change.mayBackUp(new ClientId(0), true));
            fill(old, 0, 2);
            new KvClient(old.client(0))
                    .put(text("large"), Bytes.wrap(new byte[200_000]))
                    .get();
            assertThat(run(0, "backup", at("old"), at("bare"))).contains("has no store.properties");
            new KvFolder(old.folder().path()).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
            List<CompletableFuture<String>> parties = IntStream.range(0, 7)
                    .mapToObj(party -> inBackground(
                            () -> run(0, "backup", at("old"), at("party-" + party), "--summary", at("record"))))
                    .toList();
            assertThat(parties).allSatisfy(party -> assertThat(party.get()).isEmpty());
            assertThat(Files.readAllLines(directory.resolve("record")))
                    .filteredOn(line -> line.startsWith("SHA-256"))
                    .hasSize(7);

            // A new process may take longer to start than the timeout above.
            old.change(change -> change.limit(Limit.CLIENT_TIMEOUT, (int) Patience.LIMIT.toMillis()));
            Process backup = Cli.start("backup", at("old"), "-");
            piped = backup.getInputStream().readAllBytes();
            assertThat(backup.waitFor()).isZero();
            old.killAll();
        }
        Process restore = Cli.start("restore", at("other"), "-", "--from", at("old"));
        try (OutputStream in = restore.getOutputStream()) {
            in.write(piped);
        }
        assertThat(new String(restore.getInputStream().readAllBytes(), UTF_8)).contains("Restored the data");

        assertThat(new ProcessBuilder("mkfifo", at("pipe")).start().waitFor()).isZero();
        CompletableFuture<String> written = inBackground(() -> run(0, "backup", at("old"), at("pipe"), "--stores"));
        run(0, "restore", at("new"), at("pipe"), "--from", at("old"));
        assertThat(written.get()).contains("SHA-256");
        assertThat(directory.resolve("new")).isDirectoryNotContaining("glob:**.partial");
        requireKeys(2);
    }

    /** A mount point can be neither removed nor replaced, so the directory has to stay the same one. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aPreparedDiskIsFilledInPlaceAndRootLeavesAllToTheServiceUser() throws Exception {
        try (TestCluster old = found(Protocol.MINBFT)) {
            fill(old, 0, 5);
            old.killAll();
        }
        run(0, "backup", at("old"), at("file"), "--stores");
        Path disk = Files.createDirectories(directory.resolve("old/store-7/lost+found"))
                .getParent();
        Object inode = Files.getAttribute(disk, "unix:ino");
        boolean isRoot = Files.getAttribute(disk, "unix:uid").equals(0);
        Object user = isRoot ? 4242 : Files.getAttribute(disk, "unix:uid");
        Files.setAttribute(directory.resolve("old"), "unix:uid", user);

        run(0, "seed", at("old"), "7", at("file"));
        run(0, "restore", at("new"), at("file"), "--from", at("old"));

        assertThat(Files.getAttribute(disk, "unix:ino")).isEqualTo(inode);
        try (Stream<Path> seeded = Files.walk(disk);
                Stream<Path> restored = Files.walk(directory.resolve("new"))) {
            for (Path file : Stream.concat(seeded, restored)
                    .filter(file -> !file.endsWith("lost+found"))
                    .toList()) {
                assertThat(Files.getAttribute(file, "unix:uid")).as("%s", file).isEqualTo(user);
            }
        }
        requireKeys(5);
    }

    private static CompletableFuture<String> inBackground(Supplier<String> command) {
        return CompletableFuture.supplyAsync(command, task -> new Thread(task).start());
    }

    private TestClusterBuilder cluster(String name) {
        return TestCluster.of(RestoreBordersTest::store).folder(directory.resolve(name));
    }

    private TestCluster found(Protocol protocol) throws IOException {
        TestCluster cluster = cluster("old").protocol(protocol).limits(LIMITS).open();
        new KvFolder(cluster.folder().path()).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
        return cluster;
    }

    private static KeyValueStore store() {
        return KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
    }

    /** Returns when the replicas that are connected have executed the writes, and have stored the checkpoint among them. */
    private static void fill(TestCluster cluster, int first, int count) throws Exception {
        for (int i = first; i < first + count; i++) {
            new KvClient(cluster.client(0))
                    .put(text("key-" + i), text("value-" + i))
                    .get();
        }
        cluster.awaitCaughtUp();
        if (count >= 4) {
            cluster.await(
                    "a checkpoint",
                    () -> cluster.replicas().stream()
                            .allMatch(replica -> replica.status().stable().value() >= 4));
        }
    }

    private void requireKeys(int count) throws Exception {
        try (TestCluster restored = cluster("new").open()) {
            for (int i = 0; i < count; i++) {
                assertThat(new KvClient(restored.client(0))
                                .get(text("key-" + i))
                                .get())
                        .contains(text("value-" + i));
            }
            restored.killAll();
        }
    }

    private void flipBit(String folder, String inName, String inContent) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve(folder))) {
            for (Path file : files.filter(file -> file.getFileName().toString().contains(inName))
                    .toList()) {
                byte[] content = Files.readAllBytes(file);
                int at = new String(content, StandardCharsets.ISO_8859_1).indexOf(inContent);
                if (at >= 0) {
                    content[at] ^= 1;
                    Files.write(file, content);
                    return;
                }
            }
        }
        throw new AssertionError("found nothing to damage");
    }

    private static Bytes text(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    private ClusterFolder folder(String name) {
        return new ClusterFolder(directory.resolve(name));
    }

    private String at(String name) {
        return directory.resolve(name).toString();
    }

    private static String run(int exitCode, String... args) {
        Cli.Ended ended = Cli.run(args);
        assertThat(ended.exitCode()).as("%s: %s", List.of(args), ended).isEqualTo(exitCode);
        return ended.out() + ended.err();
    }
}

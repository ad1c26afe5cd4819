package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ClusterFolder.Choices;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.backup.BackupHead;
import dev.quorate.core.backup.BackupWriter;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import dev.quorate.junit.TestCluster;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvLimits;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code kv backup --stores}, {@code kv restore} and {@code kv seed}, with replicas in this process. */
class RestoreCommandTest {
    private static final Limits LIMITS =
            Patience.limits().with(Limit.CHECKPOINT_INTERVAL, 8).with(Limit.WINDOW, 32);

    /** More than one checkpoint's worth, and not a multiple. */
    private static final int KEYS = 11;

    @TempDir
    private Path directory;

    private final Map<Path, Replica> running = new LinkedHashMap<>();

    @AfterEach
    void stopAll() {
        running.values().forEach(Replica::close);
        running.clear();
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @FirstCasesInGate
    void theSurvivorsBringEveryWriteBack(Protocol protocol) throws Exception {
        try (TestCluster old = cluster(protocol)) {
            fill(old, 0, KEYS, 10);
            assertThat(run(2, "backup", at("old"), at("early"), "--stores")).contains("stop it first");
            old.killAll();
            for (int lost = 2; lost < old.config().n(); lost++) {
                LocalCluster.delete(old.folder().storeDirectory(lost));
            }
        }
        Map<Path, Digest> before = contents(directory.resolve("old"));

        run(0, "backup", at("old"), at("0.backup"), "--stores", "--replicas", "0");
        run(0, "backup", at("old"), at("1.backup"), "--stores", "--replicas", "1");
        assertThat(run(0, "verify-backup", at("1.backup"), "--cluster", at("old")))
                .contains("Not proven: that the cluster executed the later batches");
        String said = run(0, "restore", at("new"), at("0.backup"), at("1.backup"), "--from", at("old"));

        assertThat(contents(directory.resolve("old"))).isEqualTo(before);
        assertThat(said).contains("up to position " + (KEYS + 1));
        ClusterConfig config = folder("new").config();
        assertThat(config.clusterId()).isNotEqualTo(folder("old").config().clusterId());
        assertThat(config.limits()).isEqualTo(folder("old").config().limits());
        LocalCluster.delete(folder("new").storeDirectory(1)); // It fetches the state instead.
        for (int number = 0; number < config.n(); number++) {
            start("new", number);
        }
        requireKeysAndProgress("new", 0);
        assertThat(run(2, "restore", at("new"), at("0.backup"), "--from", at("old")))
                .contains("already holds a cluster");
    }

    @Test
    @Tag("long")
    void aCutOrDamagedFileLeavesNoCluster() throws Exception {
        try (TestCluster old = cluster(Protocol.PBFT)) {
            fill(old, 0, KEYS, 10);
            old.killAll();
        }
        run(0, "backup", at("old"), at("whole"), "--stores");
        byte[] bytes = Files.readAllBytes(directory.resolve("whole"));
        Files.write(directory.resolve("cut"), Arrays.copyOf(bytes, bytes.length - 100));
        bytes[bytes.length - 100] ^= 1;
        Files.write(directory.resolve("flipped"), bytes);

        for (String bad : List.of("cut", "flipped")) {
            assertThat(run(2, "restore", at("new"), at("whole"), at(bad), "--from", at("old")))
                    .contains(at(bad));
            run(2, "seed", at("old"), "7", at(bad));
        }
        assertThat(run(2, "restore", at("new"), at("whole"), "--from", at("old"), "--up-to", "99"))
                .contains("to " + (KEYS + 1) + ", not 99");
        assertThat(run(2, "seed", at("old"), "0", at("whole"))).contains("never overwritten");
        assertThat(folder("old").storeDirectory(7)).doesNotExist();

        // What a crash leaves: half a store under its temporary name, and a whole one without cluster.yaml.
        Files.writeString(
                Files.createDirectories(directory.resolve("new/store-0/store.partial"))
                        .resolve("spare"),
                "x");
        Files.writeString(
                Files.createDirectories(folder("new").storeDirectory(3)).resolve("identity"), "x");
        assertThat(run(2, "restore", at("new"), at("whole"), "--from", at("old")))
                .contains("never overwritten");
        assertThat(directory.resolve("new").toFile().list())
                .containsExactlyInAnyOrder("store-0", "store-3", KvFolder.STORE_FILE);
        assertThat(folder("new").storeDirectory(0)).isEmptyDirectory();
        LocalCluster.delete(folder("new").storeDirectory(3));
        assertThat(run(0, "restore", at("new"), at("whole"), "--from", at("old"), "--up-to", "9"))
                .contains("up to position 9");
    }

    /** The commands of docs/operate/restoring.md. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void eachPartyRestoresAtHome(Protocol protocol) throws Exception {
        try (TestCluster old = cluster(protocol)) {
            fill(old, 0, KEYS, 10);
            old.killAll();
        }
        run(0, "backup", at("old"), at("0.backup"), "--stores", "--replicas", "0");
        run(0, "backup", at("old"), at("1.backup"), "--stores", "--replicas", "1");
        List<String> parties = List.of("ann", "bob", "cy", "di")
                .subList(0, folder("old").config().n());
        List<String> options = new ArrayList<>(List.of("--from", at("public"), "--replace-client", "1=bob", "--cards"));
        for (String party : parties) {
            String card = protocol == Protocol.PBFT ? "--protocol pbft" : "--protocol minbft --usig ed25519";
            run(
                    0,
                    Stream.concat(Stream.of("card", at(party), party, Ports.address()), Stream.of(card.split(" ")))
                            .toArray(String[]::new));
            options.add(at(party + "/" + party + ".card"));
        }
        Files.createDirectory(directory.resolve("public"));
        for (String name : List.of("cluster.yaml", KvFolder.STORE_FILE, "client-0.key")) {
            Files.copy(
                    directory.resolve("old").resolve(name),
                    directory.resolve("public").resolve(name));
        }

        Set<String> fingerprints = new HashSet<>();
        List<String> files = new ArrayList<>(List.of(at("0.backup"), at("1.backup")));
        for (String party : parties) {
            Collections.reverse(files);
            String[] args = Stream.of(List.of("restore", at(party)), files, options)
                    .flatMap(List::stream)
                    .toArray(String[]::new);
            fingerprints.add(run(0, args).replaceAll("(?s).*Fingerprint: (\\S+).*", "$1"));
        }

        assertThat(fingerprints).hasSize(1);
        for (String party : parties) {
            run(0, "join", at(party), "--fingerprint", fingerprints.iterator().next());
            start(party, parties.indexOf(party));
        }
        assertThat(folder("ann").clientKey(4)).exists(); // The old cluster had the clients 0 to 3.
        assertThat(folder("ann").config().clientNumbered(0))
                .isEqualTo(folder("old").config().clientNumbered(0));
        assertThat(folder("ann").clientKey(0))
                .hasSameBinaryContentAs(folder("old").clientKey(0));
        requireKeysAndProgress("bob", 1);
        assertThat(running.values())
                .allMatch(replica -> replica.cluster().epoch().renewals() == 0);
        requireNoSecondFirstStart(files, options);
    }

    /** The same files and cards give the same cluster, in which Bob's replica would contradict its votes. */
    private void requireNoSecondFirstStart(List<String> files, List<String> options) throws IOException {
        stopAll();
        run(0, "backup", at("bob"), at("bob.backup"), "--stores");
        List<String> again = new ArrayList<>(List.of("restore", at("again"), at("bob.backup"), "--from", at("bob")));
        again.addAll(options.subList(options.indexOf("--cards"), options.size()));
        assertThat(run(2, again.toArray(String[]::new))).contains("keys that were never used");

        LocalCluster.delete(folder("bob").storeDirectory(1));
        Files.delete(folder("bob").configFile());
        String[] repeated = Stream.of(List.of("restore", at("bob")), files, options)
                .flatMap(List::stream)
                .toArray(String[]::new);
        assertThat(run(2, repeated)).contains("has no new card");
        assertThat(folder("bob").firstStart(1)).doesNotExist();
    }

    @Test
    void mistakesAreNamed() throws IOException {
        KvFolder.create(directory.resolve("old"), Protocol.PBFT, List.of(1, 2, 3, 4), 1);
        try (OutputStream out = Files.newOutputStream(directory.resolve("file"))) {
            BackupHead head =
                    new BackupHead(folder("old").config(), List.of(), StableCertificate.INITIAL, new TreeMap<>());
            new BackupWriter(out, head).finish(SequenceNumber.ZERO);
        }
        run(0, "card", at("ann"), "ann", "127.0.0.1:5");
        run(0, "card", at("bob"), "bob", "127.0.0.1:6");
        String card = at("ann/ann.card");

        assertThat(run(2, "restore", at("file"), at("ann"), "--from", at("old")))
                .contains("name the new directory first");
        assertThat(run(2, "restore", at("ann"), at("file"), "--from", at("old/cluster.yaml")))
                .contains("needs the directory");
        assertThat(run(2, "restore", at("bob"), at("file"), "--from", at("old"), "--force", "--cards", card))
                .contains("name all cards");
        // An earlier attempt has left its settings, and the user has corrected them in the old folder since.
        new KvFolder(directory.resolve("old")).describeNewStore(7);
        assertThat(run(2, "restore", at("bob"), at("file"), "--from", at("old"), "--cards", at("bob/bob.card")))
                .contains(KvFolder.STORE_FILE + " differs");
        assertThat(run(2, "restore", at("ann"), at("file"), "--from", at("old"), "--cards", card))
                .contains("to tolerate a fault", "--force");
        assertThat(run(
                        0,
                        "restore",
                        at("ann"),
                        at("file"),
                        "--from",
                        at("old"),
                        "--force",
                        "--up-to",
                        "0",
                        "--cards",
                        card))
                .contains("Later writes were discarded")
                .doesNotContain("ruled out", "every acknowledged write");
    }

    @Tag("long")
    @Test
    void aTailOfHmacIsVerifiedWithTheOldSecret() throws Exception {
        try (TestCluster old = TestCluster.of(RestoreCommandTest::store)
                .protocol(Protocol.MINBFT)
                .choices(usual -> new Choices(Protocol.MINBFT, LIMITS, false, "hmac", Map.of("counter", "log")))
                .folder(directory.resolve("old"))
                .open()) {
            new KvFolder(old.folder().path()).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
            fill(old, 0, KEYS, 10);
            old.killAll();
        }
        run(0, "backup", at("old"), at("backup"), "--stores");
        assertThat(run(2, "verify-backup", at("backup"), "--cluster", at("old/cluster.yaml")))
                .contains("usig.secret");

        run(0, "restore", at("new"), at("backup"), "--from", at("old"));

        for (int number = 0; number < 3; number++) {
            start("new", number);
        }
        requireKeysAndProgress("new", 0);
    }

    @ParameterizedTest
    @EnumSource(Protocol.class)
    @Tag("long")
    void aSeededReplicaFetchesLessAndStillRejoins(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol)) {
            fill(cluster, 0, 24, 20_000);
            cluster.awaitCaughtUp();
            cluster.stop(1);
            run(0, "backup", at("old"), at("backup"), "--stores", "--replicas", "1");
            LocalCluster.delete(cluster.folder().storeDirectory(1));
            fill(cluster, 24, 16, 10);

            run(0, "seed", at("old"), "1", at("backup"));
            assertThat(run(0, "verify", at("old"), "1")).contains("was seeded");
            KeyValueStore service = store();
            Replica replica = cluster.start(1, service);

            cluster.await("the rejoin", () -> replica.cluster().epoch().renewals() == 1);
            requireSmallTransfer(cluster, service);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aSeededReplicaThatIsAddedFetchesLess(Protocol protocol) throws Exception {
        try (TestCluster cluster = cluster(protocol)) {
            cluster.change(change -> change.mayBackUp(new ClientId(0), true));
            fill(cluster, 0, 50, 80_000);
            run(0, "backup", at("old"), at("backup"));
            fill(cluster, 50, 16, 10);
            int number = cluster.config().n();

            run(0, "seed", at("old"), String.valueOf(number), at("backup"));
            CompletableFuture<String> added =
                    CompletableFuture.supplyAsync(() -> run(0, "members", "add", at("old"), Ports.address()));
            cluster.await("the change", () -> cluster.config().n() > number);
            KeyValueStore service = store();
            running.put(directory, cluster.folder().start(number, service));
            added.get();

            requireSmallTransfer(cluster, service);
            assertThat(running.get(directory).status().rejoining()).isEmpty();
            assertThat(cluster.config().epoch().renewals()).isZero();
        }
    }

    private static void requireSmallTransfer(TestCluster cluster, KeyValueStore service) {
        cluster.awaitCaughtUp();
        long entries = ((KeyValueStore) cluster.service(0))
                .serviceMap()
                .store()
                .statistics()
                .entries();
        cluster.await(
                "the state", () -> service.serviceMap().store().statistics().entries() == entries);
        MapStatistics map = service.serviceMap().store().statistics();
        System.out.println("A seeded replica fetched " + map.fetchedBytes() + " bytes of a map of " + map.bytes());
        assertThat(map.fetchedBytes()).isLessThan(map.bytes() / 10);
        assertThat(map.damages()).isZero();
    }

    /** Replica 0 keeps its map in a journal, and the others in RocksDB. */
    private TestCluster cluster(Protocol protocol) throws IOException {
        Path path = directory.resolve("old");
        TestCluster cluster = TestCluster.of(RestoreCommandTest::store)
                .protocol(protocol)
                .limits(LIMITS)
                .folder(path)
                .eachReplica((builder, number) -> {
                    if (number == 0) {
                        builder.storage(FileStore.withHeapEngine(path.resolve("store-0"), Durability.SYNC));
                    }
                })
                .open();
        new KvFolder(path).describeNewStore(KvFolder.DEFAULT_STORE_MIB);
        return cluster;
    }

    private static KeyValueStore store() {
        return KeyValueStore.onMap(KvLimits.DEFAULT_STORE_BYTES);
    }

    private static void fill(TestCluster cluster, int first, int count, int valueBytes) throws Exception {
        KvClient kv = new KvClient(cluster.client(0));
        for (int i = first; i < first + count; i++) {
            kv.put(key(i), Bytes.wrap(new byte[valueBytes])).get();
        }
    }

    private void requireKeysAndProgress(String name, int client) throws Exception {
        try (KvClient kv = new KvClient(folder(name).connect(client))) {
            for (int i = 0; i < KEYS; i++) {
                assertThat(kv.get(key(i)).get()).as("key %d", i).isPresent();
                kv.size().get(); // Unlike a get, it takes a position.
            }
            kv.put(key(KEYS), Bytes.EMPTY).get();
            assertThat(kv.size().get()).isEqualTo(KEYS + 1);
        }
        long begin = folder(name).config().epoch().begin().value();
        Patience.eventually()
                .until(() -> running.values().stream()
                        .allMatch(replica -> replica.status().executed().value() > begin + KEYS));
    }

    private void start(String name, int number) throws IOException {
        ClusterFolder folder = folder(name);
        running.put(folder.storeDirectory(number), folder.start(number, new KvFolder(folder.path()).store()));
    }

    private static Map<Path, Digest> contents(Path folder) throws IOException {
        Map<Path, Digest> contents = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                contents.put(file, Digest.sha256(Files.readAllBytes(file)));
            }
        }
        return contents;
    }

    private static Bytes key(int number) {
        return Bytes.wrap(("key-" + number).getBytes(UTF_8));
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

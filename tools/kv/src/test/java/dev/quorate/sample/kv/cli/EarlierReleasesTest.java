package dev.quorate.sample.kv.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.CallKey;
import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.Versions;
import dev.quorate.core.runtime.ControlledReplica;
import dev.quorate.core.storage.FileStore;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.KeyValueStore;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.shared.Connections;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import dev.quorate.sample.kv.format.KvOperation;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.Patience;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clusters of earlier releases open whole. A change of what is stored is allowed if these tests pass; with a new version of a
 * format, a folder that the release before it wrote belongs here, too. {@code docs/internals/storage-format.md} lists the versions.
 *
 * <p>Each folder is that of a cluster with a checkpoint after every 8 batches. It was given key-0 to key-9 and a large value,
 * which was read; was stopped and started; was given key-10 to key-19; and lost key-3. In {@code long} a primary was replaced, and
 * in {@code rejoined} and {@code 5c8be03} a replica had lost its store, too.
 *
 * <p>The clusters of {@code 58424897} were not restarted. Instead, an administrator changed a limit, and replica 1 lost its store
 * and rejoined. All replicas were killed in epoch 1.1, with the last four writes in the log only. In {@code synced} the trusted
 * counters have files of their own. The clusters of {@code f9dd009b} were killed in the first epoch, with the last six writes and
 * their RESULTS in the log only. The cluster of {@code c7b98b14} was restarted, and killed at the end. Its entries are in the map:
 * in RocksDB at replicas 0 and 1, and in journals at the others. The cluster of {@code 8af98cb2} was founded from cards at level 2,
 * had a limit changed instead of a restart, and was killed. The clusters of {@code 3ca4e206} are at level 2, with their entries in the
 * map. They were killed in the first epoch, with the last five to seven writes in the log only.
 *
 * <p>The clusters of {@code 4b9e4098} and {@code dcca7163} are at level 3, with a budget for calls, a quota and a revoked client.
 * Their first and last writes had a key. They were killed five writes after {@code sample.backup} was taken. The clusters of
 * {@code 84570080} are at level 4, in RocksDB. They were killed in the first epoch, with the last six writes in the log only. Those of
 * {@code 52317ae7} are at level 5, and those of {@code 406e7bef} at level 6. They rotated the key of replica 1 instead of restarting, and
 * were killed four batches after a checkpoint.
 *
 * <p>The clusters of {@code level-7} were not restarted. They were idle before each of their last two writes, and then killed. So
 * their logs hold TIME requests, and in MinBFT the newest state keeps the result EXPIRED.
 *
 * <p>The clusters of {@code 0aec9265} are at level 7, in RocksDB, and were not restarted. They proved key-1 and read it from replica 1
 * alone, were backed up after key-15, and wrote key-19 last, with a receipt. They were killed two or three batches after a checkpoint.
 *
 * <p>Those of {@code 2cb2aa59} are like them, but at level 8, and without the local read. {@code 2cb2aa59-pbft-level-7} is
 * {@code 406e7bef-pbft} after that release had raised it to level 7.
 */
class EarlierReleasesTest {
    /** Entries that take two steps of a migration. */
    private static final int FILLED = 6;

    private static final int FILLED_BYTES = 150_000;

    @TempDir
    private Path directory;

    private final List<Replica> running = new ArrayList<>();
    private final List<KeyValueStore> stores = new ArrayList<>();

    @AfterEach
    void stop() {
        running.forEach(Replica::close);
        running.clear();
        stores.clear();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "4e7a5d6-pbft",
                "58424897-minbft",
                "3ca4e206-pbft",
                "4e7a5d6-minbft",
                "58424897-pbft",
                "3ca4e206-minbft",
                "4e7a5d6-minbft-long",
                "4e7a5d6-minbft-rejoined",
                "5c8be03-pbft",
                "5c8be03-minbft",
                "58424897-minbft-synced",
                "f9dd009b-pbft",
                "f9dd009b-minbft-synced",
                "c7b98b14-pbft-map",
                "4b9e4098-pbft",
                "4b9e4098-minbft",
                "dcca7163-pbft",
                "dcca7163-minbft",
                "84570080-pbft",
                "84570080-minbft",
                "52317ae7-pbft",
                "52317ae7-minbft",
                "406e7bef-pbft",
                "406e7bef-minbft",
                "level-7-pbft",
                "level-7-minbft",
                "0aec9265-pbft",
                "0aec9265-minbft",
                "2cb2aa59-pbft",
                "2cb2aa59-minbft",
                "2cb2aa59-pbft-level-7"
            })
    @FirstCasesInGate(3)
    void allIsThereAtTheNewestLevelAndAfterAKill(String release) throws Exception {
        KvFolder folder = unpack(release);
        Epoch stored = folder.config().epoch();
        start(folder);
        if (!release.startsWith("5c8be03")) {
            // A replica that had not understood its store would rejoin, and so end the epoch.
            Patience.eventually()
                    .until(() -> running.stream()
                            .allMatch(replica -> replica.status().health().isReady()));
            assertThat(running).map(replica -> replica.cluster().epoch()).containsOnly(stored);
        }
        raiseIfAwaited(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            output("upgrade", "level", directory.toString(), "9");
            for (int i = 0; i < 20; i++) { // Beyond the next checkpoints.
                await(kv.put(bytes("new-" + i), bytes("new value " + i)));
            }
        }
        // A replica that had not understood its engine's files would repair itself from the others.
        assertThat(stores)
                .allMatch(store -> store.serviceMap().store().statistics().damages() == 0);
        killAll();

        restart(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            for (int i = 0; i < 20; i++) {
                assertThat(await(kv.get(bytes("new-" + i)))).contains(bytes("new value " + i));
            }
            assertThat(await(kv.size())).isEqualTo(40);
            assertThat(kv.bft().cluster().versions().level()).isEqualTo(Versions.newestLevel());
        }
        assertThat(running)
                .allSatisfy(replica -> assertThat(replica.cluster().epoch().renewals())
                        .as("rejoins")
                        .isZero());
    }

    /** The samples lack their administrators' keys. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"e8522c4-minbft", "8af98cb2-minbft-level-2"})
    void aClusterThatCannotBeRaisedIsRestored(String release) throws Exception {
        start(unpack(release));
        assertThat(Cli.run("upgrade", "level", directory.toString(), "8").err())
                .contains("restore the cluster from 'backup --stores'");
        stop();

        KvFolder restored = restoreFromStores(release);
        killAll();
        restart(restored);
        try (KvClient kv = connect(restored)) {
            requireAllThatWasWritten(kv);
        }
    }

    /** Its log has not ordered the starts of the streams, which the next epoch would need. */
    @Tag("long")
    @Test
    void aLongMinBftLogOfTheFirstReleaseIsNotRecovered() throws Exception {
        KvFolder folder = unpack("4e7a5d6-minbft-long");
        String backup = directory.resolve("stores.backup").toString();
        output("backup", directory.toString(), backup, "--stores");

        assertThat(Cli.run("recover", directory.toString(), backup).err())
                .contains("nothing has been changed", "Restore it from the same backups");

        startServing(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "4e7a5d6-pbft",
                "4e7a5d6-minbft",
                "5c8be03-minbft",
                "58424897-minbft",
                "3ca4e206-pbft",
                "dcca7163-minbft",
                "52317ae7-pbft",
                "406e7bef-minbft"
            })
    void aPendingDecisionTakesEffectBeforeTheRaise(String release) throws Exception {
        KvFolder folder = unpack(release);
        String backup = directory.resolve("stores.backup").toString();
        output("backup", directory.toString(), backup, "--stores");
        output("recover", directory.toString(), backup);

        startServing(folder);

        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
        }
    }

    @Tag("long")
    @Test
    void aCardIsAdmittedBeforeTheRaise() throws Exception {
        start(unpack("4e7a5d6-pbft"));
        String user = directory.resolve("user").toString();
        output("card", user, "user", "--roles", "client", "--signatures", "ed25519-bc");

        assertThat(output("clients", "add", directory.toString(), "--card", user + "/user.card"))
                .contains("in force");
    }

    /** Only the replicas know the USIG with which one of them rejoined before there were epochs. */
    @Tag("long")
    @Test
    void replicasCorrectTheFileThatTheRaiseHasWritten() throws Exception {
        KvFolder folder = unpack("4e7a5d6-minbft-rejoined");
        startServing(folder);
        Patience.eventually()
                .until(() -> running.stream()
                        .noneMatch(replica -> replica.cluster().epoch().isFirst()));
        stop();
        for (int id = 0; id < 3; id++) {
            running.add(folder.files().start(id, folder.store()));
        }
        Patience.eventually()
                .until(() -> folder.config().agreesWith(running.get(0).cluster()));

        output("clients", "backup", directory.toString(), "0");
        assertThat(output(
                        "backup",
                        directory.toString(),
                        directory.resolve("live.backup").toString()))
                .contains("fingerprint");
    }

    private void startServing(KvFolder folder) throws IOException {
        start(folder);
        raiseIfAwaited(folder);
    }

    private static void raiseIfAwaited(KvFolder folder) throws IOException {
        if (folder.config().versions().awaitsRaise()) {
            try (KvClient kv = connect(folder)) {
                assertThatThrownBy(() -> await(kv.size())).hasMessageContaining("run 'upgrade level DIR 8'");
            }
            output("upgrade", "level", folder.path().toString(), "8");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"dcca7163-minbft", "dcca7163-pbft", "4b9e4098-minbft", "4b9e4098-pbft"})
    @FirstCasesInGate
    void whatLevel3HasAddedIsThere(String release) throws Exception {
        KvFolder folder = unpack(release);
        Cli.Ended verified = Cli.run(
                "verify-backup", directory.resolve("sample.backup").toString(), "--cluster", directory.toString());
        assertThat(verified.exitCode()).as("%s", verified).isZero();
        assertThat(folder.config().limits().get(Limit.QUOTA_MIB)).isEqualTo(64);
        assertThat(folder.config().revokedClients()).hasToString("1");

        startServing(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            assertThat(await(new CallKey("first").outcome(kv.bft())))
                    .as("from the map")
                    .isPresent();
            KvClient repeating = new KvClient(new CallKey("last").on(kv.bft()));
            assertThat(await(repeating.delete(bytes("key-3"))))
                    .as("from the log")
                    .isTrue();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"0aec9265-pbft", "0aec9265-minbft", "2cb2aa59-pbft", "2cb2aa59-minbft"})
    void theEvidenceVerifiesAndTheBackupIsRestored(String release) throws Exception {
        String old = unpack(release).path().toString();
        assertThat(output("check-proof", old, old + "/sample.proof")).contains("key-1", "value 1");
        assertThat(output("check-receipt", old, old + "/sample.receipt")).contains("key-19", "value 19");

        KvFolder restored = new KvFolder(directory.resolve("restored"));
        output("restore", restored.path().toString(), old + "/sample.backup", "--from", old);
        start(restored);
        try (KvClient kv = connect(restored)) {
            assertThat(await(kv.get(bytes("key-15")))).contains(bytes("value 15"));
            assertThat(await(kv.get(bytes("key-16")))).isEmpty();
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"0aec9265-pbft", "0aec9265-minbft"})
    void aPinnedKeyAdmitsOnlyItsReplica(String release) throws Exception {
        KvFolder folder = unpack(release);
        Path pin = directory.resolve("trusted-replica-1.txt");
        Files.copy(pin, directory.resolve("trusted-replica-2.txt"));
        startServing(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
        }

        output("get", directory.toString(), "key-1", "--read-from=1"); // It fails if the key is absent.
        assertThat(Cli.run("get", directory.toString(), "key-1", "--read-from=2")
                        .toString())
                .contains("has another key");
    }

    private static String output(String... command) {
        Cli.Ended ended = Cli.run(command);
        assertThat(ended.exitCode()).as("%s", ended).isZero();
        return ended.out();
    }

    @ParameterizedTest
    @ValueSource(strings = "58424897-minbft")
    void theStoresAreRestoredWithoutAStart(String release) throws Exception {
        unpack(release);
        restoreFromStores(release);
    }

    /** Returns the restored cluster, which runs and has all entries. */
    private KvFolder restoreFromStores(String release) throws Exception {
        Path old = directory;
        String backup = old.resolve("backup").toString();
        KvFolder restored = new KvFolder(old.resolve("restored"));

        Cli.Ended backedUp = Cli.run("backup", old.toString(), backup, "--stores", "--replicas", "1,2");
        assertThat(backedUp.exitCode()).as("%s", backedUp).isZero();
        List<String> restore =
                new ArrayList<>(List.of("restore", restored.path().toString(), backup, "--from", old.toString()));
        if (release.endsWith(
                "rejoined")) { // Only the stores know the USIG of a replica that rejoined before there were epochs.
            restore.add("--backup-fingerprint=" + backedUp.out().replaceAll("(?s).*fingerprint: (\\S+).*", "$1"));
        }
        Cli.Ended ended = Cli.run(restore.toArray(String[]::new));
        assertThat(ended.exitCode()).as("%s", ended).isZero();

        assertThat(restored.config().versions()).isEqualTo(Versions.newest(0));
        start(restored);
        try (KvClient kv = connect(restored)) {
            requireAllThatWasWritten(kv);
        }
        return restored;
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "4e7a5d6-pbft",
                "4e7a5d6-minbft",
                "4e7a5d6-minbft-long",
                "4e7a5d6-minbft-rejoined",
                "5c8be03-pbft",
                "5c8be03-minbft",
                "e8522c4-minbft",
                "58424897-pbft",
                "58424897-minbft-synced",
                "f9dd009b-pbft",
                "f9dd009b-minbft-synced",
                "c7b98b14-pbft-map"
            })
    void theOtherStoresAreRestoredWithoutAStart(String release) throws Exception {
        theStoresAreRestoredWithoutAStart(release);
    }

    /** The first thing that an operator does after the upgrade. MinBFT has not ordered the starts of its streams yet. */
    @ParameterizedTest
    @ValueSource(strings = {"4e7a5d6-pbft", "4e7a5d6-minbft", "4e7a5d6-minbft-long", "4e7a5d6-minbft-rejoined"})
    @Tag("long")
    void theClusterGetsAnAdministratorRightAfterTheUpgrade(String release) throws Exception {
        KvFolder folder = unpack(release);
        start(folder);
        try (KvClient kv = connect(folder)) {
            Cli.Ended admins = Cli.run("admins", directory.toString(), "--admins", "1");
            assertThat(admins.exitCode()).as("%s", admins).isZero();
            Cli.Ended limits = Cli.run("limits", "set", directory.toString(), "pipelineDepth=4");
            assertThat(limits.exitCode()).as("%s", limits).isZero();

            assertThat(folder.config().administrators().keys()).hasSize(1);
            assertThat(folder.config().limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(4);
            output("upgrade", "level", directory.toString(), "8");
            requireAllThatWasWritten(kv);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = "58424897-minbft")
    @Tag("long")
    void theStoreMigratesAcrossRestarts(String release) throws Exception {
        KvFolder folder = unpack(release);
        folder.permitFill();
        startServing(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            await(kv.fill(0, FILLED, FILLED_BYTES));
            assertThat(await(kv.migrate())).isPositive();
        }
        restart(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            assertThat(stores).noneMatch(KeyValueStore::isMigrated);
        }
        for (int time = 0; time < 2; time++) {
            Cli.Ended migrate = Cli.run("migrate", directory.toString());
            assertThat(migrate.out())
                    .as("%s", migrate)
                    .isEqualToIgnoringNewLines("the store has migrated; entries: " + (20 + FILLED));
        }
        restart(folder);
        try (KvClient kv = connect(folder)) {
            requireAllThatWasWritten(kv);
            for (int number = 0; number < FILLED; number++) {
                assertThat(await(kv.get(KvOperation.Fill.key(number))).map(Bytes::length))
                        .contains(FILLED_BYTES);
            }
            Patience.eventually().until(() -> stores.stream().allMatch(KeyValueStore::isMigrated));
            assertThat(running).allMatch(Replica::isRunning);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(
            strings = {
                "4e7a5d6-pbft",
                "4e7a5d6-minbft",
                "4e7a5d6-minbft-long",
                "4e7a5d6-minbft-rejoined",
                "58424897-pbft",
                "58424897-minbft-synced",
                "f9dd009b-pbft"
            })
    void theOtherStoresMigrateAcrossRestarts(String release) throws Exception {
        theStoreMigratesAcrossRestarts(release);
    }

    private void killAll() {
        running.forEach(replica -> ((ControlledReplica) replica).kill());
    }

    private void restart(KvFolder folder) throws IOException {
        stop();
        start(folder);
    }

    /** The decision refuses a call, names one that does not exist, and drops the last batch, which has a key. */
    @Test
    void aDecisionOfVersion1IsCarriedOut() throws Exception {
        String folder = unpack("dcca7163-pbft").path().toString();
        String backup = directory.resolve("stores.backup").toString();
        assertThat(Cli.run("backup", folder, backup, "--stores").exitCode()).isZero();

        Path decision = Path.of(
                getClass().getResource("/clusters/dcca7163-pbft.decision").toURI());

        Cli.Ended recovered = Cli.run("recover", folder, backup, decision.toString());

        assertThat(recovered.exitCode()).as("%s", recovered).isZero();
        assertThat(recovered.toString()).contains("The decision is carried out");
    }

    private static void requireAllThatWasWritten(KvClient kv) throws Exception {
        for (int i = 0; i < 20; i++) {
            Optional<Bytes> expected = i == 3 ? Optional.empty() : Optional.of(bytes("value " + i));
            assertThat(await(kv.get(bytes("key-" + i)))).as("key-%s", i).isEqualTo(expected);
        }
        assertThat(await(kv.get(bytes("large")))).contains(Bytes.wrap(new byte[20_000]));
    }

    private void start(KvFolder folder) throws IOException {
        ClusterConfig config = folder.config();
        for (int id = 0; id < config.n(); id++) {
            stores.add(folder.store());
            Replica.Builder builder = Replica.builder()
                    .cluster(config)
                    .identity(folder.files().replicaIdentity(config, id))
                    .service(stores.get(id))
                    .localReaders(Set.of(new ClientId(0)))
                    .bootstrap(Files.deleteIfExists(folder.files().firstStart(id)))
                    .storage(FileStore.in(folder.files().storeDirectory(id)));
            if (config.protocol() == Protocol.MINBFT) {
                builder.usig(folder.files().usigDirectory(id));
            }
            running.add(builder.start());
        }
    }

    private static KvClient connect(KvFolder folder) throws IOException {
        ClusterConfig config = Connections.withTimeout(folder.config(), Patience.LIMIT);
        return KvClient.connect(config, folder.files().clientIdentity(config, 0));
    }

    private static <T> T await(CompletableFuture<T> result) throws InterruptedException {
        return KvClient.await(result, Patience.LIMIT);
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(UTF_8));
    }

    /** The folder that a release left, with ports that are free now. */
    private KvFolder unpack(String release) throws IOException {
        try (InputStream resource = EarlierReleasesTest.class.getResourceAsStream("/clusters/" + release + ".zip");
                ZipInputStream in = new ZipInputStream(resource)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(in, file);
                if (file.toString().endsWith(".key")) {
                    assertThat(file.toFile().setReadable(false, false)).isTrue();
                    assertThat(file.toFile().setReadable(true, true)).isTrue();
                }
            }
        }
        KvFolder folder = new KvFolder(directory);
        moveToReservedPorts(folder);
        return folder;
    }

    static void moveToReservedPorts(KvFolder folder) throws IOException {
        ClusterConfig config = ClusterConfig.load(folder.files().configFile());
        List<Integer> ports = Ports.next(config.n());
        String yaml = Files.readString(folder.files().configFile());
        for (int id = 0; id < config.n(); id++) {
            int port = config.replica(new ReplicaId(id)).port();
            yaml = yaml.replace("\"127.0.0.1:" + port + "\"", "\"127.0.0.1:" + ports.get(id) + "\"");
        }
        Files.writeString(folder.files().configFile(), yaml);
    }
}

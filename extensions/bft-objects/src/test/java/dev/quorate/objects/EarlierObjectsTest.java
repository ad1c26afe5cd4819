package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.CallKey;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicatedService;
import dev.quorate.core.Restore;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.StoppedStore;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.junit.TestCluster;
import dev.quorate.objects.Accounts.OverdrawnException;
import dev.quorate.objects.Accounts.UnknownAccountException;
import dev.quorate.objects.Archive.Item;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.SharedMap;
import dev.quorate.objects.tools.SharedMap.Versioned;
import dev.quorate.objects.tools.Toolbox;
import dev.quorate.objects.tools.ToolboxRules;
import dev.quorate.objects.tools.WorkItem;
import dev.quorate.objects.tools.WorkQueue;
import dev.quorate.testing.FirstCasesInGate;
import dev.quorate.testing.OldLevels;
import dev.quorate.testing.StoreBackups;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clusters of objects that earlier releases wrote open whole. Each sample has four PBFT replicas, and a level that awaits a raise. */
class EarlierObjectsTest {
    private static final int REPLICAS = 4;
    private static final long LAST_FENCING = 6;
    private static final Duration LEASE = Duration.ofMinutes(5);

    record Job(String customer, int month) {}

    @TempDir
    private Path directory;

    /**
     * The sample has plain objects and the Toolbox, and a checkpoint after every 16 batches. It got the same calls twice: once before
     * its only checkpoint, and once after it, so that those are in the log only. Then all replicas were killed. The calls deposit
     * 1000, withdraw 300, fail to withdraw 5000, draw a random number, add 21 to a counter, put a job into a map and into a queue,
     * and acquire a lock for a second.
     */
    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void allIsThereAndTheClusterServes(Way way) throws Exception {
        unpack("58424897-objects");
        try (TestCluster cluster = open(
                way,
                () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll())
                        .and(Accounts.class, Ledger::new))) {
            BftClient client = cluster.client(0);
            Accounts accounts = ObjectClient.of(Accounts.class, client);
            assertThat(accounts.balance("ann")).contains(1400L);
            assertThat(accounts.lastDeposit("ann")).contains(Instant.parse("2026-12-26T06:59:45.975Z"));
            assertThat(accounts.deposit("ann", 1)).isEqualTo(1401);
            requireToolsIntact(Toolbox.of(client, "reader"));
        }
    }

    /**
     * This sample's checkpoint has a null key, which that release could not restore. Its log has a put that failed on that key and
     * used up version 3, a put with version 4, and a replacement of that version.
     */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aStoreWithANullKeyOpens(Way way) throws Exception {
        unpack("58424897-null-key");
        try (TestCluster cluster = open(
                way, () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll()))) {
            Toolbox tools = Toolbox.of(cluster.client(0), "reader");
            for (int start = 0; start < 2; start++) {
                assertThat(tools.map("cache", String.class).get("null")).contains(new Versioned<>("x", 2));
                assertThat(tools.map("settings", String.class).get("size")).contains(new Versioned<>("small", 5));
                assertThat(tools.counters().get("invoices")).isEqualTo(12);
                assertThat(tools.queue("jobs", Job.class).size()).isEqualTo(1);
                if (start == 0) {
                    cluster.killAll();
                    cluster.startAll();
                }
            }
        }
    }

    /**
     * The sample filed the items 1 to 3 and polled once. It proved all items, and stopped with a checkpoint. Then it filed the items 4
     * and 5, polled once, and was refused a null key. Then all replicas were killed, so that those calls are in the log only.
     */
    @ParameterizedTest
    @EnumSource
    @FirstCasesInGate
    void storedCollectionsAndTheirProofOpen(Way way) throws Exception {
        unpack("66cf7964-collections");
        List<Item> items = IntStream.rangeClosed(1, 5).mapToObj(Item::of).toList();
        EntryProof proof = EntryProof.decode(Files.readAllBytes(directory.resolve("items.proof")));
        ProvenValues<Archive.Key, Item> proven = Archive.ITEMS.check(proof, new ClusterFolder(directory).config());
        assertThat(proven.covers(Span.all())).isTrue();
        assertThat(proven.entries())
                .isEqualTo(IntStream.rangeClosed(1, 3)
                        .mapToObj(n -> Map.entry(Archive.Key.of(n), Item.of(n)))
                        .toList());

        try (TestCluster cluster = open(way, () -> ObjectService.of(Archive.class, Archive.Stored::new))) {
            Archive archive = ObjectClient.of(Archive.class, cluster.client(0));
            Archive.Contents contents = archive.contents();
            assertThat(contents.items()).isEqualTo(items);
            assertThat(contents.seals().stream().map(HexFormat.of()::formatHex))
                    .containsExactly("fb00", "fc00", "fd00", "fe00", "ff00");
            assertThat(contents.log()).containsExactly("filed 3", "filed 4", "filed 5");
            assertThat(contents.last()).contains(5);
            assertThat(contents.calls()).isEqualTo(5);
            assertThat(archive.item(Archive.Key.of(2))).contains(Item.of(2));
            assertThat(archive.file(Archive.Key.of(6), Item.of(6), 6)).isEqualTo(5);
        }
    }

    interface Tags {
        int add(Set<String> tags);
    }

    static final class StoredTags implements Tags {
        private final StoredMap<String, Integer> added = new StoredMap<>();
        private int calls;

        @Override
        public int add(Set<String> tags) {
            tags.forEach(tag -> added.put(tag, calls));
            return ++calls;
        }
    }

    /**
     * The sample is at level 3, where a call key covers a call's exact bytes. It added a sorted set under the call key "state", added 21
     * to a counter, and stopped with a checkpoint. Then it made both calls again, with the call key "log", and was killed.
     */
    @Test
    @Tag("long")
    void theCallKeysOfLevel3KeepTheirOutcomes() throws Exception {
        unpack("dcca7163-call-keys");
        try (TestCluster cluster = open(
                Way.RAISE,
                () -> Toolbox.service(ToolboxRules.forExistingCluster().openToAll())
                        .and(Tags.class, StoredTags::new))) {
            Function<String, Integer> add = key -> ObjectClient.of(Tags.class, new CallKey(key).on(cluster.client(0)))
                    .add(new TreeSet<>(List.of("aa", "b")));
            assertThat(Toolbox.of(cluster.client(0), "reader").counters().get("invoices"))
                    .isEqualTo(42);

            assertThat(List.of("state", "log", "new")).map(add).containsExactly(1, 2, 3);
        }
    }

    /** Counts withdrawals before it checks them. That release kept the count of one that failed. */
    private static final class Counting extends Ledger {
        @SuppressWarnings("UnusedVariable") // It is part of the state.
        private long attempts;

        Counting(Agreed agreed) {
            super(agreed);
        }

        @Override
        public void withdraw(String account, long cents) throws OverdrawnException, UnknownAccountException {
            attempts++;
            super.withdraw(account, cents);
        }
    }

    /** In that release, both fields would go on to hold the same list. */
    private static final class Sharing extends Ledger {
        private final Map<String, List<Long>> byAccount = new TreeMap<>();
        private final List<List<Long>> all = new ArrayList<>();

        Sharing(Agreed agreed) {
            super(agreed);
        }

        @Override
        public long deposit(String account, long cents) {
            all.add(byAccount.computeIfAbsent(account, first -> new ArrayList<>()));
            return super.deposit(account, cents);
        }
    }

    @Test
    void aLogThatWouldHaveAnotherEffectIsRefusedBeforeTheStoreChanges() throws Exception {
        unpack("58424897-objects");
        ClusterFolder folder = new ClusterFolder(directory);
        List<Object> before = contents(folder);

        assertThatThrownBy(() -> folder.start(
                        0,
                        Toolbox.service(ToolboxRules.forExistingCluster().openToAll())
                                .and(Accounts.class, Counting::new)))
                .hasMessageContaining("Accounts.withdraw changed fields and then failed")
                .hasMessageContaining("take a checkpoint");
        assertThatThrownBy(() -> folder.start(
                        0,
                        Toolbox.service(ToolboxRules.forExistingCluster().openToAll())
                                .and(Accounts.class, Sharing::new)))
                .hasMessageContaining("Accounts.deposit put a collection");
        assertThat(contents(folder)).isEqualTo(before);
    }

    private static List<Object> contents(ClusterFolder folder) throws IOException {
        try (StoppedStore store = StoppedStore.open(new DirectoryDisk(folder.storeDirectory(0)))) {
            return List.of(store.contents().records(), store.contents().cells());
        }
    }

    /** How a sample comes to serve calls again. */
    enum Way {
        RAISE,
        RESTORE
    }

    /** Returns the sample's cluster after it has come to serve calls, was killed, and has started again. */
    private TestCluster open(Way way, Supplier<ReplicatedService> service) throws IOException {
        ClusterFolder folder = new ClusterFolder(directory);
        if (way == Way.RESTORE) {
            folder = restore(folder, service.get());
        } else if (!Files.exists(folder.administratorKey(0))) {
            folder.addAdministrators(1, 1); // The sample lacks that key. In the first epoch, only the file names it.
        }
        TestCluster cluster = TestCluster.of(service).folder(folder.path()).open();
        try {
            if (way == Way.RAISE) {
                OldLevels.raiseToNewest(cluster);
            }
            cluster.killAll();
            cluster.startAll();
            cluster.awaitCaughtUp();
            // A replica that had not understood its store would rejoin, and so renew the epoch.
            assertThat(cluster.replicas()).hasSize(REPLICAS).allSatisfy(replica -> {
                assertThat(replica.status().rejoining()).isEmpty();
                assertThat(replica.cluster().epoch()).isEqualTo(cluster.config().epoch());
                assertThat(replica.cluster().epoch().renewals()).isZero();
            });

            return cluster;
        } catch (RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    private ClusterFolder restore(ClusterFolder old, ReplicatedService service) throws IOException {
        Path backup = directory.resolve("stores.backup");
        ClusterFolder restored = new ClusterFolder(directory.resolve("restored"));
        StoreBackups.write(old, List.of(0, 1, 2, 3), backup);
        Restore.of(List.of(backup), old, step -> {}).withKeysOf(old, restored.path(), service);
        assertThat(restored.config().versions().level()).isEqualTo(Versions.newestLevel());
        return restored;
    }

    private static void requireToolsIntact(Toolbox tools) throws InterruptedException {
        assertThat(tools.counters().add("invoices", 1)).isEqualTo(43);
        SharedMap<Job> settings = tools.map("settings", Job.class);
        WorkQueue<Job> jobs = tools.queue("jobs", Job.class);
        for (int month = 1; month <= 2; month++) {
            assertThat(settings.get("job-" + month).orElseThrow().value()).isEqualTo(new Job("ann", month));
            try (WorkItem<Job> item = jobs.take(LEASE)) {
                assertThat(item.value()).isEqualTo(new Job("bob", month));
                assertThat(item.done()).isTrue();
            }
        }
        assertThat(jobs.size()).isZero();
        try (Lease lease = tools.lock("billing").acquire(LEASE)) {
            assertThat(lease.fencing()).isGreaterThan(LAST_FENCING);
        }
    }

    private void unpack(String release) throws IOException {
        try (InputStream resource = getClass().getResourceAsStream("/clusters/" + release + ".zip");
                ZipInputStream in = new ZipInputStream(resource)) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(in, file);
                Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
            }
        }
    }
}

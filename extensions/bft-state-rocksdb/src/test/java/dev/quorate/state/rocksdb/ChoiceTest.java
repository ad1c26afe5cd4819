package dev.quorate.state.rocksdb;

import static dev.quorate.store.testkit.Samples.OWNER;
import static dev.quorate.store.testkit.Samples.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.Versions;
import dev.quorate.core.storage.Durability;
import dev.quorate.core.storage.FileStore;
import dev.quorate.core.storage.ReplicaStore;
import dev.quorate.core.storage.StateEngine;
import dev.quorate.core.storage.StateEngine.Change;
import dev.quorate.core.storage.StoreCheck;
import dev.quorate.core.storage.StoreException;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.core.storage.disk.DirectoryDisk;
import dev.quorate.crypto.files.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Which engine a store takes. */
@Isolated("it sets a system property")
class ChoiceTest {
    @TempDir
    private Path folder;

    /** Writes a record; returns whether it was there already. */
    private static boolean use(StoreProvider provider) throws StoreException {
        try (ReplicaStore store = provider.open(OWNER).store();
                StateEngine engine = store.openEngine()) {
            boolean found = engine.get(text("key")).isPresent();
            engine.write(List.of(Change.put(text("key"), text("value"))), true);
            return found;
        }
    }

    private static boolean useWithoutRocksDb(StoreProvider provider) throws StoreException {
        System.setProperty("quorate.rocksdb", "false");
        try {
            return use(provider);
        } finally {
            System.clearProperty("quorate.rocksdb");
        }
    }

    private static boolean useFromAPool(StoreProvider provider) throws StoreException {
        ClassLoader usual = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(ClassLoader.getPlatformClassLoader());
        try {
            return use(provider);
        } finally {
            Thread.currentThread().setContextClassLoader(usual);
        }
    }

    private String report() throws StoreException {
        return StoreCheck.check(new DirectoryDisk(folder)).toString();
    }

    @Test
    void aNewStoreTakesRocksDbAndKeepsIt() throws Exception {
        assertThat(use(FileStore.in(folder))).isFalse();
        assertThat(use(FileStore.withHeapEngine(folder, Durability.SYNC))).isTrue();
        assertThat(report()).contains("map: in RocksDB");
        assertThat(folder.resolve("map-journal")).doesNotExist();
    }

    @Test
    void aNewClusterHasSpaceForMoreOutcomesOnDisk() throws Exception {
        assertThat(keyedCallMib("disk", Limits.defaults(), Versions.newest(0))).isEqualTo(16_384);
        assertThat(keyedCallMib("chosen", Limits.defaults().with(Limit.KEYED_CALL_MIB, 256), Versions.newest(0)))
                .isEqualTo(256);
        System.setProperty("quorate.rocksdb", "false");
        try {
            assertThat(keyedCallMib("heap", Limits.defaults(), Versions.newest(0)))
                    .isEqualTo(256);
        } finally {
            System.clearProperty("quorate.rocksdb");
        }
    }

    private int keyedCallMib(String name, Limits limits, Versions versions) throws IOException {
        ClusterFolder.Choices choices = ClusterFolder.Choices.of(Protocol.PBFT).withLimits(limits);
        return ClusterFolder.create(folder.resolve(name), choices, List.of("127.0.0.1:7001"), 1, versions)
                .config()
                .limits()
                .get(Limit.KEYED_CALL_MIB);
    }

    @Test
    void aProgramMayAskForTheHeapEngineAndTheStoreKeepsIt() throws Exception {
        assertThat(use(FileStore.withHeapEngine(folder, Durability.SYNC))).isFalse();
        assertThat(use(FileStore.in(folder))).isTrue();
        assertThat(report()).contains("map: in a journal");
    }

    @Test
    void theClassLoaderOfTheThreadMakesNoDifference() throws Exception {
        assertThat(useFromAPool(FileStore.in(folder))).isFalse();
        assertThat(useFromAPool(FileStore.in(folder))).isTrue();
        assertThat(report()).contains("map: in RocksDB");
    }

    @Test
    void withoutRocksDbARocksDbStoreIsRefusedUntilItsMapIsDeleted() throws Exception {
        use(FileStore.in(folder));
        assertThatThrownBy(() -> useWithoutRocksDb(FileStore.in(folder)))
                .hasMessageContainingAll("turns RocksDB off", "delete that directory");
        Scratch.deleteTree(folder.resolve("map-rocksdb"));
        assertThat(useWithoutRocksDb(FileStore.in(folder))).isFalse();
        assertThat(report()).contains("map: in a journal");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theUnpackedLibraryIsDeletedWhileTheProcessRuns() throws Exception {
        new RocksProvider().load();
        assertThat(Files.readAllLines(Path.of("/proc/self/maps")))
                .filteredOn(line -> line.contains("librocksdbjni"))
                .isNotEmpty()
                .allMatch(line -> line.endsWith("(deleted)"));
    }
}

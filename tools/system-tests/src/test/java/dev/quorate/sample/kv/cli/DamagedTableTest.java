package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.sample.kv.KvClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Bytes are flipped in a table file of RocksDB, first while its replica is stopped and then while one runs. {@code
 * -Dkv.test.damage.mib=1024} for figures.
 */
@Timeout(3600)
@Tag("long")
class DamagedTableTest {
    /** More than RocksDB's write buffer and than the cache of a replica with this heap, so that reads reach a table. */
    private static final FilledEntries ENTRIES = new FilledEntries(Experiment.size("kv.test.damage.mib", 160));

    private static final String HEAP = "-Xmx256m";
    private static final int CLIENTS = 2;
    private static final int FLIPS = 5;
    private static final ReplicaId STOPPED = new ReplicaId(3);
    private static final ReplicaId RUNNING = new ReplicaId(2);

    @Test
    void aReplicaRepairsItselfAndVotesAgain() throws Exception {
        List<String> options = new ArrayList<>(Experiment.javaOptions());
        options.add(HEAP);
        try (LocalCluster cluster = Experiment.start(options, CLIENTS, OptionalInt.of(KvFolder.MAX_STORE_MIB));
                Writers writers = Writers.start(cluster, CLIENTS)) {
            KvClient client = writers.client(0);
            ENTRIES.put(client);
            eventually()
                    .until(() -> largestTable(cluster, STOPPED).isPresent()
                            && largestTable(cluster, RUNNING).isPresent());

            cluster.replica(STOPPED).kill();
            cluster.replica(STOPPED).awaitEnd();
            flipBytes(largestTable(cluster, STOPPED).orElseThrow());
            cluster.start(STOPPED);
            Experiment.awaitCaughtUp(cluster, client.bft(), STOPPED);
            awaitRepair(cluster, client, STOPPED);

            flipBytes(largestTable(cluster, RUNNING).orElseThrow());
            awaitRepair(cluster, client, RUNNING);

            // Now every quorum needs both repaired replicas, and they read every entry again.
            cluster.replica(new ReplicaId(1)).kill();
            ENTRIES.check(client);
            writers.awaitMore(100);
            writers.stopAndCheck();
            for (ReplicaId victim : List.of(STOPPED, RUNNING)) {
                assertThat(Experiment.wrongStates(cluster, victim))
                        .singleElement()
                        .asString()
                        .contains("damaged");
            }
        }
    }

    /** Scrubbing would find the damage, too. Reading all entries is quicker. */
    private static void awaitRepair(LocalCluster cluster, KvClient client, ReplicaId victim) throws Exception {
        ENTRIES.check(client);
        eventually().until(() -> cluster.replica(victim).output().contains("found its state damaged"));
        while (!cluster.replica(victim).output().matches("(?s).*found its state damaged.*has the state at.*")) {
            cluster.requireAlive();
            Thread.sleep(20);
        }
        Experiment.awaitCaughtUp(cluster, client.bft(), victim);
        cluster.replica(victim)
                .output()
                .lines()
                .filter(line -> line.contains(" state "))
                .forEach(line -> Experiment.say("%s", line));
    }

    private static Optional<Path> largestTable(LocalCluster cluster, ReplicaId replica) throws IOException {
        Path store = cluster.folder().files().storeDirectory(replica.value());
        try (Stream<Path> files = Files.list(store.resolve("map-rocksdb/current"))) {
            return files.filter(file -> file.toString().endsWith(".sst"))
                    .max(Comparator.comparingLong(file -> file.toFile().length()));
        }
    }

    private static void flipBytes(Path table) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            for (int flip = 1; flip <= FLIPS; flip++) {
                long at = flip * file.length() / (FLIPS + 1);
                file.seek(at);
                int old = file.read();
                file.seek(at);
                file.write(~old);
            }
        }
    }
}

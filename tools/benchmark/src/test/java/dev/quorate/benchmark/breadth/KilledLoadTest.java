package dev.quorate.benchmark.breadth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.Protocol;
import dev.quorate.objects.Loader;
import dev.quorate.objects.ObjectClient;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The heap is so small that the replicas spill several times between two checkpoints. */
@Tag("long")
class KilledLoadTest {
    private static final int ROWS = 300_000;
    private static final int KILLS = 2;
    private static final int PAGE = 5000;

    @Test
    void killingAllReplicasDuringALoadLosesNoRow(@TempDir Path folder) throws Exception {
        List<String> options = new ArrayList<>(ReplicaProcess.QUICK_START);
        options.add("-Xmx256m");
        try (LocalCluster cluster = LocalCluster.create("load-", LocalCluster.Plan.of(Protocol.PBFT, 4, 1, options))) {
            cluster.setProgram(ShelfProgram.class.getName(), List.of());
            cluster.start();
            try (BftClient client = cluster.folder().files().connect(0)) {
                cluster.awaitReady(client);
                Semaphore loaded = new Semaphore(0);
                AtomicLong reported = new AtomicLong();
                FutureTask<Long> load = new FutureTask<>(() -> Loader.of(Shelf.class, Shelf::addAll)
                        .reportingTo(rows -> loaded.release((int) (rows - reported.getAndSet(rows))))
                        .load(client, Row.between(0, ROWS), folder.resolve("progress")));
                Thread.ofPlatform().daemon().start(load);

                for (int kill = 0; kill < KILLS; kill++) {
                    loaded.acquire(ROWS * 2 / 5);
                    killAndRestart(cluster);
                }

                assertThat(load.get()).isEqualTo(ROWS);
                requireAllRows(ObjectClient.of(Shelf.class, client));
                cluster.requireAlive();
            }
        }
    }

    private static void killAndRestart(LocalCluster cluster) throws IOException, InterruptedException {
        cluster.all().forEach(ReplicaProcess::kill);
        for (ReplicaProcess replica : cluster.all()) {
            replica.awaitEnd();
        }
        cluster.start();
    }

    private static void requireAllRows(Shelf shelf) {
        assertThat(shelf.size()).isEqualTo(ROWS);
        long[] byName = Row.idsByName(ROWS);
        for (int from = 0; from < ROWS; from += PAGE) {
            assertThat(shelf.scan(from, PAGE)).isEqualTo(Row.range(from, PAGE));
            assertThat(shelf.byName(Row.of(byName[from]).name(), PAGE))
                    .isEqualTo(Arrays.stream(byName, from, from + PAGE)
                            .mapToObj(Row::of)
                            .toList());
        }
    }
}

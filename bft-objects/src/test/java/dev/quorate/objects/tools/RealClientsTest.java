package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterFolder;
import dev.quorate.core.Protocol;
import dev.quorate.core.Replica;
import dev.quorate.testing.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Threads that wait for each other through a replica, in real time. */
class RealClientsTest {
    private static final int THREADS = 6;
    private static final int TURNS = 5;

    /** Guarded by the replicated lock alone. */
    private int inside;

    private int turns;
    private long lastFencing;

    @Test
    void oneAtATimeHoldsALock(@TempDir Path dir) throws Exception {
        ClusterFolder folder = LocalCluster.create(dir, Protocol.PBFT, 1, 2);
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (Replica replica = folder.start(0, Toolbox.service());
                BftClient even = folder.connect(0);
                BftClient odd = folder.connect(1)) {
            List<Future<?>> all = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                Toolbox tools = Toolbox.of(i % 2 == 0 ? even : odd, "thread " + i);
                all.add(threads.submit(() -> {
                    assertThat(tools.meet("start", THREADS, Duration.ofMinutes(5)))
                            .isTrue();
                    for (int turn = 0; turn < TURNS; turn++) {
                        enter(tools.lock("counter"));
                    }
                    return null;
                }));
            }
            for (Future<?> each : all) {
                each.get();
            }
            assertThat(turns).isEqualTo(THREADS * TURNS);
            assertThat(replica.isRunning()).isTrue();
        } finally {
            threads.shutdownNow();
        }
    }

    private void enter(Permits lock) throws InterruptedException {
        try (Lease lease = lock.acquire(Duration.ofMinutes(5))) {
            inside++;
            assertThat(inside).isEqualTo(1);
            assertThat(lease.fencing()).isGreaterThan(lastFencing);
            lastFencing = lease.fencing();
            turns++;
            inside--;
        }
    }
}

package dev.quorate.objects.tools;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.BftClient;
import dev.quorate.junit.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** Threads that wait for each other through a replica, in real time. */
class RealClientsTest {
    private static final int THREADS = 6;
    private static final int TURNS = 5;

    /** Guarded by the replicated lock alone. */
    private int inside;

    private int turns;
    private long lastFencing;

    @Test
    void oneAtATimeHoldsALock() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try (TestCluster cluster = TestCluster.of(Toolbox::service).replicas(1).open();
                BftClient even = cluster.connect(0);
                BftClient odd = cluster.connect(1)) {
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
            assertThat(cluster.replica(0).isRunning()).isTrue();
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

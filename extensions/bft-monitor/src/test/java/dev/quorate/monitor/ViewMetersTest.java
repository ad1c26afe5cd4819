package dev.quorate.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.LocalEffectsOnly;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator learns of how a replica judges primaries. */
class ViewMetersTest {
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final CountDownLatch release = new CountDownLatch(1);

    /** Calls are slow under every primary. */
    @LocalEffectsOnly
    private final class Blocked extends MapService {
        @Override
        protected byte[] execute(Operation call, StateMap state) throws InterruptedException {
            release.await();
            return new byte[0];
        }
    }

    private double gauge(String name) {
        return meters.get(name).gauge().value();
    }

    @Test
    void anIdleReplicaShowsTheConfiguredTimeoutAndNoRotation() {
        try (TestCluster cluster = TestCluster.of(Blocked::new)
                .limit(Limit.VIEW_TIMEOUT, 2_500)
                .manualStart()
                .open()) {
            new ReplicaMeters(meters).watch(cluster.start(0));

            cluster.await("the timeout", () -> gauge("quorate.view.timeout.seconds") == 2.5);
            assertThat(gauge("quorate.primaries.rotating")).isZero();
        }
    }

    @Test
    @Tag("long")
    void aServiceThatIsSlowUnderEveryPrimaryShowsAsARotation() {
        try (TestCluster cluster =
                TestCluster.of(Blocked::new).limit(Limit.VIEW_TIMEOUT, 500).open()) {
            new ReplicaMeters(meters).watch(cluster.replica(3));
            CompletableFuture<?> call = cluster.client(0).invoke(new byte[1]);
            try {
                cluster.await("the rotation", () -> gauge("quorate.primaries.rotating") == 1);
            } finally {
                release.countDown();
            }
            call.join();
        }
    }
}

package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.message.Prepare;
import dev.quorate.simulator.check.MemoryBounds;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nobody is faulty. The network loses PREPAREs, so each primary proposes the same waiting requests in new batches. */
class MemoryOverViewsTest {
    @Test
    @DisplayName("the batches that a replica holds do not grow with the number of views")
    @Tag("long")
    void batchesOfEarlierViewsAreDropped() {
        Scenario cluster = Scenario.pbft(4)
                .limit(Limit.CLIENT_TIMEOUT, 3_600_000)
                .limit(Limit.MAX_OPERATION_BYTES, 64 << 10)
                .limit(Limit.MAX_BATCH_BYTES, 64 << 10)
                .limit(Limit.MAX_BATCH_REQUESTS, 8)
                .limit(Limit.WINDOW_BYTES, 1 << 20)
                .limit(Limit.VIEW_TIMEOUT, 200)
                .start();
        cluster.lose(Flow.of(Prepare.class));
        for (int i = 0; i < 8; i++) {
            cluster.client(0).invoke("put x 1 " + "y".repeat(60_000));
        }

        cluster.runUntil(() -> cluster.status(1).view().number() >= 40, Duration.ofHours(1));

        assertThat(cluster.status(1).logBytes())
                .as("bytes of batches in %s", cluster.status(1).view())
                .isLessThanOrEqualTo(MemoryBounds.of(cluster.config(1)).windowBytes());
    }
}

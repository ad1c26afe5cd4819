package dev.quorate.transport.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ReplicaId;
import dev.quorate.testing.ClusterKeys;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FaultyPeersTest {
    private static final ReplicaId ONE = new ReplicaId(1);
    private static final ReplicaId TWO = new ReplicaId(2);

    private long now = Long.MAX_VALUE; // Clocks that never go back may overflow.
    private final FaultyPeers peers = new FaultyPeers(() -> now);

    private final ClusterConfig config;

    FaultyPeersTest() throws IOException {
        config = ClusterKeys.of(5, 1).config();
    }

    private void pass(long minutes) {
        now += TimeUnit.MINUTES.toNanos(minutes);
    }

    @Test
    void aLiarIsReportedOnceAndAgainAfterTenMinutes() {
        assertThat(peers.caught(TWO, config)).isEqualTo(1);
        assertThat(peers.caught(TWO, config)).isZero();
        assertThat(peers.caught(ONE, config)).isEqualTo(1);
        pass(9);
        assertThat(peers.caught(TWO, config)).isZero();
        pass(1);
        assertThat(peers.caught(TWO, config)).isEqualTo(3);
        assertThat(peers.caught(TWO, config)).isZero();
    }

    @Test
    void aLiarKeepsItsRecordUnderAnotherId() {
        peers.caught(ONE, config);
        peers.caught(TWO, config);

        ClusterConfig next = ClusterChange.of(config).removeReplica(ONE).next();

        assertThat(peers.lately(next))
                .containsExactly(next.replicaNumbered(2).orElseThrow().id());
    }

    @Test
    void oneThatHasNotLiedForAnHourIsForgotten() {
        peers.caught(TWO, config);
        pass(50);
        peers.caught(ONE, config);
        assertThat(peers.lately(config)).containsExactly(ONE, TWO);
        pass(10);
        assertThat(peers.lately(config)).containsExactly(ONE);
    }
}

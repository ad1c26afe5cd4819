package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import org.junit.jupiter.api.Test;

class OutdatedAdminTest {
    @Test
    void aClientWithAnEarlierConfigurationGivesUpNoToleranceUnasked() throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).open()) {
            ClusterConfig earlier = cluster.config();
            ClusterConfig now = cluster.change(change -> change.limit(Limit.PIPELINE_DEPTH, 4));
            SignedChange signed = SignedChange.of(
                    now,
                    ClusterChange.of(now).removeReplica(new ReplicaId(3)).next(),
                    cluster.folder().signers(now));

            cluster.awaitCaughtUp();
            cluster.stopAll(); // So the client learns of the epoch only after the call has begun.

            try (BftClient client =
                    BftClient.connect(earlier, Identity.load(cluster.folder().clientKey(0)))) {
                assertThatThrownBy(() -> {
                            var changed = client.change(signed);
                            cluster.startAll();
                            changed.get();
                        })
                        .hasMessageContaining("tolerates no fault");
            }
        }
    }
}

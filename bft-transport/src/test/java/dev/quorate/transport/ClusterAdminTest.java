package dev.quorate.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quorate.core.ClusterAdmin;
import dev.quorate.core.ClusterChange;
import dev.quorate.core.Identity;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import org.junit.jupiter.api.Test;

class ClusterAdminTest {
    @Test
    void anEpochThatToleratesNoFaultNeedsPermission() throws Exception {
        try (TestCluster cluster = TestCluster.of(Counter::new).open();
                ClusterAdmin admin = ClusterAdmin.connect(
                        cluster.config(),
                        Identity.load(cluster.folder().clientKey(0)),
                        cluster.folder().signers(cluster.config()))) {
            ClusterChange change = ClusterChange.of(admin.cluster()).removeReplica(new ReplicaId(3));
            SignedChange signed = SignedChange.of(
                    admin.cluster(), change.next(), cluster.folder().signers(cluster.config()));

            assertThatIllegalArgumentException()
                    .isThrownBy(() -> admin.change(change).get())
                    .withMessageContaining("allowNoFaultTolerance");
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> cluster.client(0).change(signed).get());

            assertThat(admin.allowNoFaultTolerance().change(change).get().f()).isZero();
        }
    }
}

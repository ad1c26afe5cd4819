package dev.quorate.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterFolder;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.crypto.ExternalKey;
import dev.quorate.crypto.PublicKey;
import dev.quorate.crypto.SignatureScheme;
import dev.quorate.crypto.files.KeyFiles;
import dev.quorate.junit.TestCluster;
import dev.quorate.testing.Counter;
import dev.quorate.testing.SshAgent;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StopWithoutSignerTest {
    @Test
    void aReplicaThatCannotSignDoesNotWaitForACheckpoint(@TempDir Path directory) throws Exception {
        try (SshAgent agent = SshAgent.start(directory);
                TestCluster cluster = TestCluster.of(Counter::new).replicas(1).open()) {
            Path file = ClusterFolder.next(cluster.folder().replicaKey(0));
            KeyFiles.write(file, ExternalKey.find(agent.newKey("replica")).asPrivateKey());
            PublicKey external = ClusterFolder.publicKey(file, SignatureScheme.DEFAULT);
            cluster.change(change -> change.replicaKey(new ReplicaId(0), external));
            cluster.client(0).invoke(Counter.add(1)).join();
            agent.run("ssh-add", "-D");
            NettyReplica replica = (NettyReplica) cluster.replica(0);

            replica.prepareToStop(Long.MAX_VALUE);

            assertThat(replica.recentStatus().health()).isEqualTo(ReplicaHealth.NO_SIGNER);
        }
    }
}

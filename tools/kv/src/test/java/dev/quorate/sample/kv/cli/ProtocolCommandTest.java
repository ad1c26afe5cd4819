package dev.quorate.sample.kv.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.storage.Durability;
import dev.quorate.junit.ports.Ports;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Real processes: a cluster goes on with another protocol, and its members change in that, too. */
@Tag("long")
class ProtocolCommandTest {
    private LocalCluster cluster;

    @Test
    void aRunningClusterGoesOnWithMinBftAndBack() throws Exception {
        try (LocalCluster made = start(Protocol.PBFT, 4, Durability.SYNC);
                Writers writers = Writers.start(made, 1)) {
            assertThat(kv("protocol").out()).startsWith("pbft, epoch 0: 4 replicas, of which 1 may be faulty");
            assertThat(done("protocol", "minbft", "--usig", "ed25519", "--dry-run"))
                    .contains("switches to minbft instead of pbft");
            assertThat(made.folder().files().usigDirectory(0)).doesNotExist();
            assertThat(done("protocol", "minbft", "--usig", "ed25519"))
                    .contains("switches to minbft instead of pbft", "in force after")
                    .containsOnlyOnce("1 that may crash");
            assertThat(done("protocol"))
                    .startsWith("minbft, epoch 1")
                    .contains("counter of the kind ed25519", "1 may crash");
            writers.awaitMore(5);

            assertThat(done("members", "replace", "1", Ports.address())).contains("replica 4 at");
            made.start(new ReplicaId(4));
            done("members", "remove", "2"); // Which waits until the new one is ready.
            writers.awaitMore(5);

            Cli.Ended risky = kv("members", "replace", "3", Ports.address());
            assertThat(risky.err()).contains("nothing has been changed", "add the new replica first", "--force");
            assertThat(risky.exitCode()).isEqualTo(2);
            assertThat(done("members", "replace", "3", Ports.address(), "--force", "--dry-run"))
                    .contains("a replica that leaves counts as faulty");

            Cli.Ended refused = kv("protocol", "pbft");
            assertThat(refused.err()).contains("pbft needs 4 replicas", "there are 3", "members add");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(done("members", "add", Ports.address())).contains("replica 5 at");
            made.start(new ReplicaId(5));
            made.replica(new ReplicaId(5)).awaitListening(); // Its store exists from then on.
            done("protocol", "pbft");
            done("protocol", "minbft", "--usig", "ed25519"); // With other counters than the first time.
            writers.awaitMore(5);
            writers.stopAndCheck();
        }
    }

    @Test
    void aCounterNeedsAStoreThatKeepsIt() throws Exception {
        try (LocalCluster made = start(Protocol.PBFT, 4, Durability.ASYNC)) {
            Cli.Ended refused = kv("protocol", "minbft", "--usig", "ed25519");
            assertThat(refused.err()).contains("nothing has been changed", "is not synced", "--counter synced");
            assertThat(refused.exitCode()).isEqualTo(2);
            assertThat(made.folder().files().usigDirectory(0)).doesNotExist();
            assertThat(done("protocol", "minbft", "--usig", "ed25519", "--counter", "synced"))
                    .contains("in force after");
        }
    }

    private LocalCluster start(Protocol protocol, int replicas, Durability durability) throws Exception {
        LocalCluster.Plan plan = LocalCluster.Plan.of(protocol, replicas, 2, ReplicaProcess.QUICK_START);
        cluster = Experiment.start(plan.with(durability));
        return cluster;
    }

    /** Client 0 writes. A cluster without administrators is changed with its replicas' keys, which are here. */
    private Cli.Ended kv(String... words) {
        return Cli.change(cluster, 1, words);
    }

    private String done(String... words) {
        Cli.Ended ended = kv(words);
        assertThat(ended.exitCode()).as("%s: %s", List.of(words), ended).isZero();
        return ended.out();
    }
}

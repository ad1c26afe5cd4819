package dev.quorate.sample.kv.cli;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.operator.cli.ProtocolName;
import dev.quorate.sample.kv.cli.local.LocalCluster;
import dev.quorate.sample.kv.cli.local.ReplicaProcess;
import dev.quorate.sample.kv.cli.shared.KvFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Real processes: a replica that has lost all that it knew comes back by itself. */
@Tag("long")
class LostStoreTest {
    private static final ReplicaId VICTIM = new ReplicaId(1);
    private static final ReplicaId OTHER = new ReplicaId(2);

    @ParameterizedTest
    @MethodSource("dev.quorate.sample.kv.cli.Experiment#minbftOrBoth")
    void c6AReplicaWithoutItsFilesTakesPartAgain(Protocol protocol) throws Exception {
        LocalCluster.Plan plan =
                LocalCluster.Plan.of(protocol, ProtocolName.smallestCluster(protocol), 1, ReplicaProcess.QUICK_START);
        try (LocalCluster cluster = Experiment.start(plan);
                Writers writers = Writers.start(cluster, 1)) {
            writers.awaitMore(10);
            stop(cluster, VICTIM);
            assertStatusWithoutOne(cluster);
            KvFolder folder = cluster.folder();
            for (Path lost : List.of(
                    folder.files().storeDirectory(VICTIM.value()),
                    folder.files().usigDirectory(VICTIM.value()))) {
                if (Files.exists(lost)) {
                    LocalCluster.delete(lost);
                }
            }
            cluster.start(VICTIM);
            Experiment.awaitCaughtUp(cluster, writers.client(0).bft(), VICTIM);
            stop(cluster, OTHER);
            writers.awaitMore(10); // Not without the vote of the one that came back.
            writers.stopAndCheck();
        }
    }

    private static void assertStatusWithoutOne(LocalCluster cluster) {
        int left = cluster.config().n() - 1;
        // The command waits for the dead replica until its timeout, so that is short. A live one may miss it, too.
        Cli.Ended status = eventually()
                .until(
                        () -> Cli.run("status", cluster.folder().path().toString(), "--timeout", "3"),
                        ended -> ended.out().contains(left + " of " + (left + 1)));
        assertThat(status.out())
                .contains("%d of %d replicas answered; %d are needed to go on"
                        .formatted(left, left + 1, left + 1 - cluster.config().f()));
        assertThat(status.out().lines().filter(line -> line.endsWith("no answer")))
                .hasSize(1);
        assertThat(status.exitCode()).isZero();
    }

    private static void stop(LocalCluster cluster, ReplicaId replica) throws InterruptedException {
        cluster.replica(replica).kill();
        cluster.replica(replica).awaitEnd();
    }
}

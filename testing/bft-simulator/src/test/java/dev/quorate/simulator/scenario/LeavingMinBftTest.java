package dev.quorate.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Identity;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.simulator.crypto.SimulatedUsigs;
import dev.quorate.simulator.node.Ending;
import dev.quorate.simulator.observation.Places;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A replica of MinBFT leaves. The last state of an epoch may then be at a bare majority. */
class LeavingMinBftTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private Scenario cluster;

    @Test
    void r1OneOfFourLeavesAndTheStateSurvivesAFault() {
        leaveAndFail(4, change -> change.removeReplica(new ReplicaId(0)));

        cluster.client(0).invoke("put a 2");
        cluster.runUntil(
                () -> cluster.status(2)
                        .executed()
                        .isAfter(cluster.config(3).epoch().begin()),
                SOON);
    }

    /** This is the limit that docs/internals/epochs.md states. The cluster must stop, and not go on without the state. */
    @Test
    void oneOfThreeThatIsReplacedCountsAsFaulty() {
        leaveAndFail(3, this::replaceFirst);
        cluster.startSpare(3, cluster.client(0).config());

        cluster.client(0).invoke("put a 2");
        cluster.runFor(SOON);

        assertThat(cluster.executed(2)).isEmpty();
        assertThat(cluster.executed(3)).isEmpty();
    }

    @Test
    void aReplacedPrimaryThatHearsNothingOfItGoesOnBesideItsSuccessor() {
        start(3);
        cluster.lose(Flow.all().amongReplicas().to(0));
        askFor(this::replaceFirst);
        cluster.runUntil(() -> cluster.client(1).config().epoch().number() == 1, SOON);
        cluster.startSpare(3, cluster.client(1).config());
        cluster.runFor(Duration.ofSeconds(2));
        cluster.replica(2).crash(Ending.KILLED);

        long last = cluster.client(0).invoke("put a 2");
        cluster.runUntil(cluster.client(0)::isIdle, SOON);

        assertThat(cluster.client(0).results().get(last)).isNotEqualTo("gave up");
        assertThat(cluster.config(0).epoch().number()).isZero();
        assertThat(cluster.executed(0)).isEmpty();
    }

    private ClusterChange replaceFirst(ClusterChange change) {
        return change.replaceReplica(new ReplicaId(0), "simulated", Places.portOf(3), cluster.keyOf(3))
                .usig(3, SimulatedUsigs.identity(3));
    }

    /** Replica 2 hears nothing while replica 0 leaves, and then replica 1 fails for good. */
    private void leaveAndFail(int replicas, UnaryOperator<ClusterChange> change) {
        start(replicas);
        Valve deaf = cluster.lose(Flow.all().to(2));
        askFor(change);
        cluster.runUntil(() -> !cluster.replica(0).isUp(), SOON);
        cluster.replica(1).crash(Ending.KILLED);
        deaf.open();
    }

    private void start(int replicas) {
        cluster = Scenario.minbft(replicas)
                .spares(1)
                .clients(2)
                .limit(Limit.CHECKPOINT_INTERVAL, 4)
                .limit(Limit.WINDOW, 8)
                .start();
    }

    private void askFor(UnaryOperator<ClusterChange> change) {
        ClusterConfig before = cluster.config(0);
        List<Identity> signers =
                IntStream.range(0, before.n()).mapToObj(cluster::identity).toList();
        cluster.client(0).invoke("put a 1");
        cluster.client(1)
                .change(SignedChange.of(
                        before, change.apply(ClusterChange.of(before)).next(), signers));
    }
}

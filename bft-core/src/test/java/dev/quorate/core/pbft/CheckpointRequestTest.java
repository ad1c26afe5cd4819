package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Request;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A client asks for a checkpoint that covers all earlier operations. K = 4, so a primary rests for one status interval. */
class CheckpointRequestTest extends FourReplicas {

    /** The last byte of each replica's result. */
    private static List<Integer> ask(LoopbackCluster of, int... replicas) {
        int before = of.replies().size();
        of.requestCheckpoint(0, replicas);
        of.run();
        return of.replies().stream()
                .skip(before)
                .map(reply -> (int) reply.charAt(reply.length() - 1))
                .toList();
    }

    private List<Integer> ask() {
        return ask(cluster, 0, 1, 2, 3);
    }

    private long ordered() {
        return cluster.status(1).ordered().value();
    }

    @Test
    void anIdleClusterFillsUpToTheCheckpointThatItNames() {
        execute(5);

        assertThat(ask()).containsExactly(8, 8, 8, 8);

        assertThat(cluster.stable(1).value()).isEqualTo(8);
        assertThat(ordered()).isEqualTo(8);
        assertThat(cluster.executed(1)).as("the service sees no such request").hasSize(5);
    }

    @Test
    void withoutAnOperationSinceTheLastCheckpointThatOneWillDo() {
        assertThat(ask()).containsOnly(0);
        execute(3);

        assertThat(ask()).containsOnly(4);
        assertThat(ask()).containsOnly(4);
        assertThat(ask()).containsOnly(4);
        assertThat(ask()).as("at position 8, which is itself a checkpoint").containsOnly(4);
        assertThat(ordered()).isEqualTo(8);
    }

    @Test
    void aReplicaThatHasRestartedOrFetchedAStateNamesTheSameCheckpoint() {
        cluster.cutOff(3);
        execute(16);
        cluster.heal(3);
        cluster.tick(30);
        cluster.restart(2);
        cluster.tick(1);
        assertThat(ask()).containsExactly(16, 16, 16, 16);

        execute(1);
        cluster.restart(2);
        cluster.tick(1);

        assertThat(ask()).containsExactly(20, 20, 20, 20);
    }

    /** K = 64, with a view timeout that is shorter than the rest. */
    @Test
    void aClientGetsOneFillInThreeStatusIntervalsAndTheRestingPrimaryIsNotBlamed() {
        LoopbackCluster idle = new LoopbackCluster(
                ConfigAndKeys.of(Protocol.PBFT, 4, 4, Limits.defaults().with(Limit.VIEW_TIMEOUT, 100)));
        for (int round = 0; round < 5; round++) {
            idle.request(0, "write", 0, 1, 2, 3);
            idle.drain();
            ask(idle, 0, 1, 2, 3);
        }
        idle.tick(2);
        assertThat(idle.status(1).ordered().value()).isEqualTo(64 + 8);

        idle.tick(1);
        assertThat(idle.stable(1).value()).isEqualTo(128);
        idle.tick(10);
        assertThat(idle.status(1).view()).isEqualTo(View.ZERO);
        assertThat(idle.status(1).ordered().value()).isEqualTo(128);
    }

    /** More requests that each wait longer are a sign of load, whatever their kind. */
    @ParameterizedTest
    @EnumSource(names = {"OPERATION", "CHECKPOINT"})
    void aPrimaryThatOrdersMoreRequestsThanBeforeIsNotSlow(Request.Kind kind) {
        for (int tick = 0; tick < 10; tick++) {
            execute(1);
            cluster.tick(1);
        }
        for (int tick = 1; tick <= 30; tick++) {
            for (int client = 0; client < 2; client++) {
                if (kind == Request.Kind.CHECKPOINT) {
                    cluster.requestCheckpoint(client, 0, 1, 2, 3);
                } else {
                    cluster.request(client, "write", 0, 1, 2, 3);
                }
            }
            for (int replica = 0; replica < 4; replica++) {
                cluster.clock(replica, 100L * tick);
            }
            cluster.run();
            cluster.tick(1);
        }

        assertThat(cluster.status(1).view()).isEqualTo(View.ZERO);
    }

    @Test
    void aPrimaryThatDoesNotFillIsReplacedByOneThatDoes() {
        execute(1);
        cluster.lose((from, to, message) -> from == 0
                && message instanceof PrePrepare proposal
                && proposal.sequenceNumber().value() > 2);
        assertThat(ask()).containsOnly(4);
        cluster.tick(10);
        assertThat(cluster.status(1).view()).isEqualTo(View.ZERO);

        cluster.tick(5);

        assertThat(cluster.status(1).view()).isEqualTo(new View(1));
        assertThat(cluster.stable(1).value()).isEqualTo(4);
    }
}

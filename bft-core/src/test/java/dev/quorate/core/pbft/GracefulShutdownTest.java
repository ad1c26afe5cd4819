package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.ReqCheckpoint;
import dev.quorate.core.smr.Notice;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica that is closed first has the positions up to the next checkpoint filled. K = 4, L = 8. */
class GracefulShutdownTest extends FourReplicas {
    private List<Notice.ReadyToStop> ready() {
        return cluster.notices(Notice.ReadyToStop.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void allReachTheCheckpointAndHaveNothingToReplay(int stopping) {
        execute(5);

        cluster.prepareToStop(stopping);

        assertThat(ready()).containsExactly(new Notice.ReadyToStop(new SequenceNumber(8)));
        for (int replica = 0; replica < 4; replica++) {
            assertThat(cluster.status(replica).stable().value()).isEqualTo(8);
            assertThat(cluster.status(replica).ordered().value()).isEqualTo(8);
        }
    }

    @Test
    void atACheckpointNothingIsOrdered() {
        execute(4);

        cluster.prepareToStop(1);

        assertThat(ready()).hasSize(1);
        assertThat(cluster.status(0).ordered().value()).isEqualTo(4);
    }

    @Test
    void aRequestThatWasLostIsRepeated() {
        execute(1);
        cluster.lose((from, to, message) -> message instanceof ReqCheckpoint);
        cluster.prepareToStop(1);
        assertThat(ready()).isEmpty();

        cluster.lose((from, to, message) -> false);
        cluster.tick(1);

        assertThat(ready()).hasSize(1);
    }

    @Test
    void aFaultyReplicaGetsOneCheckpointInAnIdleInterval() {
        for (int request = 0; request < 10; request++) {
            SequenceNumber next = cluster.status(0).ordered().next();
            cluster.deliver(0, cluster.sealer(3, 0).seal(new ReqCheckpoint(new ReplicaId(3), next)));
            cluster.run();
        }

        assertThat(cluster.status(0).ordered().value()).isEqualTo(4);
    }

    /** Otherwise a faulty replica could hold up all requests, and the primary would be blamed. K = 64, P = 8. A marker gets to K in one step. */
    @Test
    void requestsGoBeforeNullBatchesAlsoWhenThePipelineIsShallow() {
        LoopbackCluster busy = new LoopbackCluster(ConfigAndKeys.pbft(4));
        for (long second = 0; second < 4; second++) { // Each takes longer than the first, which lowers the depth to 1.
            busy.request(0, "slow", 0, 1, 2, 3);
            busy.drain();
            busy.clock(0, 1000 * second);
            busy.run();
        }
        busy.lose((from, to, message) ->
                message instanceof Commit commit && commit.sequenceNumber().value() == 12);
        busy.deliver(0, busy.sealer(3, 0).seal(new ReqCheckpoint(new ReplicaId(3), new SequenceNumber(5))));
        busy.drain();
        assertThat(busy.status(0).ordered().value()).isEqualTo(5);

        busy.request(0, "waiting", 0, 1, 2, 3);
        busy.run();
        busy.lose((from, to, message) -> false);
        busy.tick(3);

        assertThat(busy.notices(Notice.RequestExecuted.class))
                .last()
                .extracting(Notice.RequestExecuted::sequenceNumber)
                .isEqualTo(new SequenceNumber(65));
    }
}

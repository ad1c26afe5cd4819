package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.pbft.LoopbackCluster;
import dev.quorate.core.smr.Notice;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Who has forgotten what it said waits for a checkpoint, and the primary is one of two faulty replicas. K = 4, L = 8. */
class RejoinWaitTest {
    private static final int PATIENCE = Limit.VIEW_TIMEOUT.defaultValue() / Limit.STATUS_INTERVAL.defaultValue();

    private static LoopbackCluster cluster(Protocol protocol, int replicas) {
        return cluster(protocol, replicas, 4, 8, Limit.PIPELINE_DEPTH.defaultValue());
    }

    private static LoopbackCluster cluster(Protocol protocol, int replicas, int interval, int window, int pipeline) {
        return new LoopbackCluster(ConfigAndKeys.of(
                protocol,
                replicas,
                1,
                Limits.defaults()
                        .with(Limit.CHECKPOINT_INTERVAL, interval)
                        .with(Limit.WINDOW, window)
                        .with(Limit.PIPELINE_DEPTH, pipeline)));
    }

    /** The last replica has forgotten everything, and its REJOIN is executed. What would end the epoch is lost. */
    private static void rejoin(LoopbackCluster cluster, int replicas) {
        cluster.lose((from, to, message) -> position(message) > 1);
        cluster.restartAmnesic(replicas - 1);
        cluster.tick(2); // In MinBFT it needs a new counter first.
        assertThat(cluster.notices(Notice.RejoinExecuted.class)).hasSize(replicas);
        assertThat(cluster.epoch(0)).isEqualTo(Epoch.FIRST);
    }

    /** That of a proposal. */
    private static long position(Message message) {
        return message instanceof PrePrepare proposal
                ? proposal.sequenceNumber().value()
                : message instanceof MinPrepare proposal
                        ? proposal.sequenceNumber().value()
                        : 0;
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 7", "MINBFT, 5"})
    @DisplayName("C6 without load a primary that proposes nothing is replaced, and the replica votes again")
    void c6ThePrimaryProposesNothing(Protocol protocol, int replicas) {
        LoopbackCluster cluster = cluster(protocol, replicas);
        rejoin(cluster, replicas);

        cluster.cutOff(0);
        cluster.lose((from, to, message) -> false);
        cluster.tick(6 * PATIENCE);

        assertThat(cluster.notices(Notice.ViewEntered.class)).isNotEmpty();
        assertThat(cluster.epoch(1).renewals()).isEqualTo(1);
        assertThat(cluster.status(replicas - 1).rejoining()).isEmpty();
    }

    /** The epoch ended for the same replica just before. The next end is more than a window away at level 2, and else at the next checkpoint. */
    @ParameterizedTest
    @CsvSource({"PBFT, 7, true, 12", "MINBFT, 5, true, 16", "PBFT, 7, false, 8", "MINBFT, 5, false, 12"})
    @DisplayName("C6 the primary is not suspected when the window is used up")
    void c6TheWindowOrTheEpochIsUsedUp(Protocol protocol, int replicas, boolean isLevel2, long executed) {
        ConfigAndKeys keys = ConfigAndKeys.of(
                protocol,
                replicas,
                1,
                Limits.defaults().with(Limit.CHECKPOINT_INTERVAL, 4).with(Limit.WINDOW, 8));
        LoopbackCluster cluster = new LoopbackCluster(isLevel2 ? keys.atLevel(2) : keys);
        cluster.restartAmnesic(replicas - 1);
        cluster.tick(5);
        assertThat(cluster.epoch(replicas - 1).renewals()).isEqualTo(1);
        cluster.tick(50); // A replica that has rejoined before has to wait.

        cluster.lose((from, to, message) -> message instanceof Checkpoint);
        cluster.restartAmnesic(replicas - 1);

        cluster.tick(3 * PATIENCE);

        assertThat(cluster.status(1).executed().value()).isEqualTo(executed);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"PBFT, 7", "MINBFT, 5"})
    @DisplayName("C6 the primary is not suspected while the services are busy")
    void c6TheServicesAreBusy(Protocol protocol, int replicas) {
        LoopbackCluster cluster = cluster(protocol, replicas);
        cluster.keepBusy();
        cluster.restartAmnesic(replicas - 1);

        cluster.tick(3 * PATIENCE);

        assertThat(cluster.notices(Notice.RejoinExecuted.class)).hasSize(replicas);
        assertThat(cluster.status(1).executed().value()).isZero();
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    /**
     * Without load no request is ordered before the checkpoint is stable, and null batches have to count as progress.
     */
    @ParameterizedTest
    @CsvSource({"PBFT,4,128,256,8", "PBFT,4,64,256,1", "MINBFT,3,128,256,8", "MINBFT,3,64,256,1"})
    @DisplayName("C6 a primary that orders null batches is not suspected, however long it takes to the checkpoint")
    void c6ItTakesLong(Protocol protocol, int replicas, int interval, int window, int pipeline) {
        LoopbackCluster cluster = cluster(protocol, replicas, interval, window, pipeline);
        cluster.restartAmnesic(replicas - 1);
        cluster.tick(200);
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    /** Eight null batches an interval became one where many proposals take longer than one, which is nearly everywhere. */
    @Test
    @DisplayName("C6 null batches for one that rejoins do not wait because requests would")
    void c6NullBatchesAreNotHeldBack() {
        LoopbackCluster cluster = cluster(Protocol.PBFT, 4, 64, 256, 8);
        long[] millis = {1_000};
        cluster.lose((from, to, message) -> {
            cluster.clock(0, ++millis[0]); // Each message takes up the CPU.
            return false;
        });
        cluster.restartAmnesic(3);
        cluster.tick(50);
        assertThat(cluster.epoch(3).renewals()).isEqualTo(1);
    }
}

package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.StatePart;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.state.StateImage;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replica 2 ends one epoch after another by rejoining without a reason. That must gain it nothing. K = 4, L = 8. */
class AcrossEpochsTest extends FourReplicas {
    private static final int PATIENCE = Limit.VIEW_TIMEOUT.defaultValue() / Limit.STATUS_INTERVAL.defaultValue();

    /** Ends the epoch before a status interval has passed. */
    private void endEpoch() {
        long before = cluster.epoch(0).renewals();
        if (before > 0) {
            // A replica that has rejoined before has to wait: twice as long each time, and after epochs with a laggard.
            cluster.tick(50 << Math.max(Math.min(4, before - 1), before - 3));
        }
        Bytes nonce = Digest.sha256(Steps.bytes("nonce " + before)).toBytes();
        Rejoin rejoin = new Rejoin(new ReplicaId(2), 1, 0, nonce, Bytes.EMPTY);
        for (int batches = 0; batches < 50 && cluster.epoch(0).renewals() == before; batches++) {
            cluster.deliver(
                    cluster.status(0).primary().value(), cluster.sealer(2, 0).seal(rejoin));
            cluster.run();
            if (cluster.epoch(0).renewals() == before) {
                execute(1);
            }
        }
        assertThat(cluster.epoch(0).renewals()).isEqualTo(before + 1);
    }

    @Test
    @DisplayName("P5 each epoch begins with the next primary, without a suspicion or a timeout")
    void p5TheFirstPrimaryRotates() {
        for (int epoch = 1; epoch <= 5; epoch++) {
            endEpoch();
            execute(1);
            for (int replica = 0; replica < 4; replica++) {
                assertThat(cluster.status(replica).primary().value()).isEqualTo(epoch % 4);
                assertThat(cluster.executed(replica)).hasSize(requests());
            }
        }
        assertThat(cluster.notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    @Test
    @DisplayName("N2 a first primary that is known to be down costs no timeout")
    void n2ADeadFirstPrimaryCostsNoTimeout() {
        cluster.cutOff(1);
        cluster.lose((from, to, message) -> message.type() == MessageType.VIEW_CHANGE);
        endEpoch();
        for (int replica : new int[] {0, 2, 3}) {
            cluster.deliverDisconnect(replica, 1); // Before a quorum has reached its view.
        }
        cluster.lose((from, to, message) -> false);
        cluster.tick(PATIENCE / 2);
        assertThat(cluster.notices(Notice.ViewEntered.class)).hasSize(3);
        assertThat(cluster.status(0).view())
                .as("replica 0 goes on with its tenure")
                .isEqualTo(new View(4));
    }

    @Test
    @DisplayName("V9 a timeout that has doubled stays so in the next epoch")
    void v9TheTimeoutOutlivesTheEpoch() {
        // A request outlives the tenures of all replicas.
        cluster.lose((from, to, message) -> message.type() == MessageType.PRE_PREPARE
                && cluster.status(from).view().number() < 4);
        cluster.request(1, "late", 0, 1, 2, 3);
        cluster.tick(4 * PATIENCE + 1);
        assertThat(cluster.status(1).view()).isEqualTo(new View(4));
        cluster.lose((from, to, message) -> false);

        endEpoch();
        cluster.tick(1);

        cluster.cutOff(1);
        cluster.request(1, "waits", 0, 2, 3);
        cluster.tick(2 * PATIENCE - 1);
        assertThat(cluster.executed(0)).doesNotContain("waits");
        cluster.tick(1);
        assertThat(cluster.executed(0)).contains("waits");
    }

    @Test
    @DisplayName("N12 a replica catches up although each epoch is too short for its state transfer")
    @Tag("slow")
    void n12ATransferOutlivesTheEpoch() {
        int chunks = 6;
        cluster.cutOff(3);
        for (int i = 0; i < chunks; i++) {
            cluster.request(1, String.valueOf(i).repeat(StateImage.CHUNK_BYTES), 0);
            cluster.run();
        }
        execute(12);
        AtomicInteger arrived = new AtomicInteger();
        cluster.lose((from, to, message) -> message instanceof StatePart part
                && part.content().length() == StateImage.CHUNK_BYTES
                && arrived.incrementAndGet() > 2);
        cluster.heal(3);

        for (int epoch = 0; epoch < chunks; epoch++) {
            arrived.set(0);
            endEpoch();
            cluster.tick(1);
        }

        assertThat(cluster.executed(3)).hasSize(chunks + requests()).isEqualTo(cluster.executed(0));
    }
}

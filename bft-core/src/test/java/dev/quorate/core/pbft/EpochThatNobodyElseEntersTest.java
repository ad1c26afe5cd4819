package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.Committed;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.PrePrepare;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.message.Stable;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

/**
 * A REJOIN at position 1 and a change at position 2 both end the epoch at 4, and the change wins. Replica 3 executes only
 * the REJOIN, and then fetches the state at 4 from a peer that is still in the old epoch. K = 4, L = 8.
 */
class EpochThatNobodyElseEntersTest extends FourReplicas {
    @Test
    @DisplayName("a replica that fetches the last state of an epoch enters only the epoch that follows it")
    void followsTheChange() {
        List<String> entered = new ArrayList<>();
        cluster.listenForEntries(replica -> {
            if (replica == 3) {
                entered.add(cluster.epoch(3).toString());
            }
        });
        sayRejoinWithoutReason();
        endEpochWhileReplica3IsSlow();

        assertThat(entered).containsExactly("epoch 1");
    }

    @Test
    @DisplayName("it may crash while its service restores that state, and the three correct replicas still serve")
    void crashesMeanwhile() {
        List<Runnable> restarts = new ArrayList<>();
        cluster.restoreSlowly(3);
        cluster.listenForEntries(replica -> {
            if (replica == 3 && restarts.isEmpty()) {
                restarts.add(cluster.backup(3)); // It crashes here: nothing that follows is stored or sent.
                cluster.cutOff(3);
            }
        });
        sayRejoinWithoutReason();
        endEpochWhileReplica3IsSlow();
        cluster.restoreAtLast(3);
        restarts.forEach(Runnable::run);
        cluster.heal(3);
        cluster.tick(300);
        cluster.disconnect(0);

        cluster.request(2, "later", 1, 2);
        cluster.tick(1_000);

        assertThat(cluster.executed(1))
                .as("replica 1 is in %s, replica 3 in %s", cluster.epoch(1), cluster.epoch(3))
                .contains("later");
    }

    private void sayRejoinWithoutReason() {
        Bytes nonce = Digest.sha256(Steps.bytes("nonce")).toBytes();
        cluster.deliver(0, cluster.sealer(0, 0).seal(new Rejoin(new ReplicaId(0), 1, 0, nonce, Bytes.EMPTY)));
    }

    private void endEpochWhileReplica3IsSlow() {
        ClusterConfig inForce = cluster.config(0);
        ClusterConfig next =
                ClusterChange.of(inForce).limit(Limit.PIPELINE_DEPTH, 3).next();
        cluster.change(
                1, SignedChange.of(inForce, next, List.of(keys.replica(1), keys.replica(2), keys.replica(3))), 0);

        cluster.lose((from, to, message) -> switch (to) {
            // It hears nothing of the positions 2 to 4, apart from the CHECKPOINTs.
            case 3 ->
                message instanceof Handover
                        || message instanceof Committed
                        || (message instanceof PrePrepare proposal
                                && proposal.sequenceNumber().value() > 1);
            // It stays in the old epoch, and so serves the state there.
            case 0 -> message instanceof Handover || message instanceof Checkpoint || message instanceof Stable;
            default -> false;
        });
        cluster.run();
        assertThat(cluster.epoch(1).number()).isEqualTo(1);
        assertThat(cluster.status(3).executed().value()).isEqualTo(1);
        cluster.tick(10);

        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
    }
}

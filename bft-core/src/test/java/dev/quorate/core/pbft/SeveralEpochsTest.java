package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterChange;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SignedChange;
import dev.quorate.core.message.Handover;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import dev.quorate.crypto.Digest;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The configuration changes, replicas rejoin, and others are away or restart meanwhile. K = 4, L = 8. */
class SeveralEpochsTest extends FourReplicas {
    /** Administrators have signed a change, which the cluster is told about. */
    private void change(int pipelineDepth) {
        ClusterConfig inForce = cluster.config(0);
        ClusterConfig next = ClusterChange.of(inForce)
                .limit(Limit.PIPELINE_DEPTH, pipelineDepth)
                .next();
        cluster.change(
                1,
                SignedChange.of(inForce, next, List.of(keys.replica(0), keys.replica(1), keys.replica(2))),
                0,
                1,
                2,
                3);
    }

    /** An epoch ends for a replica that says REJOIN without a reason, while replica 3 is away. */
    private void renew(int replica) {
        Bytes nonce = Digest.sha256(Steps.bytes("nonce of " + replica)).toBytes();
        Rejoin rejoin = new Rejoin(new ReplicaId(replica), 1, 0, nonce, Bytes.EMPTY);
        cluster.deliver(
                cluster.status(0).primary().value(), cluster.sealer(replica, 0).seal(rejoin));
        cluster.run();
    }

    /** All are in the same epoch, and a replica is needed there. */
    private void assertCounts(int replica, long number, long renewals) {
        for (int each = 0; each < 4; each++) {
            assertThat(cluster.epoch(each).number()).isEqualTo(number);
            assertThat(cluster.epoch(each).renewals()).isEqualTo(renewals);
        }
        cutOffABackup();
        execute(1);
        assertThat(cluster.executed(replica)).hasSize(requests()).isEqualTo(cluster.executed(0));
    }

    @Test
    @DisplayName(
            "R2 a replica rejoins although the configuration changes before its turn: it asks again in the next epoch")
    void r2AChangeWhileAReplicaRejoins() {
        execute(1);
        cluster.restartAmnesic(3);
        change(3);
        cluster.run();
        assertThat(cluster.epoch(0).number()).isEqualTo(1);
        assertThat(cluster.status(3).rejoining()).isPresent();
        cluster.tick(60);
        assertThat(cluster.config(3).limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(3);
        assertCounts(3, 1, 1);
    }

    /** Each epoch that it has to go through costs it a start, and nobody keeps how all of them ended. */
    @Test
    @DisplayName(
            "N12 who was away while others rejoined is told how the last of these epochs ended, and goes there at once")
    void n12AwayForSeveralRenewals() {
        cluster.cutOff(3);
        for (int replica = 0; replica < 3; replica++) {
            execute(1);
            renew(replica);
        }
        assertThat(cluster.epoch(0).renewals()).isEqualTo(3);
        AtomicInteger left = new AtomicInteger();
        cluster.listen((from, message) -> left.addAndGet(from == 3 && message instanceof Handover ? 1 : 0));
        cluster.heal(3);
        cluster.tick(60);
        assertThat(left).hasValue(1);
        assertCounts(3, 0, 3);
    }

    /** The configuration of the first epoch is all that it has, or what it has is of use no more. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("R2 who was away while the configuration changed between others' rejoining follows, with its disk or"
            + " without")
    void r2AwayForChangesAndRenewals(boolean losesItsDisk) {
        cluster.cutOff(3);
        execute(1);
        renew(0);
        change(3);
        cluster.run();
        renew(1);
        passOver(3);
        change(4);
        cluster.run();
        renew(2);
        assertThat(cluster.epoch(0).number()).isEqualTo(2);
        cluster.heal(3);
        if (losesItsDisk) {
            cluster.restartAmnesic(3);
        }
        cluster.tick(100);
        assertThat(cluster.config(3).limits().get(Limit.PIPELINE_DEPTH)).isEqualTo(4);
        assertCounts(3, 2, losesItsDisk ? 2 : 1);
    }

    /** It has a quorum of the old keys only, so what it is shown of later epochs means nothing to it. */
    @Test
    @DisplayName("K1 a replica that was away for more changes than others keep stays where it is")
    void k1TooManyChanges() {
        cluster.cutOff(3);
        for (int depth = 1; depth <= 17; depth++) {
            change(depth);
            cluster.run();
            passOver(3);
        }
        assertThat(cluster.epoch(0).number()).isEqualTo(17);
        cluster.heal(3);
        cluster.tick(60);
        assertThat(cluster.epoch(3).number()).isZero();
    }

    @Test
    @DisplayName("C2 all restart in a later epoch: each is where it was")
    void c2AllRestartInALaterEpoch() {
        execute(2);
        change(3);
        cluster.run();
        renew(0);
        execute(3);
        for (int replica = 0; replica < 4; replica++) {
            cluster.restart(replica);
            assertThat(cluster.config(replica)).isEqualTo(cluster.config(0));
        }
        cluster.tick(2 * LoopbackCluster.REPAIR_TICKS);
        assertCounts(3, 1, 1);
        assertThat(cluster.notices(Notice.Diverged.class)).isEmpty();
    }
}

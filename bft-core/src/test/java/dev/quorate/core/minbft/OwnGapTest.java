package dev.quorate.core.minbft;

import static dev.quorate.core.ReplicaHealth.READY;
import static dev.quorate.core.ReplicaHealth.REPAIRING;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClusterHealth;
import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.driver.TestStore;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.smr.Event;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Nobody counts the votes behind a gap in a stream. So their sender is not ready, although it keeps up. */
final class OwnGapTest extends History {
    @BeforeEach
    void beginWithOneRequest() {
        begin(3);
        cluster.execute(1);
    }

    private void assertThatReplica2Becomes(ReplicaHealth health) {
        cluster.tick(30);
        assertThat(cluster.machines()).extracting(Machine::health).containsExactly(READY, READY, health);
    }

    private boolean goesOnWithoutReplica1() {
        cluster.cutOff(1);
        cluster.execute(1);
        cluster.tick(50);
        return machine(0).executed.size() == cluster.requests();
    }

    @Test
    void aReplicaWhoseVotesNobodyCountsIsNotReady() {
        machine(2).loseOneMessage();
        machine(2).restart();
        assertThatReplica2Becomes(REPAIRING);

        cluster.execute(3 * Cluster.WINDOW);
        machine(2).restart();
        assertThatReplica2Becomes(REPAIRING);
        assertThat(machine(2).executed).hasSize(cluster.requests());
        assertThat(goesOnWithoutReplica1()).isFalse();
    }

    @Test
    void theProbesOfItsPeersAllowNoStop() {
        ConfigAndKeys keys = ConfigAndKeys.of(Protocol.MINBFT, 3, 1, Limits.defaults());
        cluster = new Cluster(rules, new Keys(keys), List.of(0, 1, 2));
        assertThatReplica2Becomes(READY);
        assertThatProbesAllowAStop(true, true, true);

        machine(2).loseOneMessage();
        machine(2).restart();
        cluster.execute(1);
        assertThatReplica2Becomes(REPAIRING);
        assertThatProbesAllowAStop(false, false, true);
    }

    private void assertThatProbesAllowAStop(Boolean... expected) {
        cluster.machines().forEach(Machine::crossCheck);
        cluster.tick(10);
        assertThat(cluster.machines())
                .extracting(each -> ClusterHealth.mayStop(cluster.first, each.reportedStatus()))
                .containsExactly(expected);
    }

    @Test
    void itIsReadyOnceItHasRejoined() {
        machine(2).loseOneMessage();
        machine(2).restart();
        assertThatReplica2Becomes(REPAIRING);

        machine(2).forget();
        cluster.tick(110);
        assertThatReplica2Becomes(READY);
        assertThat(goesOnWithoutReplica1()).isTrue();
    }

    @Test
    void itIsReadyOnceAPeerHasGivenItTheMessage() {
        TestStore earlier = machine(2).store.copy();
        cluster.execute(1);
        cluster.lose((from, to, type) -> type == MessageType.FETCH_LOG);
        machine(2).store = earlier;
        machine(2).restart();
        assertThatReplica2Becomes(REPAIRING);

        // The replica must get its own vote before the PREPARE, or it would vote again.
        cluster.lose((from, to, type) -> type == MessageType.MIN_PREPARE);
        cluster.tick(30);
        cluster.lose((from, to, type) -> false);
        assertThatReplica2Becomes(READY);
        assertThat(goesOnWithoutReplica1()).isTrue();
    }

    @Test
    void aUiThatIsUnderWayLeavesNoGapEvenInACrash() {
        machine(2).hold(Event.Certified.class);
        cluster.execute(1);
        assertThat(machine(2).core().protocol().voting().needsRepair()).isFalse();

        machine(2).restart();
        machine(2).release();
        assertThatReplica2Becomes(READY);
        assertThat(goesOnWithoutReplica1()).isTrue();
    }
}

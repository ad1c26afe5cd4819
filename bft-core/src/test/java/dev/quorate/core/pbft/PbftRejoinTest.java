package dev.quorate.core.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.Commit;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.StableCertificate;
import dev.quorate.core.message.ViewChange;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Verified;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica of PBFT that has forgotten what it said takes part again in the next epoch. K = 4, L = 8. */
class PbftRejoinTest extends FourReplicas {
    /** Replica 3 is needed from now on, and has executed all that the others have. */
    private void assertCounts() {
        assertThat(cluster.status(3).rejoining()).isEmpty();
        assertThat(cluster.epoch(3)).isEqualTo(cluster.epoch(0));
        int backup = cutOffABackup();
        execute(5);
        assertThat(cluster.executed(3)).hasSize(requests()).isEqualTo(cluster.executed(0));
        cluster.heal(backup);
    }

    private void assertRenewed(long times) {
        for (int replica = 0; replica < 4; replica++) {
            assertThat(cluster.epoch(replica).renewals())
                    .as("epoch of replica %d", replica)
                    .isEqualTo(times);
        }
    }

    @Test
    @DisplayName(
            "C6 a replica without its disk says nothing but REJOIN in this epoch, and counts again in the next one")
    void c6AReplicaWithoutItsDiskRejoins() {
        execute(11);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);
        cluster.restartAmnesic(3);
        cluster.takeSent();
        execute(1);
        cluster.tick(30);
        assertThat(cluster.takeSent().stream().filter(said -> said.startsWith(new ReplicaId(3) + " ")))
                .containsExactlyInAnyOrder(new ReplicaId(3) + " REJOIN", new ReplicaId(3) + " STATUS");
        assertRenewed(0);

        cluster.lose((from, to, message) -> false);
        cluster.tick(30);
        assertRenewed(1);
        assertCounts();
    }

    /** Whatever it is that a replica is not told the first time, it is told again. */
    @ParameterizedTest
    @EnumSource(
            names = {
                "REJOIN",
                "PRE_PREPARE",
                "PREPARE",
                "COMMIT",
                "CHECKPOINT",
                "STABLE",
                "STATUS",
                "HANDOVER",
                "FETCH_COMMITTED",
                "COMMITTED",
                "FETCH_BATCH",
                "BATCH_BODY",
                "FETCH_STATE",
                "STATE_PART"
            })
    @DisplayName("C6 a replica rejoins although the first messages of one kind are lost on each link")
    @Tag("slow")
    void c6TheFirstMessagesAreLost(MessageType lost) {
        execute(11);
        cluster.restartAmnesic(3);
        Set<List<Object>> lostOnce = new HashSet<>();
        cluster.lose((from, to, message) -> message.type() == lost
                && lostOnce.add(List.of(from, to, cluster.epoch(from).renewals())));
        cluster.tick(60);
        cluster.lose((from, to, message) -> false);
        assertRenewed(1);
        assertCounts();
    }

    /** It has asked already, and its REJOIN is executed. That epoch ends for a life that it does not know of. */
    @Test
    @DisplayName("C6 a replica that loses its disk while it rejoins begins that anew")
    void c6ASecondLossWhileRejoining() {
        execute(11);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);
        cluster.restartAmnesic(3);
        cluster.tick(3);
        assertThat(cluster.notices(Notice.RejoinExecuted.class)).isNotEmpty();
        cluster.restartAmnesic(3);
        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
        assertRenewed(2);
        assertCounts();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @DisplayName("C3 a replica that restarts while it rejoins, with what it has by then, rejoins nevertheless")
    void c3ARestartWhileRejoining(boolean afterItsRejoin) {
        execute(11);
        cluster.lose((from, to, message) ->
                message.type() == (afterItsRejoin ? MessageType.CHECKPOINT : MessageType.REJOIN));
        cluster.restartAmnesic(3);
        cluster.tick(3);
        cluster.restart(3);
        assertThat(cluster.status(3).rejoining()).isPresent();
        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
        assertCounts();
        cluster.restart(3);
        assertThat(cluster.status(3).rejoining()).as("it remembers again").isEmpty();
    }

    @Test
    @DisplayName("C6 the primary without its disk does not propose: the others go on without it")
    void c6ThePrimaryWithoutItsDisk() {
        execute(5);
        cluster.restartAmnesic(0);
        for (int replica = 1; replica < 4; replica++) {
            cluster.deliverDisconnect(replica, 0);
        }
        cluster.tick(60);
        execute(1);
        cluster.tick(3);
        assertRenewed(1);
        assertThat(cluster.status(0).rejoining()).isEmpty();
        assertThat(cluster.executed(0)).hasSize(6).isEqualTo(cluster.executed(1));
    }

    /**
     * Replica 1 rejoins. The epoch ends at 4, and 0 does not get that far. The others have a state from there, and have
     * forgotten in a restart what was committed. The next view is that of replica 1, which cannot begin it.
     */
    @Test
    @DisplayName("C5 the epoch ends although the last batch is missing somewhere, and the next primary is the one that"
            + " rejoins")
    void c5TheLastBatchOfTheEpochIsMissing() {
        cluster = new LoopbackCluster(keys);
        long last = 2; // The marker.
        cluster.lose((from, to, message) -> to == 0
                && message instanceof Commit commit
                && commit.sequenceNumber().equals(new SequenceNumber(last)));
        cluster.restartAmnesic(1);
        cluster.tick(1);
        assertThat(cluster.status(0).executed()).isEqualTo(new SequenceNumber(last - 1));
        assertThat(cluster.status(2).executed()).isEqualTo(new SequenceNumber(4));
        for (int replica = 2; replica < 4; replica++) {
            cluster.restart(replica);
            cluster.deliverDisconnect(replica, 0);
            cluster.deliverConnect(replica, 0);
        }
        cluster.lose((from, to, message) -> false);
        cluster.tick(200);
        assertRenewed(1);
        assertThat(cluster.status(1).rejoining()).isEmpty();
    }

    @Test
    @DisplayName("C7 with more than f replicas without memory nothing goes on, and they say so")
    void c7TooManyWithoutMemory() {
        execute(5);
        cluster.restartAmnesic(2);
        cluster.restartAmnesic(3);
        cluster.tick(30);
        cluster.request(0, "more", 0, 1, 2, 3);
        cluster.tick(30);
        assertThat(cluster.executed(0)).hasSize(5);
        assertRenewed(0);
        assertThat(cluster.notices(Notice.TooManyRejoin.class)).isNotEmpty();
    }

    /** A memory that is there again by the time of the next failure is what all of this is for. */
    @Test
    @DisplayName("C7 all replicas lose their disks, one after the other: nothing that was executed is lost")
    void c7AllLoseTheirDisksInTurn() {
        for (int replica = 0; replica < 4; replica++) {
            execute(3);
            cluster.restartAmnesic(replica);
            cluster.tick(60);
            assertRenewed(replica + 1);
        }
        for (int replica = 0; replica < 4; replica++) {
            cluster.restart(replica);
        }
        cluster.tick(3);
        assertCounts();
    }

    // --- what it said before

    /** That of replica 3 for a view, kept back by somebody since before it lost its disk. */
    private Verified<ViewChange> kept(int view) {
        return keys.replicaSealer(3)
                .seal(new ViewChange(new ReplicaId(3), new View(view), StableCertificate.INITIAL, List.of()));
    }

    @Test
    @DisplayName("H3 a VIEW-CHANGE from before its sender forgot everything does not count once it takes part again")
    void h3AnOldViewChangeDoesNotCount() {
        execute(3);
        cluster.tick(30); // The tenure of replica 0 is over, so that replicas 1 and 2 are next.
        cluster.restartAmnesic(3);
        cluster.tick(40);
        assertRenewed(1);
        cluster.deliver(2, kept(2));
        cluster.cutOff(1);
        cluster.cutOff(3);
        cluster.deliverDisconnect(0, 1);
        cluster.deliverDisconnect(2, 1);
        cluster.tick(5);
        // Without it, there is no quorum of VIEW-CHANGEs.
        assertThat(cluster.status(2).view()).isEqualTo(new View(2));
        assertThat(cluster.notices(Notice.ViewEntered.class))
                .allMatch(entered -> entered.view().equals(new View(1)));
    }

    /** The replica left for view 5 alone and then forgot everything. Its next VIEW-CHANGE is for a lower view. */
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    @DisplayName("H3 a VIEW-CHANGE from before its sender forgot everything does not stand in the way of its next one")
    void h3AnOldViewChangeDoesNotKeepANewOneFromCounting(int left) {
        execute(6);
        // Two wish for another view, and only replica 3 hears of it: it leaves alone.
        for (int replica = 0; replica < 2; replica++) {
            cluster.deliver(
                    3, keys.replicaSealer(replica).seal(new ReqViewChange(new ReplicaId(replica), new View(left))));
        }
        cluster.run();
        assertThat(cluster.status(3).view()).isEqualTo(new View(left));
        cluster.restartAmnesic(3);
        cluster.tick(40);
        assertRenewed(1);
        // Without the primary, the others need it.
        cluster.disconnect(0);
        cluster.request(1, "after", 1, 2, 3);
        cluster.tick(2);
        for (int replica = 1; replica < 4; replica++) {
            assertThat(cluster.status(replica).view()).isEqualTo(new View(1));
            assertThat(cluster.executed(replica)).hasSize(7).endsWith("after");
        }
        assertThat(cluster.notices(Notice.Equivocation.class)).isEmpty();
    }

    /** It enters the view that began with its own VIEW-CHANGE, which it has forgotten, and is needed at once. */
    @Test
    @DisplayName("H3 a replica rejoins although the view began with what it has forgotten")
    void h3AViewThatBeganWithWhatIsForgotten() {
        execute(3);
        cluster.disconnect(0);
        cluster.run();
        cluster.heal(0);
        execute(1);
        cluster.tick(20);
        assertThat(cluster.status(0).view()).isEqualTo(new View(1));
        cluster.restartAmnesic(3);
        cluster.tick(40);
        assertRenewed(1);
        assertCounts();
    }

    /** After a restart the replica would take itself for one that has left for that view. */
    @Test
    @DisplayName(
            "H3 who is shown its own VIEW-CHANGE of an earlier life while it learns does not go back to that later")
    void h3ItsOwnOldViewChangeIsNotKept() {
        execute(3);
        cluster.lose((from, to, message) -> message.type() == MessageType.CHECKPOINT);
        cluster.restartAmnesic(3);
        cluster.tick(3);
        cluster.deliver(3, kept(5));
        cluster.tick(3);
        cluster.restart(3);
        cluster.lose((from, to, message) -> false);
        cluster.tick(60);
        cluster.restart(3);
        assertThat(cluster.status(3).view()).isEqualTo(cluster.epoch(3).firstView(4));
        assertCounts();
    }
}

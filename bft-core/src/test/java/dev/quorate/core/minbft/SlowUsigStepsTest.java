package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Event;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a replica does while it waits for its USIG, and how few UIs it needs. */
final class SlowUsigStepsTest extends History {
    @Test
    void requestsThatArriveWhileTheUsigIsBusyMakeOneBatch() {
        begin(3);
        machine(0).hold(Event.Certified.class);
        cluster.execute(6);

        machine(0).release();
        cluster.tick(1);

        assertThat(said(machine(0), MinPrepare.class))
                .extracting(prepare -> prepare.batch().orElseThrow().requests().size())
                .containsExactly(1, 5);
    }

    @Test
    void aNewPrimaryProposesNothingAgainThatItHasSeenCommitted() {
        begin(3);
        cluster.execute(3);

        replacePrimary();

        assertThat(said(machine(1), MinPrepare.class))
                .extracting(prepare -> prepare.sequenceNumber().value())
                .containsExactly(4L);
        assertThat(machine(2).executed).hasSize(4);
    }

    @Test
    void aBackupThatMissedASkippedBatchGetsItWithoutWaitingForAnIdleStatus() {
        begin(3);
        cluster.lose((from, to, type) -> to == 2 && type == MessageType.MIN_PREPARE && from == 0);
        cluster.execute(1);
        cluster.cutOff(0);
        List.of(1, 2).forEach(id -> machine(id).handle(new Event.PeerDisconnected(new ReplicaId(0))));
        cluster.run();

        cluster.tick(3);

        assertThat(said(machine(1), MinPrepare.class)).isEmpty();
        assertThat(machine(2).executed).containsExactly("op1");
    }

    @Test
    void aPeerThatKeepsSayingThatItIsBehindGetsOneStatusInAnInterval() {
        begin(3, 0, 1);
        cluster.execute(1);
        cluster.tick(2);
        machine(1).sent.clear();

        MinStatus behind = new MinStatus(
                new ReplicaId(2), View.ZERO, false, SequenceNumber.ZERO, SequenceNumber.ZERO, List.of(0L, 0L, 0L));
        cluster.tell(1, Collections.nCopies(20, seal(behind)));

        assertThat(sent(machine(1), MinStatus.class)).hasSize(1);
    }

    @Test
    void theDraftThatTheUsigHasOutlivesStableCheckpointsAndACrash() {
        begin(3);
        machine(2).hold(Event.Certified.class);
        cluster.execute(Cluster.INTERVAL + 1);
        assertThat(machine(2).status().stable().value()).isEqualTo(Cluster.INTERVAL);

        machine(2).restart();
        machine(2).release();
        cluster.tick(20);
        cluster.cutOff(1);
        cluster.execute(1);
        cluster.tick(5);

        assertThat(machine(0).executed).as("the vote of replica 2 counts").hasSize(Cluster.INTERVAL + 2);
    }

    @Test
    void aSlowBackupDropsTheVotesThatAStableCheckpointCovers() {
        begin(3);
        machine(2).hold(Event.Certified.class);
        cluster.execute(Cluster.INTERVAL + 1);

        machine(2).release();

        assertThat(votesOf(2)).containsExactly(1L, Cluster.INTERVAL + 1L);
    }

    @Test
    void aSlowBackupVotesFirstWhereItsVoteIsNeeded() {
        begin(3);
        machine(2).hold(Event.Certified.class);
        cluster.execute(2);
        cluster.cutOff(1);
        cluster.execute(1);

        machine(2).release();

        assertThat(votesOf(2)).containsExactly(1L, 3L, 2L);
    }

    @Test
    void aReplicaThatLeavesItsViewDropsTheVotesThatWait() {
        begin(3);
        machine(2).hold(Event.Certified.class);
        cluster.execute(3);
        cluster.cutOff(0);
        List.of(1, 2).forEach(id -> machine(id).handle(new Event.PeerDisconnected(new ReplicaId(0))));
        cluster.run();

        machine(2).release();

        assertThat(votesOf(2)).containsExactly(1L);
        assertThat(said(machine(2), MinViewChange.class)).hasSize(1);
    }

    @Test
    void theViewTimeoutAllowsForEightUis() {
        begin(3);
        cluster.machines().forEach(machine -> machine.uiTime = Duration.ofMillis(250));
        cluster.execute(1);
        machine(0).hold(Event.Certified.class);
        cluster.execute(1);

        cluster.tick(29);
        assertThat(sent(machine(1), ReqViewChange.class)).isEmpty();

        cluster.tick(2);
        assertThat(sent(machine(1), ReqViewChange.class)).isNotEmpty();
    }

    @Test
    void oneUiThatWasHeldUpDoesNotCountAndADeclaredTimeAlwaysDoes() {
        UiTime time = new UiTime(Duration.ofMillis(100));
        List.of(10, 5_000, 10).forEach(millis -> time.add(Duration.ofMillis(millis)));
        assertThat(time.millis()).isEqualTo(100);

        time.add(Duration.ofMillis(300));
        assertThat(time.millis()).isEqualTo(300);
    }

    @Test
    void aReplicaLeavesItsEpochOnlyWithTheMessageOfItsLastUi() {
        begin(5);
        machine(3).hold(Event.Certified.class);
        machine(4).forget();
        cluster.tick(5);
        assertThat(machine(0).config().epoch().isFirst()).isFalse();
        assertThat(machine(3).config().epoch().isFirst()).isTrue();

        machine(3).release();
        cluster.tick(20);
        List.of(0, 2).forEach(cluster::cutOff);
        cluster.execute(1);
        cluster.tick(20);

        assertThat(machine(1).executed).as("the vote of replica 3 counts").containsExactly("op1");
    }

    private void replacePrimary() {
        cluster.cutOff(0);
        cluster.execute(1);
        cluster.tick(15);
    }

    private List<Long> votesOf(int replica) {
        return said(machine(replica), MinCommit.class).stream()
                .map(commit -> commit.prepare().sequenceNumber().value())
                .toList();
    }
}

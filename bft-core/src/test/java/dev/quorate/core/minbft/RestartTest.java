package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.crypto.Bytes;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A replica goes on with what is in its store. */
final class RestartTest extends History {
    /** What makes a checkpoint stable, and brings its state. */
    private static final Set<MessageType> CHECKPOINTS =
            Set.of(MessageType.MIN_STATUS, MessageType.CHECKPOINT, MessageType.STABLE, MessageType.STATE_PART);

    private void assertThatAllHaveExecuted() {
        cluster.tick(10);
        assertThat(cluster.machines())
                .allSatisfy(machine -> assertThat(machine.executed).hasSize(cluster.requests()));
    }

    @Test
    void c1ReplicasRestartOneAfterTheOtherWhereverTheyAre() {
        begin(3);
        for (int i = 0; i < 50; i++) {
            cluster.execute(1);
            machine(i % 3).restart();
            cluster.tick(2);
        }
        assertThatAllHaveExecuted();
    }

    /** The checkpoint is stable by the word of the others, and a restart finds an older state: it needs the streams from there. */
    @Test
    void c4AReplicaWhoseStatesAreLateDoesNotVoteAnewAfterARestart() {
        begin(3);
        for (int i = 0; i < 8; i++) {
            machine(2).hold(Event.SnapshotTaken.class);
            cluster.execute(12 + 3 * i);
            machine(2).restart();
            machine(2).release();
            cluster.tick(3);
        }
        cluster.cutOff(1);
        cluster.execute(5);
        assertThat(machine(2).executed).hasSize(cluster.requests());
    }

    /** They have states beyond the stable checkpoint, and others begin with that one: what follows it must not be gone. */
    @Test
    void t1AReplicaWithOnlyTheStableStateCanFollowPeersRestartedWithLaterStates() {
        begin(3);
        cluster.execute(12);
        cluster.cutOff(2);
        cluster.execute(14);
        cluster.lose((from, to, type) -> type == MessageType.CHECKPOINT);
        cluster.execute(8);
        assertThat(machine(1).status().stable().value()).isEqualTo(28);
        machine(0).restart();
        machine(1).restart();

        cluster.cutOff(0);
        cluster.heal(2);
        cluster.lose((from, to, type) -> false);
        cluster.tick(10);
        cluster.repeat();
        cluster.tick(20);

        assertThat(machine(2).executed).hasSize(cluster.requests());
    }

    private void tickUntilView(int replica, long view) {
        for (int i = 0; i < 200 && machine(replica).status().view().number() < view; i++) {
            cluster.tick(1);
        }
        assertThat(machine(replica).status().view()).isEqualTo(new View(view));
    }

    /**
     * Two vote in a view that began without the third one. The NEW-VIEW is forgotten, and one of them is lost for good: nobody
     * could judge the other one's votes any more.
     */
    @Test
    void aReplicaStoresTheBeginningOfEachViewThatItVotesIn() {
        begin(3);
        cluster.execute(1);
        cluster.cutOff(0);
        cluster.request();
        tickUntilView(2, 1);
        cluster.tick(10);
        cluster.execute(14);
        assertThat(machine(2).executed).hasSize(16);

        cluster.cutOff(1);
        cluster.heal(0);
        machine(2).restart();
        cluster.execute(1);
        cluster.tick(40);
        assertThat(machine(0).executed).hasSize(17).isEqualTo(machine(2).executed);
    }

    /** The others have moved on, and nobody but itself can show them the beginning of its stream. */
    @Test
    void undeliveredOwnMessagesStayStoredHoweverFarThePeersAdvance() {
        begin(3);
        cluster.execute(1);
        cluster.lose((from, to, type) -> from == 2);
        cluster.execute(40);
        cluster.lose((from, to, type) -> from == 2 && type == MessageType.MIN_COMMIT);
        cluster.tick(10);
        assertThat(machine(2).executed).hasSize(41);

        machine(2).restart();
        cluster.lose((from, to, type) -> false);
        cluster.tick(50);
        cluster.cutOff(1);
        cluster.execute(1);
        assertThat(machine(0).executed).hasSize(42).isEqualTo(machine(2).executed);
    }

    private void ask(long number, int... replicas) {
        for (int replica : replicas) {
            cluster.tell(replica, List.of(cluster.keys.request(cluster.first, number, Bytes.wrap(new byte[] {'x'}))));
        }
        cluster.tick(1);
    }

    /** The first primary gets the others' state, and no other news. They have left its view, and executed so much. */
    private void leaveBehind(int operations) {
        begin(3);
        ask(1, 0, 1, 2);
        cluster.cutOff(0);
        ask(2, 1, 2);
        tickUntilView(1, 1);
        for (int number = 3; number <= operations; number++) {
            ask(number, 1, 2);
        }
        cluster.lose((from, to, type) -> to == 0 && !CHECKPOINTS.contains(type));
        cluster.heal(0);
        cluster.tick(20);
        assertThat(machine(0).executed).hasSizeGreaterThanOrEqualTo(8);
    }

    @Test
    void c4APrimaryThatRestartsWithoutItsStateContinuesAfterItsOwnProposals() {
        begin(3);
        machine(0).hold(Event.SnapshotTaken.class);
        cluster.execute(Cluster.INTERVAL + 2);
        machine(0).restart();
        machine(0).release();
        cluster.tick(8);

        cluster.execute(1);

        assertThat(machine(2).executed).hasSize(cluster.requests());
        assertThat(machine(2).status().view()).isEqualTo(View.ZERO);
    }

    /** If it went on behind the state, its proposals would have a gap, and the next view would have to fill that. */
    @Test
    void aPrimaryThatWasLeftBehindProposesNothingMoreInItsView() {
        leaveBehind(8);
        assertThat(machine(0).status().view()).isEqualTo(View.ZERO);

        ask(9, 0);
        assertThat(said(machine(0), MinPrepare.class)).hasSize(1);

        cluster.lose((from, to, type) -> false);
        cluster.tick(20);
        assertThat(machine(0).executed).hasSize(9).isEqualTo(machine(1).executed);
    }

    /** What they sent to leave is forgotten, but the state says for which view they left last. */
    @Test
    void v8StateTransferTellsAReplicaItsPeersView() {
        leaveBehind(20);

        assertThat(machine(0).status().view()).isEqualTo(new View(1));
    }

    /** What it left the first view with lies far below that checkpoint. Without it, this replica would vote there again. */
    @Test
    void c5AReplicaThatKnowsOfACheckpointAndLacksItsStateStaysInItsView() {
        begin(3);
        cluster.execute(1);
        cluster.machines().forEach(machine -> machine.handle(new Event.PeerDisconnected(new ReplicaId(0))));
        cluster.machines().forEach(machine -> machine.handle(new Event.PeerConnected(new ReplicaId(0))));
        cluster.tick(5);
        cluster.execute(2);
        cluster.cutOff(2);
        cluster.execute(32);
        cluster.heal(2);
        cluster.lose((from, to, type) -> to == 2 && type != MessageType.MIN_STATUS && type != MessageType.STABLE);
        cluster.tick(40);
        assertThat(machine(2).status().stable().value()).isGreaterThanOrEqualTo(24);

        machine(2).restart();
        assertThat(machine(2).status().view()).isEqualTo(new View(1));

        cluster.lose((from, to, type) -> false);
        cluster.tick(10);
        cluster.cutOff(0);
        cluster.execute(2);
        assertThat(machine(2).executed).hasSize(37);
    }

    /** All leave the view of this primary. */
    private void replace(int primary) {
        cluster.machines().forEach(machine -> machine.handle(new Event.PeerDisconnected(new ReplicaId(primary))));
        cluster.machines().forEach(machine -> machine.handle(new Event.PeerConnected(new ReplicaId(primary))));
        cluster.tick(5);
    }

    /** The starts of that state lie beyond its VIEW-CHANGE, so it never handles that. */
    @Test
    void c5AReplicaThatLeavesAViewBeforeItHasAStateRestartsInTheLaterOne() {
        begin(3);
        replace(0);
        Set<MessageType> heard = Set.of(MessageType.MIN_STATUS, MessageType.STABLE, MessageType.REQ_VIEW_CHANGE);
        cluster.lose((from, to, type) -> type == MessageType.FETCH_STATE || (to == 0 && !heard.contains(type)));
        cluster.execute(12);
        cluster.tick(20);
        machine(0).restart();
        replace(1);
        assertThat(said(machine(0), MinViewChange.class)).hasSize(2);

        cluster.execute(40);
        cluster.tick(20);
        cluster.lose((from, to, type) -> to == 0 && !CHECKPOINTS.contains(type) && type != MessageType.COMMITTED);
        cluster.tick(20);
        assertThat(machine(0).executed).hasSizeGreaterThan(40);
        machine(0).notices.clear();
        machine(0).restart();

        assertThat(notices(machine(0), Notice.ViewLeft.class)).isEmpty();
        assertThat(machine(0).status().view()).isEqualTo(new View(2));
    }

    /** The disk is slow, so its VIEW-CHANGE waits. */
    @Test
    void c5AReplicaThatCrashesBeforeSendingItsViewChangeSendsItLater() {
        beginAs(2, 3);
        self().hold(Event.Certified.class);
        tell(prepare(0, 1, batch(1)));
        demand(1, 0, 1);
        tell(viewChange(0, 1), viewChange(1, 1));
        assertThat(said(self(), MinViewChange.class)).isEmpty();

        self().restart();
        self().release();
        cluster.tick(1);
        assertThat(said(self(), MinViewChange.class)).containsExactly(new MinViewChange(self().id, new View(1)));
    }

    /** It asked to rejoin with a new generation of its USIG. Then its store and its USIG were put back. */
    @Test
    void u4AReplicaThatRanOnceWithoutItsStoreTakesPartInTheEnd() {
        begin(3);
        cluster.execute(3);
        Runnable putBack = machine(2).backup();
        machine(2).forget();
        cluster.lose((from, to, type) -> type != MessageType.REJOIN);
        cluster.tick(3);
        cluster.lose((from, to, type) -> false);
        putBack.run();
        assertThatThrownBy(() -> cluster.tick(110)).hasMessageContaining("move the replica's store away");
        machine(2).forget();
        cluster.tick(110);
        assertThat(machine(0).config().epoch().renewals()).isEqualTo(2);

        cluster.cutOff(1);
        cluster.execute(5);
        assertThat(machine(2).executed).hasSize(8);
    }

    @Test
    void c5AReplicaThatRestartsBeforeItsNewViewGoesOnWithThat() {
        begin(3);
        cluster.execute(1);
        cluster.lose((from, to, type) -> type == MessageType.MIN_VIEW_CHANGE);
        cluster.cutOff(0);
        cluster.request();
        tickUntilView(1, 1);
        assertThat(said(machine(1), MinNewView.class)).isEmpty();

        machine(1).restart();
        machine(2).restart();
        cluster.lose((from, to, type) -> false);
        cluster.tick(2);
        cluster.repeat();
        assertThat(machine(1).status().view()).isEqualTo(new View(1));
        assertThat(machine(2).executed).hasSize(2);
    }

    @Test
    void c5APrimaryThatRestartsBeforeItsNewViewDoesNotFetchIt() {
        beginAs(1, 3);
        demand(1, 0, 2);
        self().restart();
        cluster.tick(2);

        assertThat(self().status().view()).isEqualTo(new View(1));
        assertThat(said(self(), MinNewView.class)).isEmpty();
        assertThat(said(self(), FetchLog.class)).isEmpty();
    }
}

package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.Checkpoint;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStarts;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.message.Stable;
import dev.quorate.core.message.StreamPosition;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Verified;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** From where on the streams matter is ordered once in a window, and what lies before is forgotten. */
final class StartsTest extends History {
    @Test
    void u12ACheckpointNamesEachStreamsFirstMessageForALaterPosition() {
        beginAs(2, 3);
        self().hold(Event.SnapshotTaken.class);
        for (int at = 1; at <= 6; at++) {
            tell(prepare(0, at, batch(at)));
        }
        self().release();

        assertThat(said(self(), Checkpoint.class))
                .singleElement()
                .satisfies(own -> assertThat(own.streams()).isEqualTo(from(5, 1, 5)));
    }

    @Test
    void g1AnotherStateAtACheckpointMakesNothingStable() {
        beginAs(2, 3);
        Checkpoint wrong = checkpoint(0, 4, fromTheBeginning(3)).message(); // Nobody has that state yet.
        for (int at = 1; at <= 4; at++) {
            tell(prepare(0, at, batch(at)));
        }

        tell(seal(wrong));
        assertThat(self().status().stable().value()).isZero();

        tell(checkpoint(1, 4, fromTheBeginning(3)));
        assertThat(self().status().stable().value()).isEqualTo(4);
    }

    /** Replica 0 leads, and executes all of this with replica 2. */
    private void propose(int last, List<StreamPosition> byFaulty, boolean marks) {
        for (int at = 1; at <= last; at++) {
            Batch batch = batch(at);
            if (marks && at % Cluster.WINDOW == 1 && at > 1) {
                long stable = self().status().stable().value();
                Verified<Checkpoint> word = sent(self(), Checkpoint.class).stream()
                        .filter(sent -> sent.message().sequenceNumber().value() == stable)
                        .findFirst()
                        .orElseThrow();
                batch = marks(checkpoint(0, stable, byFaulty), word);
            }
            tell(prepare(0, at, batch));
            if (at % Cluster.INTERVAL == 0) {
                tell(checkpoint(0, at, byFaulty));
            }
        }
    }

    /** It orders no starts, or only certificates in which its own CHECKPOINT keeps all streams from starting later. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void u6APrimaryThatDoesNotMoveTheStartsIsSuspectedAfterATerm(boolean ordersUselessOnes) {
        beginAs(2, 3);
        int last = 5 * Cluster.WINDOW;
        propose(last, fromTheBeginning(3), ordersUselessOnes);
        tell(checkpoint(1, last, from(last + 1, 1, last + 1)));
        Limits limits = cluster.first.limits();

        for (int tick = 0; tick < 3 * limits.get(Limit.VIEW_TIMEOUT) / limits.get(Limit.STATUS_INTERVAL); tick++) {
            cluster.tick(1);
            proposeNullBatch(++last);
        }
        assertThat(said(self(), MinStarts.class)).hasSize(1);
        assertThat(suspicions(0)).isEmpty();

        cluster.tick(1);
        assertThat(suspicions(0)).singleElement().asString().contains("starts");
    }

    @Test
    void overdueStartsCauseNoTrafficInAnIdleCluster() {
        beginAs(2, 3);
        int last = 5 * Cluster.WINDOW;
        propose(last, fromTheBeginning(3), false);
        tell(checkpoint(1, last, from(last + 1, 1, last + 1)));
        cluster.tick(1);
        int first = sent(self(), MinStarts.class).size();

        cluster.tick(100);

        assertThat(sent(self(), MinStarts.class)).isNotEmpty().hasSize(first);
    }

    private void proposeNullBatch(int at) {
        tell(prepare(0, at, Batches.nullBatch()));
        if (at % Cluster.INTERVAL == 0) {
            tell(checkpoint(0, at, fromTheBeginning(3)));
        }
    }

    /** It names messages that were never sent: whoever believed it would follow nobody any more, or stop as an old copy. */
    @Test
    void u12OneFaultySignerDoesNotHaveStreamsBeginTooLate() {
        beginAs(2, 3);
        propose(3 * Cluster.WINDOW, from(1000, 1000, 1000), true);

        assertThat(votes()).hasSize(3 * Cluster.WINDOW);
    }

    @Test
    void u6MessagesBeforeTheStartsAreDiscardedOnceTheStartsAreStable() {
        begin(4, 0, 1, 2);
        FetchLog fetch = new FetchLog(new ReplicaId(3), new ReplicaId(0), 1);
        cluster.execute(5);
        cluster.tell(1, List.of(seal(fetch)));
        assertThat(sent(machine(1), MinPrepare.class)).isNotEmpty();

        cluster.execute(30);
        cluster.tick(1);
        int before = sent(machine(1), MinPrepare.class).size();
        int proofs = sent(machine(1), Stable.class).size();
        cluster.tell(1, List.of(seal(fetch)));
        assertThat(sent(machine(1), MinPrepare.class)).hasSize(before);
        assertThat(sent(machine(1), Stable.class)).hasSize(proofs + 1);
    }

    /** The others make each checkpoint stable before it gets there. */
    @Test
    void u6AReplicaThatAlwaysLagsStillDiscardsOldMessages() {
        begin(3);
        machine(2).hold(Event.Executed.class);
        for (int i = 0; i < 200; i++) {
            cluster.execute(1);
            cluster.tick(1);
            for (int step = 0; step < 4 && lag(2) > Cluster.INTERVAL + 1; step++) {
                machine(2).doNext();
            }
        }

        assertThat(lag(2)).isGreaterThan(Cluster.INTERVAL);
        assertThat(machine(2).records()).isLessThan(200);
        machine(2).restart();
        machine(2).release();
        cluster.tick(10);
        cluster.cutOff(1);
        cluster.execute(5);
        assertThat(machine(2).executed).hasSize(cluster.requests());
    }

    /** How far its state is behind the stable checkpoint. */
    private long lag(int replica) {
        ProtocolStatus status = machine(replica).status();
        return status.stable().value() - status.executed().value();
    }

    /** Whatever correct replicas say of a checkpoint, replica 0 is quicker with its own word on the streams. */
    private void vouch() {
        List<Checkpoint> own = said(machine(1), Checkpoint.class);
        if (!own.isEmpty()) {
            long at = own.get(own.size() - 1).sequenceNumber().value();
            Verified<Checkpoint> word = checkpoint(0, at, fromTheBeginning(3));
            cluster.tell(1, List.of(word));
            cluster.tell(2, List.of(word));
        }
    }

    @Test
    void u6AFaultySignerThatWantsEverythingKeptIsOutvoted() {
        begin(3, 1, 2);
        cluster.request();
        cluster.tick(40);
        for (int i = 0; i < 80; i++) {
            cluster.execute(1);
            vouch();
        }

        assertThat(machine(2).executed).hasSize(cluster.requests());
        // Of 80 positions with two messages each; some windows' are kept for a restart.
        assertThat(machine(1).records()).isLessThan(80);
    }

    /** Only its certificates are heard. So all streams still start at the beginning, and must be whole after a restart. */
    @Test
    void c2MessagesRetainedBecauseOfAFaultySignerSurviveARestart() {
        begin(3, 1, 2);
        cluster.request();
        cluster.tick(40);
        cluster.lose((from, to, type) -> type == MessageType.CHECKPOINT || type == MessageType.STABLE);
        for (int i = 0; i < 25; i++) {
            cluster.execute(1);
            vouch();
        }
        assertThat(machine(2).executed).hasSize(26);

        cluster.machines().forEach(Machine::restart);
        cluster.lose((from, to, type) -> false);
        cluster.tick(10);
        cluster.execute(1);
        assertThat(machine(2).executed).hasSize(27).isEqualTo(machine(1).executed);
    }

    @Test
    void g4AReplicaThatMissedManyWindowsJoinsTheStreamsAtTheirStarts() {
        begin(3);
        cluster.execute(5);
        cluster.cutOff(2);
        cluster.execute(60);
        cluster.heal(2);
        cluster.tick(20);

        cluster.cutOff(1);
        cluster.execute(10);

        assertThat(machine(2).executed).hasSize(75).isEqualTo(machine(0).executed);
    }

    /**
     * Replica 1 says two NEW-VIEWs for view 4. Replica 0 knows both; this one joins the stream between them, because that is where
     * replica 1 says that it begins.
     */
    @ParameterizedTest(name = "checkpoint signed by {0}")
    @ValueSource(ints = {0, 1})
    void v4AReplicaJoiningMidStreamAcceptsNoNewViewThatMayNotBeTheFirst(int signer) {
        beginAs(2, 3);
        viewChange(1, 4);
        newView(4, 0, 0, 1);
        viewChange(1, 5);
        List<Verified<?>> second = List.of(viewChange(1, 4), newView(4, 12, 1, 2));
        Verified<MinViewChange> last = viewChange(1, 7);
        StreamPosition known = new StreamPosition(7, Optional.of(new StreamPosition.Left(new View(7), last.ui())));
        List<StreamPosition> byCorrect = List.of(StreamPosition.FIRST, known, StreamPosition.FIRST);
        List<StreamPosition> byFaulty = from(1, 4, 1);

        for (int at = 1; at <= 12; at++) {
            tell(prepare(0, at, at == 9 ? marks(checkpoint(0, 8, byCorrect), checkpoint(1, 8, byFaulty)) : batch(at)));
            if (at % Cluster.INTERVAL == 0) {
                tell(checkpoint(signer, at, signer == 0 ? byCorrect : byFaulty));
            }
        }
        assertThat(self().status().stable().value()).isEqualTo(12);
        demand(4, 0, 1);
        tell(second);

        assertThat(said(self(), MinAccept.class)).isEmpty();
    }
}

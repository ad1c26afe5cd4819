package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.RejectionReason;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.TestUsigs;
import dev.quorate.core.View;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MessageType;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinCommit;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.wire.Validation;
import dev.quorate.core.wire.Verified;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams without gaps, whatever is lost, copied or never sent. */
final class StreamsTest extends History {
    @Test
    void u1NothingBehindAGapCountsAndWhatIsMissingIsFetched() {
        beginAs(1, 5);
        Verified<MinPrepare> one = prepare(0, 1, batch(1));
        Verified<MinPrepare> two = prepare(0, 2, batch(2));
        Verified<MinCommit> missing = commit(2, one);

        tell(one, two, commit(2, two));
        cluster.tick(2);
        assertThat(committed()).isEmpty();
        assertThat(sent(self(), FetchLog.class))
                .extracting(Verified::message)
                .contains(new FetchLog(new ReplicaId(1), new ReplicaId(2), 1));

        tell(missing);
        assertThat(committed()).containsOnlyKeys(1L, 2L);
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0})
    void aFetchLogFromBelowTheFirstCounterIsRejected(long from) {
        beginAs(1, 3);
        Verified<FetchLog> fetch = seal(new FetchLog(new ReplicaId(2), new ReplicaId(0), from));

        assertThat(self().receive(fetch.frame(), 2))
                .isInstanceOfSatisfying(
                        Validation.Rejected.class,
                        rejected -> assertThat(rejected.reason()).isEqualTo(RejectionReason.MALFORMED));
    }

    @Test
    void u9APermanentGapBlocksOnlyItsOwnStream() {
        beginAs(1, 5);
        viewChange(4, 9); // Nobody gets this.
        Verified<MinPrepare> prepare = prepare(0, 1, batch(1));

        tell(prepare, commit(4, prepare));
        assertThat(committed()).isEmpty();

        tell(commit(2, prepare));
        assertThat(committed()).containsOnlyKeys(1L);
    }

    /** Two messages with one counter: the first one stands, and everybody is told. */
    @Test
    void u4ACopiedUsigIsReported() {
        beginAs(1, 3);
        Verified<MinPrepare> first = prepare(0, 1, batch(1));
        MinPrepare other = prepare(0, 1, batch(2)).message();

        tell(first, cluster.keys.sealer(cluster.first, 0, TestUsigs.of(0)).seal(other));

        assertThat(committed()).containsValue(batch(1).digest());
        assertThat(notices(self(), Notice.Equivocation.class)).hasSize(1);
    }

    /** After few operations the others still have its messages; after many, the start of its stream shows how many there were. */
    @ParameterizedTest(name = "by {0} operations")
    @ValueSource(ints = {3, 40})
    void u4ARolledBackReplicaHaltsAndRejoinsWithoutItsStore(int operations) {
        begin(3);
        cluster.execute(2);
        Runnable putBack = machine(2).backup();
        cluster.execute(operations);

        assertThatThrownBy(() -> {
                    putBack.run();
                    cluster.tick(30);
                })
                .hasMessageContaining("replica 2 halts")
                .hasMessageContaining("Delete its store");

        machine(2).forget();
        cluster.tick(60);
        cluster.cutOff(0);
        cluster.execute(1);
        assertThat(machine(2).executed).hasSize(cluster.requests());
    }

    /** Who was away gets the votes of a view only with what shows how that began. */
    @Test
    void v8FetchedVotesComeWithTheBeginOfTheirView() {
        begin(4, 0, 1, 2);
        cluster.execute(1);
        cluster.cutOff(0);
        cluster.request();
        cluster.tick(40);
        cluster.heal(0);
        cluster.tick(10);
        int before = sent(machine(2), MinBegin.class).size();

        cluster.tell(2, List.of(seal(new FetchLog(new ReplicaId(3), new ReplicaId(1), 1))));

        assertThat(sent(machine(2), MinBegin.class)).hasSize(before + 1);
    }

    /** What has its turn in a stream everybody can get; a STATUS is for one alone. */
    @Test
    void v2AFaultyReplicaCannotLeadAPeerIntoViewsUnknownToTheOthers() {
        beginAs(2, 3);
        SequenceNumber none = SequenceNumber.ZERO;

        tell(seal(new MinStatus(new ReplicaId(0), new View(5), true, none, none, List.of(0L, 0L, 0L))));
        tell(seal(new MinStatus(new ReplicaId(1), new View(5), true, none, none, List.of(0L, 0L, 0L))));
        assertThat(self().status().view()).isEqualTo(View.ZERO);

        tell(viewChange(0, 5), viewChange(1, 5));
        assertThat(self().status().view()).isEqualTo(new View(5));
    }

    @Test
    void u7AReplicaThatNeedsStateTransferStillHelpsToBeginTheNextView() {
        begin(3);
        cluster.cutOff(2);
        cluster.execute(40);
        cluster.heal(2);
        cluster.cutOff(0);
        cluster.request();
        cluster.tick(60);

        assertThat(machine(2).executed).hasSize(41).isEqualTo(machine(1).executed);
        assertThat(machine(2).status().view()).isEqualTo(new View(1));
    }

    @Test
    void v1TwoPrimariesOfFiveAreDeadOneAfterTheOther() {
        begin(5);
        cluster.execute(3);
        cluster.cutOff(0);
        cluster.cutOff(1);
        cluster.request();
        cluster.tick(80);

        assertThat(machine(4).executed).hasSize(4);
        assertThat(machine(4).status().view()).isEqualTo(new View(2));
    }

    /** All that was said in these views is kept until then. */
    @ParameterizedTest(name = "after {0} views")
    @ValueSource(ints = {1, 16, 40})
    void u6ThereIsRoomForTheNextViewHoweverManyFailedBeforeACheckpoint(int views) {
        begin(3);
        cluster.lose((from, to, type) -> type == MessageType.CHECKPOINT);
        cluster.execute(7);
        for (int view = 0; view < views; view++) {
            ReplicaId primary = new ReplicaId(view % 3);
            cluster.machines().forEach(machine -> machine.handle(new Event.PeerDisconnected(primary)));
            cluster.machines().forEach(machine -> machine.handle(new Event.PeerConnected(primary)));
            cluster.run();
        }
        cluster.lose((from, to, type) -> false);
        cluster.tick(25);
        assertThat(machine(0).status().stable().value()).isEqualTo(4);

        cluster.execute(1);
        assertThat(machine(0).executed).hasSize(8);
        assertThat(machine(0).status().view()).isEqualTo(new View(views));
    }
}

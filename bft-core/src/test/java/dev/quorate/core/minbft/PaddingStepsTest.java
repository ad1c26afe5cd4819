package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinNewView;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import dev.quorate.core.wire.Forwarded;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Replica 0 pads its stream, and shows that to replica 1 alone, which is the next primary. */
final class PaddingStepsTest extends Solo {
    private Step leavesAfterPadding(int messages) {
        for (int i = 0; i < messages; i++) {
            on(prepare(0, 0, Batches.nullBatch()));
        }
        wish(1, 0);
        return on(viewChange(0, 1));
    }

    private static List<ReplicaId> named(Step step) {
        return step.sent(MinNewView.class).stream()
                .flatMap(newView -> newView.left().stream())
                .toList();
    }

    @Test
    void aShortStreamIsNamedAtOnce() {
        start(1, 3);

        assertThat(named(leavesAfterPadding(100))).containsExactly(id(0), id(1));
    }

    @Test
    void thePrimaryWaitsForAnotherStreamThanALongOne() {
        start(1, 3);

        assertThat(named(leavesAfterPadding(600))).isEmpty();
        assertThat(named(on(viewChange(2, 1)))).containsExactly(id(1), id(2));
    }

    @Test
    void aLongStreamIsNamedAfterHalfATimeout() {
        start(1, 3);
        leavesAfterPadding(600);

        assertThat(named(ticks(4))).isEmpty();
        assertThat(named(ticks(1))).containsExactly(id(0), id(1));
    }

    @Test
    void viewChangesAreForwardedToPeersUntilTheyFollow() {
        start(1, 3);
        leavesAfterPadding(600);
        assertThat(ticks(1).sent(MinViewChange.class))
                .extracting(MinViewChange::replica)
                .containsExactly(id(0), id(1));
        assertThat(ticks(2).sent(MinViewChange.class)).as("still in transit").isEmpty();
        assertThat(ticksWithProbes(1, 2).sent(MinViewChange.class)).hasSize(2);

        on(viewChange(2, 1));
        assertThat(ticks(1).sent(MinViewChange.class)).isEmpty();
    }

    @Test
    void aViewChangeBehindAGapActsAsAReqViewChange() {
        start(2, 3);
        prepare(0, 0, Batches.nullBatch());
        assertThat(on(viewChange(1, 1)).sent(MinViewChange.class)).isEmpty();

        assertThat(on(Forwarded.of(viewChange(0, 1))).sent(MinViewChange.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "600, 1"})
    void aBatchThatALongStreamMayHaveCommittedIsProposedAgain(int padding, int proposals) {
        start(1, 3);
        on(prepare(0, 1, batch(1)));
        leavesAfterPadding(padding);
        on(viewChange(2, 1));

        Step step = on(seal(new MinAccept(
                id(2), new View(1), last(MinAccept.class).message().beginning())));

        assertThat(step.notices(Notice.ViewEntered.class)).hasSize(1);
        assertThat(step.sent(MinPrepare.class)).hasSize(proposals);
    }

    /** Replica 2 has voted for none of these batches of 100 KB. Those that come after replica 1 has left are not committed. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "2, 0, 0", "4, 0, 3", "0, 600, 3"})
    void largeBatchesAreProposedAgainOnlyIfFetchingTakesMoreBytesOrMeetsPadding(
            int uncommitted, int padding, int proposals) {
        start(1, 3);
        for (int at = 1; at <= 3; at++) {
            on(prepare(0, at, batch(at, Cluster.START, 100_000)));
        }
        wish(1, 0, 2);
        for (int at = 4; at < 4 + uncommitted; at++) {
            on(prepare(0, at, batch(at, Cluster.START, 100_000)));
        }
        leavesAfterPadding(padding);
        on(viewChange(2, 1));

        Step step = on(seal(new MinAccept(
                id(2), new View(1), last(MinAccept.class).message().beginning())));

        assertThat(step.notices(Notice.ViewEntered.class)).hasSize(1);
        assertThat(step.sent(MinPrepare.class)).hasSize(proposals);
    }

    @Test
    void anOldBeginIsStoredOnlyWhileAVoteWaitsForIt() {
        start(2, 3);
        wish(4, 0, 1);
        assertThat(stored(on(begun(beginning(1, 0), 0, 1)))).isEmpty();
        on(viewChange(1, 1), newView(1, 0, 0, 1), prepare(1, 1, batch(1)));

        assertThat(stored(on(begun(beginning(1, 0), 0, 1))))
                .as("the BEGIN and the vote")
                .hasSize(2);
    }

    @Test
    void batchesOfAnOldViewAtPositionsThatOthersFilledMakeAStreamLong() {
        start(2, 3);
        wish(1, 0, 1);
        on(viewChange(1, 1), newView(1, 0, 1, 2));
        on(begun(beginning(1, 0), 1, 2));
        for (int at = 1; at <= 3; at++) {
            on(prepare(1, at, batch(at)));
        }
        // Replica 0 is still in view 0, and shows these to replica 2 alone.
        for (int at = 1; at <= 3; at++) {
            on(prepare(0, at, batch(10 + at, Cluster.START, 100_000)));
        }
        wish(2, 0, 1);
        assertThat(named(on(viewChange(0, 2)))).isEmpty();
    }

    @Test
    void aDeadBackupDoesNotMakeThePrimarysStreamLong() {
        start(1, 3);
        on(new Event.PeerDisconnected(id(2)));
        for (int at = 1; at <= 3; at++) {
            on(prepare(0, at, batch(at, Cluster.START, 100_000)));
        }
        assertThat(named(leavesAfterPadding(0))).containsExactly(id(0), id(1));
    }
}

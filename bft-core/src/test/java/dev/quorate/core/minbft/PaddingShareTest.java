package dev.quorate.core.minbft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.core.View;
import dev.quorate.core.message.Batch;
import dev.quorate.core.message.FetchLog;
import dev.quorate.core.message.MinAccept;
import dev.quorate.core.message.MinBegin;
import dev.quorate.core.message.MinPrepare;
import dev.quorate.core.message.MinStatus;
import dev.quorate.core.message.MinViewChange;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.wire.Batches;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rule 24: what replica 1 passes on to replica 2 of the stream of replica 0. A view timeout has ten ticks. */
final class PaddingShareTest extends Solo {
    private Batch large(int number) {
        return batch(number, Cluster.START, 300_000);
    }

    private Step isAskedFor(int stream, long from) {
        return on(seal(new FetchLog(id(2), id(stream), from)));
    }

    private int passedOn(long from) {
        return isAskedFor(0, from).sent(MinPrepare.class).size();
    }

    private void pad(int messages) {
        for (int i = 0; i < messages; i++) {
            on(prepare(0, 0, Batches.nullBatch()));
        }
    }

    /** Replica 1 begins view 1 together with replica 2. */
    private Step leads() {
        wish(1, 0, 2);
        on(viewChange(2, 1));
        Step step = on(seal(new MinAccept(
                id(2), new View(1), last(MinAccept.class).message().beginning())));
        assertThat(step.notices(Notice.ViewEntered.class)).hasSize(1);
        return step;
    }

    private void peerSays(boolean isWaiting, long executed) {
        on(seal(new MinStatus(id(2), new View(1), isWaiting, seq(0), seq(executed), List.of(0L, 0L, 0L))));
    }

    /** The PREPARE counts in the view that its sender has not left, does not count, or waits for its view or the window. */
    @ParameterizedTest
    @CsvSource({"false, 0, 1", "true, 0, 1", "false, 3, 1", "false, 0, 99"})
    void aLargeBatchWithoutACorrectVoteIsNotPassedOn(boolean hasLeft, long view, long at) {
        start(1, 3);
        leads();
        if (hasLeft) {
            on(viewChange(0, 1));
        }
        on(prepare(view, at, large(1)));
        ticks(100);

        assertThat(passedOn(1)).isZero();
    }

    @Test
    void aWithheldBatchCausesNoReminders() {
        start(1, 3);
        leads();
        on(prepare(0, 1, large(1)));

        assertThat(isAskedFor(0, 1).effects()).isEmpty();
        assertThat(ticks(2).recipients()).isEmpty();
    }

    @Test
    void aBatchIsPassedOnIfThisReplicaOrAQuorumHasVotedForIt() {
        start(1, 5);
        on(prepare(0, 1, large(1)));
        wish(2, 2, 3, 4);
        var committed = prepare(0, 2, large(2));
        var ofAccomplices = prepare(0, 3, large(3));
        on(committed, commit(3, committed), commit(4, committed), ofAccomplices, commit(3, ofAccomplices));

        assertThat(passedOn(1)).isEqualTo(2);
    }

    @Test
    void smallMessagesPassAtTheRateOfTheShare() {
        start(1, 3);
        pad(500);
        int burst = passedOn(1);
        assertThat(burst).isBetween(95, 115);
        assertThat(passedOn(burst + 1)).isZero();

        ticks(10);
        assertThat(passedOn(burst + 1)).isBetween(40, 60);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void afterThreeIdleTimeoutsTheFaultyStreamsShareTheWholeFloor(int n) {
        start(1, n);
        pad(500);
        ticks(30);
        int burst = passedOn(1);
        ticks(1);

        // The floor is 100 KB per tick for all peers, and a message weighs about 620 bytes.
        int f = n / 2;
        assertThat(passedOn(burst + 1)).isCloseTo(100_000 / (n - 1) / f / 620, withinPercentage(10));
    }

    @Test
    void aVoteNarrowsTheShareAgain() {
        start(1, 3);
        pad(500);
        ticks(30);
        int burst = passedOn(1);
        on(prepare(0, 1, Batches.nullBatch()));
        ticks(1);

        assertThat(passedOn(burst + 1)).isBetween(4, 8);
    }

    @Test
    void aSilentPrimaryDoesNotWidenTheShareWhileARequestWaits() {
        start(1, 3);
        pad(500);
        on(cluster.keys.request(cluster.first, 1, Bytes.EMPTY));
        ticks(30);
        int burst = passedOn(1);
        ticks(1);

        assertThat(passedOn(burst + 1)).isBetween(4, 8);
    }

    @Test
    void theShareGrowsWithEachVoteOfThisReplica() {
        start(1, 3);
        pad(500);
        int burst = passedOn(1);
        for (int at = 1; at <= 8; at++) {
            on(prepare(0, at, batch(at)));
        }

        assertThat(passedOn(burst + 1)).isBetween(8, 16);
    }

    @Test
    void eachPeerAndEachStreamHasItsOwnShare() {
        start(1, 5);
        pad(500);
        int burst = passedOn(1);
        on(commit(3, prepare(0, 0, large(1))));

        assertThat(isAskedFor(3, 1).recipients()).hasSize(1);
        assertThat(on(seal(new FetchLog(id(4), id(0), 1))).recipients()).hasSize(burst);
    }

    @Test
    void beginsSentWithPaddingAreChargedToItsShare() {
        start(1, 3);
        wish(3, 0, 2);
        on(viewChange(0, 3), newView(3, 0, 0, 2));
        on(begun(beginning(3, 0), 0, 2));
        for (int i = 0; i < 200; i++) {
            on(prepare(3, 0, Batches.nullBatch()), prepare(0, 0, Batches.nullBatch()));
        }

        assertThat(isAskedFor(0, 1).sent(MinBegin.class)).hasSizeBetween(1, 40);
    }

    @Test
    void aReplicaGetsItsOwnStreamInFull() {
        start(1, 3);
        pad(500);

        assertThat(on(seal(new FetchLog(id(0), id(0), 1))).recipients()).hasSize(500);
    }

    @Test
    void aStreamThatThePrimaryNamesIsPassedOnUpToItsViewChange() {
        start(1, 3);
        on(prepare(0, 1, batch(1)), prepare(0, 1, batch(2, Cluster.START, 99_000)));
        wish(1, 0);
        on(viewChange(0, 1), prepare(0, 2, large(3)));

        Step answer = isAskedFor(0, 1);
        assertThat(answer.sent(MinViewChange.class)).hasSize(1);
        assertThat(answer.sent(MinPrepare.class)).hasSize(2);
    }

    @Test
    void theVotesForPositionsThatThePrimarySkipsArePassedOn() {
        start(1, 3);
        on(prepare(0, 1, batch(1)), prepare(0, 1, batch(2, Cluster.START, 99_000)), prepare(0, 2, batch(3)));
        assertThat(leads().sent(MinPrepare.class)).isEmpty();
        on(prepare(0, 3, large(4)));

        assertThat(passedOn(1)).isEqualTo(3);
    }

    @Test
    void aPeerThatIsStuckForThreeTimeoutsGetsEverythingUntilItExecutesAgain() {
        start(1, 3);
        leads();
        on(prepare(0, 1, large(1)), prepare(0, 2, large(2)));
        peerSays(true, 0);
        ticks(29);
        peerSays(true, 0);
        ticks(1);
        assertThat(passedOn(1)).isZero();

        peerSays(true, 0);
        assertThat(passedOn(1)).isEqualTo(2);

        ticks(1);
        peerSays(true, 1);
        assertThat(passedOn(1)).isZero();
    }

    @Test
    void aPeerThatStaysBehindInAnActiveViewIsStuck() {
        start(1, 3);
        on(prepare(0, 1, Batches.nullBatch()), prepare(0, 99, large(2)));
        on(new Event.Executed(seq(1), List.of()));
        peerSays(false, 0);
        ticks(30);
        assertThat(passedOn(2)).isZero();

        peerSays(false, 0);
        assertThat(passedOn(2)).isEqualTo(1);
    }

    @Test
    void anIdlePeerIsNotStuck() {
        start(1, 3);
        leads();
        on(prepare(0, 1, large(1)));
        peerSays(false, 0);
        ticks(30);
        peerSays(false, 0);

        assertThat(passedOn(1)).isZero();
    }
}

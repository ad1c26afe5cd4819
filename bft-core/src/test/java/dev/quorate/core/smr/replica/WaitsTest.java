package dev.quorate.core.smr.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Unsigned;
import dev.quorate.core.View;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Rejoin;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.state.Bookkeeping;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import dev.quorate.usig.UsigBudget;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which waits count against the primary, and which a low budget of the USIG excuses. */
class WaitsTest extends TestParts {
    private final int tenure = (int) parts.synchronizer.tenureTicks();

    private void budget(boolean isLow) {
        parts.budget.onRead(new UsigBudget(isLow ? 1 : 100, 100, 40));
    }

    private void pass(int intervals) {
        repeat(intervals, () -> bare.passInterval(false));
    }

    private boolean suspects() {
        return parts.synchronizer.suspectsAlone();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aComplaintCountsUnlessTheBudgetIsLow(boolean isLow) {
        budget(isLow);
        pass(tenure);

        parts.waits.onComplaint(new Complaint(new ClientId(0), 10_000, 0));

        assertThat(suspects()).isEqualTo(!isLow);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aRepeatedRequestCountsUnlessTheBudgetIsLow(boolean isLow, boolean hasResult) {
        budget(isLow);
        parts.waits.onRepeated(request(0, 1, 1).message(), hasResult);
        pass(tenure);

        parts.waits.onRepeated(request(0, 1, 1).message(), hasResult);

        assertThat(suspects()).isEqualTo(!isLow);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWaitingRequestCountsUnlessTheBudgetIsLow(boolean isLow) {
        budget(isLow);
        assertThat(parts.waits.hasUnexplainedWait()).isFalse();

        parts.pool.offer(request(0, 1, 1), 0);
        assertThat(parts.waits.hasUnexplainedWait()).isEqualTo(!isLow);

        pass(tenure);
        assertThat(suspects()).isEqualTo(!isLow);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRejoinThatHasWaitedForATenureCountsUnlessTheBudgetIsLow(boolean isLow) {
        budget(isLow);
        pass(tenure);
        parts.rejoins.onRejoin(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));
        pass(tenure);

        assertThat(suspects()).isEqualTo(!isLow);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void thePrimaryIsNotSilentWhileASnapshotWaitsForTheOneBefore(int snapshots, boolean isSuspected) {
        for (int i = 1; i <= snapshots; i++) {
            parts.checkpoints.begin(seq(4L * i), Bookkeeping.of(Bytes.EMPTY));
        }
        parts.pool.offer(request(0, 1, 1), 0);

        pass((int) parts.synchronizer.timeoutTicks() + 1);

        assertThat(suspects()).isEqualTo(isSuspected);
    }

    @Test
    void aPrimaryThatOverdrawsTheBudgetIsSuspectedAtOnce() {
        budget(true);
        parts.budget.onRead(new UsigBudget(-11, 100, 40));

        pass(1);

        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRejoinDoesNotOvertakeAnOlderRequest(boolean isRequestOlder) {
        parts.pool.offer(request(0, 1, 1), 0);
        pass(isRequestOlder ? 1 : 0);
        parts.rejoins.onRejoin(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));
        pass(2);

        assertThat(nextRejoin().isPresent()).isNotEqualTo(isRequestOlder);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void aRejoinDoesNotOvertakeAnOlderTimer(int timerTicks, boolean isNext) {
        repeat(timerTicks - 2, () -> parts.synchronizer.backlog().onTick(List.of(Work.TIMERS)));
        parts.rejoins.onRejoin(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));
        List<Work> both = List.of(Work.TIMERS, new Work(Work.Kind.REJOIN, id(2)));
        repeat(2, () -> parts.synchronizer.backlog().onTick(both));

        assertThat(nextRejoin().isPresent()).isEqualTo(isNext);
    }

    @ParameterizedTest
    @CsvSource({"false, 20", "true, 10"})
    void viewsWithoutACheckpointDoubleTheTimeoutOfAReplicaThatHasNoOtherWork(boolean hasCheckpoint, long timeout) {
        for (int view = 1; view <= 5; view++) {
            parts.synchronizer.onPeerView(id(2), new View(view));
            parts.synchronizer.onPeerView(id(3), new View(view));
            parts.synchronizer.enter(new View(view));
            if (hasCheckpoint && view == 4) {
                stable(4);
            }
            pass(tenure);
        }

        assertThat(parts.synchronizer.timeoutTicks()).isEqualTo(timeout);
    }

    @Test
    void theOldestRejoinIsNext() {
        use(7, SMALL);
        parts.rejoins.onRejoin(sealed(new Rejoin(id(5), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));
        pass(1);
        parts.pool.offer(request(0, 1, 1), 0);
        pass(1);
        parts.rejoins.onRejoin(sealed(new Rejoin(id(2), 1, 0, Unsigned.ROOT.toBytes(), Bytes.EMPTY)));

        assertThat(nextRejoin().orElseThrow().message().replica()).isEqualTo(id(5));
    }

    @Test
    void theTimeoutGrowsAtAReplicaThatIsKeptBehindButNotBeyondItsWait() {
        parts.pool.offer(request(0, 1, 1), 0);
        for (int view = 1; view <= 10; view++) {
            stable(16L * view);
            pass(tenure);
            parts.synchronizer.onPeerView(id(2), new View(view));
            parts.synchronizer.onPeerView(id(3), new View(view));
            parts.synchronizer.enter(new View(view));
        }

        assertThat(parts.synchronizer.timeoutTicks()).isBetween(20L, 10L * tenure);
    }

    @Test
    void aReplicaWithoutTheFirstStateOfItsEpochRemembersTheAgeOfTimers() {
        use(keys.renewedAt(seq(4)), new CommonParts());
        Map.Entry<Work, Work.Age> timers = Map.entry(Work.TIMERS, new Work.Age(99, 1));
        parts.synchronizer.inherit(new Carryover.Timing(0, 0, Optional.empty(), 0, 0, List.of(timers)));

        pass(100);

        assertThat(parts.synchronizer.timing().backlog()).contains(timers);
    }

    private Optional<Verified<Rejoin>> nextRejoin() {
        return new Proposer(parts, false, new ProposedBytes(parts.limits), (at, batch) -> {}).nextRejoin();
    }
}

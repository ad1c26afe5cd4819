package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ConfigAndKeys;
import dev.quorate.core.Protocol;
import dev.quorate.core.View;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Step;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.TimerId;
import dev.quorate.core.smr.Work;
import dev.quorate.core.smr.replica.CommonParts;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When replica 1 asks for another view, and when it leaves. The timeout is ten status intervals. */
class SynchronizerStepsTest extends TestParts {
    private Synchronizer synchronizer = parts.synchronizer;

    private Step asks(int peer, long view) {
        return step(() -> synchronizer.onReqViewChange(sealed(new ReqViewChange(id(peer), new View(view)))));
    }

    private Step areIn(long view, int... peers) {
        return step(() -> IntStream.of(peers).forEach(peer -> synchronizer.onPeerView(id(peer), new View(view))));
    }

    private Step tick(long silentTicks) {
        return step(() -> synchronizer.onTick(silentTicks));
    }

    private Step suspects() {
        return step(() -> synchronizer.suspect(Suspicion.TWO_PROPOSALS));
    }

    private Step timerFires(long view) {
        return step(() -> synchronizer.onTimer(timer(view)));
    }

    private static TimerId timer(long view) {
        return new TimerId(TimerId.Kind.VIEW, new View(view));
    }

    private static List<Long> wishes(Step step) {
        return step.sent(ReqViewChange.class).stream()
                .map(wish -> wish.view().number())
                .toList();
    }

    @Test
    void aSuspicionIsRepeatedForOneTimeoutAndMovesNobody() {
        tick(0);
        assertThat(wishes(suspects())).containsExactly(1L);
        assertThat(suspects().effects()).isEmpty();

        repeat(10, () -> assertThat(wishes(tick(0))).containsExactly(1L));

        assertThat(tick(0).effects()).isEmpty();
        assertThat(left).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "11, 0"})
    void theWishOfAPeerCountsForOneTimeout(int ticks, long view) {
        asks(2, 1);
        repeat(ticks, () -> tick(0));

        asks(3, 1);

        assertThat(synchronizer.view().number()).isEqualTo(view);
    }

    @Test
    void v2ItLeavesForTheHighestViewThatTwoWant() {
        asks(2, 9);

        Step step = asks(3, 2);

        assertThat(left).containsExactly(2L);
        assertThat(step.effects()).containsExactly(new Effect.Report(new Notice.ViewLeft(new View(2))));
        assertThat(synchronizer.isActive()).isFalse();
    }

    @Test
    void itsOwnSuspicionCountsAtOnce() {
        asks(2, 1);

        suspects();

        assertThat(left).containsExactly(1L);
    }

    @Test
    void aPrimaryThatAsksForAnotherViewIsSuspected() {
        assertThat(asks(0, 0).effects()).isEmpty();

        assertThat(asks(0, 1).notices(Notice.PrimarySuspected.class)).hasSize(1);
        assertThat(left).containsExactly(1L);
    }

    @Test
    void silenceForATimeoutActsAtOnce() {
        assertThat(tick(9).effects()).isEmpty();
        assertThat(wishes(tick(10))).containsExactly(1L);
    }

    private Step complains() {
        return step(() -> synchronizer.suspect(Suspicion.WORK_WAITS, "a REJOIN"));
    }

    @Test
    void aComplaintCountsAfterATenureOfThreeTimeouts() {
        repeat(29, () -> tick(0));
        assertThat(complains().effects()).isEmpty();

        tick(0);

        assertThat(wishes(complains())).containsExactly(1L);
        areIn(1, 2);
        assertThat(synchronizer.timing().doublings()).isZero();
    }

    @Test
    void aTenureBeginsWhenAQuorumHasReachedTheView() {
        repeat(30, () -> tick(0));
        asks(2, 2);
        asks(3, 2);
        repeat(100, () -> tick(0));
        areIn(2, 2, 3);
        repeat(9, () -> tick(0));
        synchronizer.enter(new View(2));
        repeat(190, () -> tick(0));
        assertThat(complains().effects()).isEmpty();

        tick(0);

        assertThat(wishes(complains())).containsExactly(3L);
    }

    /** The renewed epoch begins under replica 1, in view 1. */
    private void renewDuring(int holder, long ticks) {
        renewDuring(holder, ticks, false);
    }

    private Step renewDuring(int holder, long ticks, boolean hadComplaints) {
        use(keys.renewedAt(seq(4)), new CommonParts());
        synchronizer = parts.synchronizer;
        synchronizer.inherit(new Carryover.Timing(
                0, 0, Optional.of(new Carryover.Tenure(id(holder), 0, ticks, ticks, hadComplaints))));
        Step start = step(synchronizer::onStarted);
        synchronizer.enter(new View(1));
        return start;
    }

    @ParameterizedTest
    @CsvSource({"3, 28, 3", "3, 29, 4", "0, 5, 4", "1, 30, 2"})
    void afterARenewalAComplaintBringsBackTheReplicaWhoseTurnItIs(int holder, long ticks, long wish) {
        renewDuring(holder, ticks);

        assertThat(wishes(complains())).containsExactly(wish);
    }

    @Test
    void theFirstPrimaryAfterARenewalHasItsTenureIfItIsNextAnyway() {
        renewDuring(0, 30);
        repeat(199, () -> tick(0));

        assertThat(complains().effects()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"3, 28, true, true", "3, 28, false, false", "3, 29, true, false", "1, 5, true, false"})
    void afterAnEpochWithComplaintsItAsksAtOnceForTheReplicaThatHasATenureLeft(
            int holder, long ticks, boolean hadComplaints, boolean asks) {
        assertThat(wishes(renewDuring(holder, ticks, hadComplaints))).isEqualTo(asks ? List.of(3L) : List.of());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theClockOfAnInterruptedTenureKeepsRunning(boolean whileGathering) {
        renewDuring(3, 14);
        if (whileGathering) {
            asks(2, 3);
            asks(3, 3);
        }
        repeat(10, () -> tick(0));
        areIn(3, 2, 3);
        synchronizer.enter(new View(3));
        repeat(4, () -> tick(0));
        assertThat(complains().effects()).isEmpty();

        tick(0);

        assertThat(wishes(complains())).containsExactly(4L);
    }

    /** Of three replicas, the one after an unreachable successor is also the one whose turn was last. */
    @Test
    void thePrimaryAfterAnUnreachableOneHasATenureAfterARenewal() {
        use(ConfigAndKeys.of(Protocol.MINBFT, 3, 1, SMALL), new CommonParts());
        renewDuring(1, 5);
        synchronizer.onDisconnected(id(2));

        synchronizer.enter(new View(3));

        assertThat(complains().effects()).isEmpty();
    }

    @Test
    void thereIsTimeOnlyForUisThatTakeLessThanHalfTheTimeout() {
        synchronizer.allowForUis(25);

        assertThat(synchronizer.hasTimeForUis(23)).isTrue();
        assertThat(synchronizer.hasTimeForUis(24)).isFalse();
    }

    @Test
    void v1UnreachablePrimariesArePassedOverButNoMoreThanF() {
        use(7, SMALL);
        synchronizer = parts.synchronizer;
        synchronizer.resume(new View(1), true);
        IntStream.of(2, 3, 4).forEach(peer -> synchronizer.onDisconnected(id(peer)));
        assertThat(step().effects()).isEmpty();

        assertThat(wishes(suspects())).containsExactly(4L);
    }

    @Test
    void aPrimaryStaysSuspectWhileItsConnectionIsLost() {
        assertThat(wishes(step(() -> synchronizer.onDisconnected(id(0))))).containsExactly(1L);
        repeat(20, () -> assertThat(wishes(tick(0))).containsExactly(1L));

        synchronizer.onConnected(id(0));
        repeat(10, () -> tick(0));

        assertThat(tick(0).effects()).isEmpty();
    }

    @Test
    void theTimerStartsAndThePrimaryIsToBlameOnlyOnceAQuorumHasCome() {
        asks(2, 2);
        asks(3, 2);
        assertThat(areIn(2, 2).effects()).isEmpty();
        assertThat(suspects().effects()).isEmpty();
        assertThat(timerFires(2).effects()).isEmpty();

        assertThat(areIn(2, 3).effects()).containsExactly(new Effect.StartTimer(timer(2), Duration.ofSeconds(1)));

        assertThat(tick(100).effects())
                .as("requests do not count while it waits")
                .isEmpty();
        assertThat(timerFires(1).effects()).isEmpty();
        assertThat(wishes(timerFires(2))).containsExactly(3L);
        repeat(20, () -> assertThat(wishes(tick(0))).containsExactly(3L));
    }

    @Test
    void theNextViewGetsTwiceTheTimeWhenWorkHasOutlivedMoreThanFTenures() {
        repeat(10, () -> synchronizer.backlog().onTick(List.of(Work.TIMERS)));
        tick(10);
        areIn(2, 2, 3);
        timerFires(2);

        Step step = areIn(3, 2, 3);

        assertThat(step.of(Effect.StartTimer.class))
                .containsExactly(new Effect.StartTimer(timer(3), Duration.ofSeconds(2)));
        assertThat(step.of(Effect.StopTimer.class)).isEmpty();
        assertThat(step.notices(Notice.ViewLeft.class)).hasSize(1);
    }

    @Test
    void leavingOrEnteringStopsTheTimer() {
        areIn(2, 2, 3);

        assertThat(areIn(3, 2, 3).of(Effect.StopTimer.class)).containsExactly(new Effect.StopTimer(timer(2)));
        assertThat(step(() -> synchronizer.enter(new View(3))).effects())
                .containsExactly(
                        new Effect.StopTimer(timer(3)), new Effect.Report(new Notice.ViewEntered(new View(3), id(3))));
    }

    @Test
    void enteringAViewLateEndsTheOwnWishButTheTimeoutWasTooShort() {
        repeat(10, () -> synchronizer.backlog().onTick(List.of(Work.TIMERS)));
        tick(10);
        areIn(2, 2, 3);
        timerFires(2);

        synchronizer.enter(new View(2));

        assertThat(tick(0).effects()).isEmpty();
        areIn(3, 2, 3);
        assertThat(synchronizer.timing().doublings()).isOne();
    }

    @Test
    void eachViewReportsItsOwnSuspicions() {
        suspects();
        synchronizer.enter(new View(2));

        assertThat(suspects().notices(Notice.PrimarySuspected.class)).hasSize(1);
    }

    @Test
    void v8GoingBackStopsTheReplica() {
        areIn(2, 2, 3);

        assertThat(step(() -> synchronizer.enter(new View(1))).of(Effect.Halt.class))
                .hasSize(1);
        assertThat(synchronizer.view()).isEqualTo(new View(2));
    }

    @Test
    void v2APeerThatReportsALowerViewHasForgottenTheHigherOne() {
        areIn(5, 2);
        synchronizer.onStatus(id(2), new View(2));

        synchronizer.onStatus(id(3), new View(5));

        assertThat(left).containsExactly(2L);
    }

    @Test
    void v2AnOldMessageDoesNotTakeAPeerBack() {
        areIn(5, 2);
        areIn(2, 2);

        areIn(5, 3);

        assertThat(left).containsExactly(5L);
    }

    @Test
    void itsOwnOldMessagesSayNothingAboutWhereItIs() {
        areIn(5, 1, 2);
        synchronizer.onStatus(SELF, new View(5));
        synchronizer.recall(SELF, new View(5));
        tick(0);

        assertThat(left).isEmpty();
    }

    @Test
    void whatItRecallsAfterARestartMovesItAtTheNextTick() {
        synchronizer.recall(id(2), new View(5));
        synchronizer.recall(id(3), new View(5));
        assertThat(left).isEmpty();

        tick(0);

        assertThat(left).containsExactly(5L);
    }

    @Test
    void afterARestartTheNextTickStartsTheTimer() {
        synchronizer.resume(new View(2), false);
        synchronizer.recall(id(2), new View(2));
        synchronizer.recall(id(3), new View(2));

        assertThat(tick(0).of(Effect.StartTimer.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"4, true, 4", "100, true, 6", "4, false, 3"})
    void onlyAfterATimeoutItAsksForTheViewInWhichAQuorumCanMeet(long theirs, boolean timesOut, long wish) {
        areIn(2, 2, 3);
        synchronizer.recall(id(0), new View(theirs));
        synchronizer.onStatus(id(3), View.ZERO);

        assertThat(wishes(timesOut ? timerFires(2) : suspects())).containsExactly(wish);
    }

    @Test
    void p5AnEpochBeginsInItsFirstViewWithTheTimeoutOfTheLast() {
        use(keys.renewedAt(seq(4)), new CommonParts());
        parts.synchronizer.inherit(new Carryover.Timing(2, 0, Optional.empty()));

        parts.synchronizer.onStarted();

        assertThat(left).containsExactly(1L);
        assertThat(parts.synchronizer.timeoutTicks()).isEqualTo(40);
    }

    @Test
    void aPrimaryThatIsTooFarBehindToBeginItsViewGivesItUp() {
        areIn(1, 2, 3);
        stable(4);

        assertThat(timerFires(1).sent(ReqViewChange.class)).hasSize(1);
    }

    @Test
    void aReplicaThatCannotJudgeANewViewYetWaitsOnceMore() {
        areIn(2, 2, 3);
        stable(4);

        assertThat(timerFires(2).effects()).isEmpty();
        assertThat(tick(0).of(Effect.StartTimer.class)).hasSize(1);
    }

    @Test
    void theTimerStartsAtOnceIfItsOwnWishTakesItToAViewThatAQuorumHasReached() {
        synchronizer.recall(id(2), new View(1));
        synchronizer.recall(id(3), new View(1));

        assertThat(suspects().of(Effect.StartTimer.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false"})
    void withStuckWorkTheFirstPrimaryAfterARenewalHasATenure(int outlived, boolean asks) {
        use(keys.renewedAt(seq(4)), new CommonParts());
        synchronizer = parts.synchronizer;
        synchronizer.inherit(new Carryover.Timing(
                0,
                0,
                Optional.of(new Carryover.Tenure(id(3), 0, 5, 5, false)),
                0,
                0,
                List.of(Map.entry(Work.TIMERS, new Work.Age(99, outlived)))));
        synchronizer.onStarted();
        synchronizer.enter(new View(1));

        assertThat(wishes(complains()).isEmpty()).isNotEqualTo(asks);
    }

    @ParameterizedTest
    @CsvSource({"10, 20", "11, 40"})
    void aLongSilenceKeepsTheTimeoutFromHalving(int silence, int ticks) {
        synchronizer.inherit(new Carryover.Timing(2, 0, Optional.empty(), 1_000, 0, List.of()));
        tick(silence);
        repeat(32, synchronizer::onProgress);

        assertThat(synchronizer.timeoutTicks()).isEqualTo(ticks);
    }
}

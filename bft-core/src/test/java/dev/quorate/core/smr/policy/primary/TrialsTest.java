package dev.quorate.core.smr.policy.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.View;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How replica 1 judges comparisons. A short tenure has thirty status intervals, and the period of trials two hundred. */
class TrialsTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final List<Request> CALL = List.of(new Request(new RequestId(CLIENT, 1, 1), Bytes.EMPTY));

    private long millis;
    private long serviceMillis;

    TrialsTest() {
        configure(20);
    }

    private void configure(int periodSeconds) {
        use(
                keys.in(keys.config().withLimits(SMALL.with(Limit.PRIMARY_TRIAL_SECONDS, periodSeconds))),
                new CommonParts());
    }

    private void tick() {
        parts.monitor.onTick(new PrimaryMonitor.Progress(seq(0), seq(0), true, 0));
    }

    private void serve(int ticks) {
        repeat(ticks, () -> {
            parts.monitor.onScheduled(CALL, false);
            millis += serviceMillis;
            parts.readings.onClock(millis);
            parts.monitor.onExecuted();
            tick();
        });
    }

    private void order(int client, int bytes) {
        parts.monitor.onScheduled(
                List.of(new Request(new RequestId(new ClientId(client), 1, 1), Bytes.wrap(new byte[bytes]))), false);
    }

    private void compare(long callMillis, long earlierMillis) {
        parts.monitor.onComplaint(new Complaint(CLIENT, callMillis - 2 * earlierMillis, 0, callMillis, earlierMillis));
    }

    /** What the replica reports when the comparison comes after a tenure. */
    private List<String> reasons(long callMillis, long earlierMillis) {
        serve(30);
        compare(callMillis, earlierMillis);
        return step(() -> serve(1)).notices(Notice.PrimarySuspected.class).stream()
                .map(Notice.PrimarySuspected::reason)
                .toList();
    }

    /** Only the synchronizer's clock runs on, so that no long tenure hides what the trials decide. */
    private void enter(int view) {
        parts.synchronizer.enter(new View(view));
        bare.enter();
        repeat(170, () -> parts.synchronizer.onTick(0));
    }

    @Test
    void aPeriodHasOneTrial() {
        assertThat(reasons(100, 0)).singleElement().asString().contains("client 0 take 100 ms", "only a trial");
        enter(2);
        assertThat(reasons(100, 0)).isEmpty();
        serve(130);
        assertThat(reasons(100, 30)).isEmpty();
        assertThat(reasons(100, 30)).hasSize(1);
    }

    @Test
    void aPrimaryThatIsFourTimesAsSlowNeedsNoTrial() {
        compare(100, 0);
        enter(2);

        assertThat(reasons(44, 10)).isEmpty();
        assertThat(reasons(46, 10))
                .containsExactly("calls of client 0 take 46 ms, and took 10 ms under an earlier primary");
    }

    @Test
    void aViewChangeWithoutComparisonsIsNoTrial() {
        enter(2);

        assertThat(reasons(100, 0)).hasSize(1);
    }

    @Test
    void aTrialCountsInTheNextEpoch() {
        compare(100, 0);
        enter(2);
        Carryover.Judging last = parts.monitor.carryover();
        configure(20);
        parts.monitor.inherit(last);

        assertThat(reasons(100, 0)).isEmpty();
    }

    @Test
    void twiceTheTimeOfTheServiceIsExcused() {
        serviceMillis = 20;

        assertThat(reasons(42, 0)).isEmpty();
        assertThat(reasons(43, 0)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"105, 30, true", "5000, 1, true", "130, 30, false"})
    void aMachineWhoseTicksKeepComingLateTriesNobody(long tickMillis, int ticks, boolean tries) {
        repeat(30, this::tick);
        repeat(1 + ticks, () -> {
            millis += tickMillis;
            parts.readings.onClock(millis);
            parts.readings.onTick();
            compare(100, 0);
            tick();
        });
        millis += 100;
        parts.readings.onClock(millis);
        parts.readings.onTick();
        serve(1);

        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(tries);
    }

    @Test
    void aCrowdWithLargeRequestsDoesNotPreventATrial() {
        for (int client = 0; client < 5; client++) {
            order(client, 1_000_000);
        }
        assertThat(reasons(100, 0)).as("a busy primary gets notice").isEmpty();

        assertThat(step(() -> serve(30)).notices(Notice.PrimarySuspected.class)).hasSize(1);
    }

    @Test
    void aComparisonDoesNotEndALongTenure() {
        parts.synchronizer.enter(new View(2));
        bare.enter();
        serve(167);

        assertThat(reasons(100, 1)).isEmpty();
        assertThat(step(() -> serve(2)).notices(Notice.PrimarySuspected.class)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "4, true"})
    void aLargeClusterTriesOnlyShortlyAfterAStableCheckpoint(long stable, boolean tries) {
        use(31, SMALL);
        configure(20);
        serve(30);
        parts.monitor.onStable(seq(stable));
        compare(100, 0);
        parts.monitor.onTick(new PrimaryMonitor.Progress(seq(20), seq(20), true, 0));

        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(tries);
    }

    @Test
    void anIdleClusterTriesNobody() {
        serve(25);
        compare(100, 0);

        assertThat(step(() -> repeat(50, this::tick)).effects()).isEmpty();
    }

    @Test
    void aPrimaryThatIsNotBusyDoesNotJudgeItself() {
        enter(1);

        assertThat(reasons(100, 1)).isEmpty();
    }

    @Test
    void aBusyPrimaryJudgesItselfToWindDownInTime() {
        enter(1);
        order(1, 1_000_000);

        assertThat(reasons(100, 1)).hasSize(1);
    }

    @Test
    void operatorsCanTurnItOff() {
        configure(0);
        assertThat(reasons(100, 1)).isEmpty();
    }

    @Test
    void aRareExpensiveCallProvesNothing() {
        reasons(100, 0);
        enter(2); // The trial is used up.
        for (int call = 0; call < 4; call++) {
            serviceMillis = 0;
            serve(19);
            serviceMillis = 200;
            serve(1);
        }
        serviceMillis = 0;
        serve(5);
        compare(205, 5);
        assertThat(step(() -> serve(1)).notices(Notice.PrimarySuspected.class)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"18, false", "19, true"})
    void aComparisonStandsForTwoRetriesAndActsWhenTheTenureEnds(int ticksBefore, boolean acts) {
        serve(ticksBefore);
        compare(100, 0);
        serve(29 - ticksBefore);
        assertThat(parts.synchronizer.suspectsAlone()).isFalse();
        serve(1);
        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(acts);
    }

    @ParameterizedTest
    @CsvSource({"2, true", "3, false"})
    void aClusterIsIdleAfterHalfARetryWithoutCalls(int quietTicks, boolean acts) {
        serve(30);
        repeat(quietTicks, this::tick);
        compare(100, 0);
        tick();
        assertThat(parts.synchronizer.suspectsAlone()).isEqualTo(acts);
    }

    @Test
    void aTrialKeepsItsAgeInTheNextEpochAndExpiresAfterThePeriod() {
        parts.monitor.inherit(new Carryover.Judging(0, List.of(190L)));
        serve(10);
        assertThat(parts.monitor.carryover().trialAges()).containsExactly(200L);
        serve(1);
        assertThat(parts.monitor.carryover().trialAges()).isEmpty();
    }

    @Test
    void aViewChangeAfterTheLastTrialDoesNotPutOffTheNext() {
        compare(100, 0);
        enter(2);
        serve(10);
        compare(100, 0);
        enter(3);
        assertThat(parts.monitor.carryover().trialAges()).containsExactly(10L);
    }
}

package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.View;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.InstantLinks;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 holds against the primary. The timeout is ten status intervals of 100 ms, and a tenure thirty. */
class PrimaryJudgeTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final int TENURE = 30;

    private final PrimaryJudge judge = parts.judge;
    private long scheduled;
    private long finished;

    private boolean asks(Runnable event) {
        return !step(event).sent(ReqViewChange.class).isEmpty();
    }

    /** Intervals pass in which the primary orders, and the service keeps up. */
    private boolean asksWithin(int ticks) {
        return asks(() -> repeat(ticks, () -> {
            finished = ++scheduled;
            tick(true, 0);
        }));
    }

    private void tick(boolean isReady, long waited) {
        judge.onTick(new PrimaryJudge.Progress(seq(scheduled), seq(finished), isReady, waited));
    }

    private boolean asksAfterComplaint(long lateMillis, long bytes) {
        return asks(() -> judge.onComplaint(new Complaint(CLIENT, lateMillis, bytes)));
    }

    private boolean asksAfterRepeat(long session, long number) {
        return asks(() -> judge.onRepeated(new Request(new RequestId(CLIENT, session, number), Bytes.EMPTY), false));
    }

    @Test
    void silenceCountsOnlyWhileSomethingWaitsAndTheReplicaIsReady() {
        assertThat(asks(() -> repeat(20, () -> tick(true, 0)))).isFalse();
        assertThat(asks(() -> repeat(20, () -> tick(false, 99)))).isFalse();
        assertThat(asks(() -> repeat(9, () -> tick(true, 99)))).isFalse();

        assertThat(asks(() -> tick(true, 99))).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"4, 100000, 10", "4, 1000000, 35", "4, 2000000000, 36", "10, 1000000, 60"})
    void aReservationExcusesTheSilenceInWhichItsCopiesCrossAThinLink(int n, long bytes, int ticks) {
        use(n, SMALL);
        parts.judge.onReserved(bytes);
        Runnable silence = () -> parts.judge.onTick(new PrimaryJudge.Progress(seq(0), seq(0), true, 99));

        assertThat(asks(() -> repeat(ticks - 1, silence))).isFalse();
        assertThat(asks(silence)).isTrue();
    }

    @Test
    void besideVeryLargeRequestsAViewOutlastsTheRoundHoweverOldTheComplaintIs() {
        judge.onReserved(1_000_000);
        asksWithin(50);
        assertThat(asksAfterComplaint(60_000, 0)).isFalse();

        asksWithin(1);
        assertThat(asksAfterComplaint(60_000, 0)).isTrue();
    }

    @Test
    void anyBatchEndsTheSilence() {
        repeat(9, () -> tick(true, 99));
        finished = ++scheduled;

        assertThat(asks(() -> repeat(10, () -> tick(true, 99)))).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"19, false", "20, true"})
    void aComplaintStandsForTwoRetriesAndActsWhenTheTenureEnds(int ticksBefore, boolean acts) {
        asksWithin(ticksBefore);

        assertThat(asksAfterComplaint(1, 0)).isFalse();

        assertThat(asksWithin(TENURE - 1 - ticksBefore)).isFalse();
        assertThat(asksWithin(1)).isEqualTo(acts);
    }

    @Test
    void eachClientThatComplainsIsReportedOnceInAView() {
        Runnable twice = () -> repeat(2, () -> judge.onComplaint(new Complaint(CLIENT, 1, 0)));
        assertThat(step(twice).notices(Notice.class)).containsExactly(new Notice.ClientComplains(CLIENT, id(0)));

        judge.onEntered();

        assertThat(step(twice).notices(Notice.ClientComplains.class)).hasSize(1);
    }

    @Test
    void aNewViewIsNotBlamedForOldComplaints() {
        asksWithin(TENURE - 1);
        asksAfterComplaint(1, 0);

        judge.onEntered();

        assertThat(asksWithin(5)).isFalse();
    }

    @Test
    void twiceTheLagOfTheOwnServiceIsDeductedUntilThatExpires() {
        asksWithin(TENURE);
        scheduled++;
        repeat(11, () -> tick(false, 0));
        asksWithin(1);
        assertThat(asksAfterComplaint(2_000, 0)).isFalse();

        asksWithin(44);

        assertThat(asksAfterComplaint(1, 0)).isTrue();
    }

    @Test
    void aLongerWaitCountsAlthoughTheServiceLags() {
        asksWithin(TENURE);
        scheduled++;
        repeat(11, () -> tick(false, 0));

        assertThat(asksAfterComplaint(2_001, 0)).isTrue();
    }

    /** Between two checkpoints, so many positions hold one request each, and the others none. */
    @ParameterizedTest
    @CsvSource({
        "2, 0, 0, OPERATION, true",
        "3, 0, 0, OPERATION, false",
        "99, 1, 0, OPERATION, false",
        "99, 43, 0, OPERATION, true",
        "99, 16, 530000, OPERATION, true",
        "99, 1, 0, CHECKPOINT, true"
    })
    void theLagIsNoExcuseIfThePrimaryHasForcedTheSnapshots(
            int checkpoints, int requests, int bytes, Request.Kind kind, boolean isExcused) {
        Limits defaults = Limits.defaults();
        PositionCredit credit = new PositionCredit(defaults);
        Request request = new Request(new RequestId(CLIENT, 1, 1), Bytes.wrap(new byte[bytes]), kind);

        repeat(checkpoints, () -> {
            repeat(requests, () -> credit.onScheduled(List.of(request)));
            repeat(defaults.get(Limit.CHECKPOINT_INTERVAL) - requests, () -> credit.onScheduled(List.of()));
        });

        assertThat(credit.isOverdrawn()).isNotEqualTo(isExcused);
    }

    @Test
    void aNewPrimaryIsNotBlamedForThePaddingOfTheLast() {
        asksWithin(TENURE);
        scheduled++;
        repeat(11, () -> tick(false, 0));
        repeat(1_000, () -> judge.onScheduled(List.of()));

        judge.onEntered();

        assertThat(asksAfterComplaint(2_000, 0)).isFalse();
    }

    @Test
    void theTimeOfEightUisIsDeducted() {
        parts.synchronizer.allowForUis(25);
        asksWithin(2 * TENURE);

        assertThat(asksAfterComplaint(200, 0)).isFalse();
        assertThat(asksAfterComplaint(201, 0)).isTrue();
    }

    /** A turn takes 100 ms at the least throughput. From half of that on, the uplink may be full, which excuses 800 ms more. */
    @ParameterizedTest
    @CsvSource({"9, 1, 900", "1, 9, 100", "10, 1, 1800", "200, 1, 5000"})
    void aCrowdOfClientsExcusesItsTurnsButOneClientOnlyItsOwn(int clients, int requestsOfEach, long excused) {
        asksWithin(TENURE);
        for (int client = 0; client < clients; client++) {
            Request large = new Request(new RequestId(new ClientId(client), 1, 1), Bytes.wrap(new byte[33_333]));
            repeat(requestsOfEach, () -> judge.onScheduled(List.of(large)));
        }

        assertThat(asksAfterComplaint(excused, 33_333)).isFalse();
        assertThat(asksAfterComplaint(excused + 1, 33_333)).isTrue();
    }

    @Test
    void theTurnsOfOtherClientsExpire() {
        judge.onScheduled(List.of(new Request(new RequestId(CLIENT, 1, 1), Bytes.wrap(new byte[640_000]))));
        asksWithin(119);
        assertThat(asksAfterComplaint(1, 640_000)).isFalse();

        asksWithin(1);

        assertThat(asksAfterComplaint(1, 640_000)).isTrue();
    }

    @Test
    void anythingThatWaitsForATenureIsAComplaint() {
        asksWithin(TENURE);

        assertThat(asks(() -> judge.onWaited(TENURE - 1, "a REJOIN"))).isFalse();
        assertThat(asks(() -> judge.onWaited(TENURE, "a REJOIN"))).isTrue();
    }

    @Test
    void aRequestThatIsRepeatedForATenureIsAComplaintWhateverElseTheClientSends() {
        asksWithin(TENURE);
        asksAfterRepeat(1, 5);
        asksWithin(TENURE - 1);
        assertThat(asksAfterRepeat(1, 5)).isFalse();
        assertThat(asksAfterRepeat(2, 1)).isFalse();
        asksWithin(1);
        assertThat(asksAfterRepeat(1, 6)).isFalse();

        assertThat(asksAfterRepeat(1, 4)).isTrue();
    }

    @Test
    void newRequestsThatGoToAllAreNoComplaint() {
        for (int number = 1; number <= 10; number++) {
            assertThat(asksAfterRepeat(1, number)).isFalse();
            assertThat(asksWithin(10)).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"49, true", "50, false"})
    void noComplaintCountsWhileARoundTakesHalfTheClientsTimeout(int clients, boolean counts) {
        for (int client = 0; client < clients; client++) {
            judge.onScheduled(
                    List.of(new Request(new RequestId(new ClientId(client), 1, 1), Bytes.wrap(new byte[33_333]))));
        }
        asksWithin(TENURE);

        assertThat(asksAfterComplaint(60_000, 33_333)).isEqualTo(counts);
    }

    @Test
    void aFullUplinkAlsoExcusesTheWaitForACheckpoint() {
        asksWithin(TENURE);
        Request large = new Request(new RequestId(CLIENT, 1, 1), Bytes.wrap(new byte[100_000]));
        repeat(5, () -> judge.onScheduled(List.of(large)));

        assertThat(asks(() -> judge.onWaited(TENURE + 13, "a checkpoint"))).isFalse();
        assertThat(asks(() -> judge.onWaited(TENURE + 14, "a checkpoint"))).isTrue();
    }

    /** For how many status intervals a primary that keeps ordering megabytes can hold small calls for two seconds; at most 9,999. */
    private int ticksOnExcuses(int view) {
        parts.synchronizer.enter(new View(view));
        parts.judge.onEntered();
        Request large = new Request(new RequestId(new ClientId(1), 1, 1), Bytes.wrap(new byte[1_000_000]));
        int ticks = 0;
        for (; ticks < 9_999 && !parts.synchronizer.suspectsAlone(); ticks++) {
            if (ticks % 20 == 0) {
                parts.judge.onScheduled(List.of(large));
                parts.judge.onComplaint(new Complaint(CLIENT, 2_000, 0));
            }
            parts.judge.onTick(new PrimaryJudge.Progress(seq(0), seq(0), true, 0));
        }
        return ticks;
    }

    @Test
    void aFullUplinkExcusesAPrimaryForAMinuteAndNotAgainInItsNextViewOrEpoch() {
        assertThat(ticksOnExcuses(0)).isBetween(600, 640);
        assertThat(ticksOnExcuses(4)).isEqualTo(TENURE);

        Carryover.Judging last = parts.judge.carryover();
        use(4, SMALL);
        parts.judge.inherit(last);
        assertThat(ticksOnExcuses(0)).isEqualTo(TENURE);
    }

    @Test
    void onlyOnePrimaryOfFourLosesThatExcuseInAPeriodOfTrials() {
        ticksOnExcuses(0);
        assertThat(ticksOnExcuses(2)).isBetween(5_960, 6_040);
    }

    @Test
    void withoutTrialsThatExcuseLasts() {
        use(keys.in(keys.config().withLimits(SMALL.with(Limit.PRIMARY_TRIAL_SECONDS, 0))), InstantLinks.pbft());
        assertThat(ticksOnExcuses(0)).isEqualTo(9_999);
    }
}

package dev.quorate.core.smr.policy.primary;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.View;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.ReqViewChange;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.TestParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What replica 1 holds against the primary. The timeout is ten status intervals of 100 ms, and a short tenure thirty. */
class PrimaryMonitorTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final int TENURE = 30;

    private final PrimaryMonitor monitor = parts.monitor;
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
        monitor.onTick(new PrimaryMonitor.Progress(seq(scheduled), seq(finished), isReady, waited));
    }

    private boolean asksAfterComplaint(long lateMillis, long bytes) {
        return asks(() -> monitor.onComplaint(new Complaint(CLIENT, lateMillis, bytes)));
    }

    private boolean asksAfterRepeat(long session, long number) {
        return asks(() -> monitor.onRepeated(new Request(new RequestId(CLIENT, session, number), Bytes.EMPTY), false));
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
        parts.monitor.onAnnounced(bytes);
        Runnable silence = () -> parts.monitor.onTick(new PrimaryMonitor.Progress(seq(0), seq(0), true, 99));

        assertThat(asks(() -> repeat(ticks - 1, silence))).isFalse();
        assertThat(asks(silence)).isTrue();
    }

    @Test
    void anAnnouncementRestartsTheSilenceOnlyOnce() {
        monitor.onAnnounced(1_000_000);
        Runnable silence = () -> repeat(17, () -> tick(true, 99));

        repeat(2, () -> {
            assertThat(asks(silence)).isFalse();
            monitor.onProposalAnnounced(1_000_000);
        });

        assertThat(asks(silence)).isFalse();
        assertThat(asks(() -> tick(true, 99))).isTrue();
    }

    @Test
    void aBusyPrimaryGetsOneNoticeOfThreeTimeoutsInWhichAComplaintDoesNotLapse() {
        monitor.onProposalAnnounced(1_000_000);
        asksWithin(TENURE);
        assertThat(asksAfterComplaint(1, 0)).isFalse();
        assertThat(asksWithin(29)).isFalse();

        assertThat(asksWithin(1)).isTrue();
    }

    @Test
    void aReservationAloneEarnsNoNotice() {
        monitor.onAnnounced(1_000_000);
        asksWithin(TENURE);

        assertThat(asksAfterComplaint(1, 0)).isTrue();
    }

    /** The second primary has a long tenure of two hundred status intervals. */
    @ParameterizedTest
    @CsvSource({"200, true", "230, true", "231, false"})
    void aBusyPrimaryGetsNoNoticeIfItCouldSeeTheEndOfItsLongTenureComing(int age, boolean asksAtOnce) {
        parts.synchronizer.enter(new View(2));
        asksWithin(age - 1);
        monitor.onProposalAnnounced(1_000_000);
        asksWithin(1);

        assertThat(asksAfterComplaint(1, 0)).isEqualTo(asksAtOnce);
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
        Runnable twice = () -> repeat(2, () -> monitor.onComplaint(new Complaint(CLIENT, 1, 0)));
        assertThat(step(twice).notices(Notice.class)).containsExactly(new Notice.ClientComplains(CLIENT, id(0)));

        monitor.onEntered();

        assertThat(step(twice).notices(Notice.ClientComplains.class)).hasSize(1);
    }

    @Test
    void aNewViewIsNotBlamedForOldComplaints() {
        asksWithin(TENURE - 1);
        asksAfterComplaint(1, 0);

        monitor.onEntered();

        assertThat(asksWithin(5)).isFalse();
    }

    @Test
    void theLagOfTheOwnServiceIsNoExcuse() {
        asksWithin(TENURE);
        scheduled++;
        repeat(11, () -> tick(false, 0));

        assertThat(asksAfterComplaint(1, 0)).isTrue();
    }

    @Test
    void theTimeOfEightUisIsDeducted() {
        parts.synchronizer.allowForUis(25);
        asksWithin(2 * TENURE);

        assertThat(asksAfterComplaint(200, 0)).isFalse();
        assertThat(asksAfterComplaint(201, 0)).isTrue();
    }

    @Test
    void aCrowdOfClientsIsNoExcuse() {
        for (int client = 0; client < 200; client++) {
            RequestId id = new RequestId(new ClientId(client), 1, 1);
            monitor.onScheduled(List.of(new Request(id, Bytes.wrap(new byte[33_333]))), false);
        }
        asksWithin(TENURE);

        assertThat(asksAfterComplaint(1, 33_333)).isTrue();
    }

    @Test
    void anythingThatWaitsForATenureIsAComplaint() {
        asksWithin(TENURE);

        assertThat(asks(() -> monitor.onWaited(TENURE - 1, "a REJOIN"))).isFalse();
        assertThat(asks(() -> monitor.onWaited(TENURE, "a REJOIN"))).isTrue();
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
}

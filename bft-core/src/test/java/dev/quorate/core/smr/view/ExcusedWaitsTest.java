package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a backup deducts from a client's wait. UIs take 200 ms, the turn of another client takes 100 ms, and the client may have been held
 * back for 300 ms. A tenure has 36 status intervals of 100 ms, and the primary has had one.
 */
class ExcusedWaitsTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final int BYTES = 33_333;
    private static final int TENURE = 36;

    private final Request call = new Request(new RequestId(CLIENT, 1, 1), Bytes.wrap(new byte[BYTES]));
    private final PrimaryJudge judge;

    ExcusedWaitsTest() {
        use(keys, new CommonParts());
        judge = new PrimaryJudge(keys.config(), parts.readings, parts.synchronizer, client -> 3, parts.effects);
        parts.synchronizer.allowForUis(25);
        pass(TENURE);
        judge.onScheduled(List.of(new Request(new RequestId(new ClientId(1), 1, 1), call.operation())));
    }

    private void pass(int ticks) {
        repeat(ticks, () -> judge.onTick(new PrimaryJudge.Progress(seq(0), seq(0), true, 0)));
    }

    private void lagForHalfASecond() {
        judge.inherit(new Carryover.Judging(5, List.of()));
    }

    private void waste(int positions) {
        repeat(positions, () -> judge.onScheduled(List.of()));
    }

    private boolean suspects() {
        return parts.synchronizer.suspectsAlone();
    }

    @ParameterizedTest
    @CsvSource({"0, 1600", "20, 300"})
    void lagAndHoldingBackExcuseAComplaintUnlessPositionsWereWasted(int wasted, long excusedMillis) {
        lagForHalfASecond();
        waste(wasted);
        judge.onComplaint(new Complaint(CLIENT, excusedMillis, BYTES));
        assertThat(suspects()).isFalse();
        judge.onComplaint(new Complaint(CLIENT, excusedMillis + 1, BYTES));
        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 14", "20, 1"})
    void lagAndHoldingBackExcuseAWaitingRequestUnlessPositionsWereWasted(int wasted, long excusedTicks) {
        lagForHalfASecond();
        waste(wasted);
        judge.onWaited(TENURE + excusedTicks - 1, call);
        assertThat(suspects()).isFalse();
        judge.onWaited(TENURE + excusedTicks, call);
        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 600", "20, 300"})
    void holdingBackExcusesAComparisonUnlessPositionsWereWasted(int wasted, long excusedMillis) {
        waste(wasted);
        judge.onComplaint(new Complaint(CLIENT, excusedMillis, BYTES, excusedMillis, 0));
        pass(1);
        assertThat(suspects()).isFalse();
        judge.onComplaint(new Complaint(CLIENT, excusedMillis + 1, BYTES, excusedMillis + 1, 0));
        pass(1);
        assertThat(suspects()).isTrue();
    }

    @Test
    void aRequestWithoutAnExcuseMayWaitForLessThanATenure() {
        waste(20);
        Request small = new Request(call.id(), Bytes.EMPTY);
        judge.onWaited(TENURE - 1, small);
        assertThat(suspects()).isFalse();
        judge.onWaited(TENURE, small);
        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"39, false", "40, true"})
    void aRepeatedRequestCountsAfterATenureAndItsExcuses(int ticks, boolean counts) {
        judge.onRepeated(call, false);
        pass(ticks);
        judge.onRepeated(call, false);
        assertThat(suspects()).isEqualTo(counts);
    }

    @Test
    void aNewPrimaryIsNotBlamedForEarlierRepeats() {
        judge.onRepeated(call, false);
        pass(2 * TENURE);
        judge.onEntered();
        judge.onRepeated(call, false);
        assertThat(suspects()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"15, true", "16, false"})
    void repeatsAreRememberedForSixteenSessionsOfAClient(int laterSessions, boolean counts) {
        judge.onRepeated(call, false);
        for (long later = 1; later <= laterSessions; later++) {
            judge.onRepeated(new Request(new RequestId(CLIENT, 1 + later, 1), Bytes.EMPTY), false);
        }
        pass(2 * TENURE);
        judge.onRepeated(call, false);
        assertThat(suspects()).isEqualTo(counts);
    }

    @Test
    void aCallMayTakeHalfARetryAndItsUisAndTwiceTheLag() {
        assertThat(judge.ticksForCall()).as("450 ms, rounded up").isEqualTo(5);
        lagForHalfASecond();
        assertThat(judge.ticksForCall()).isEqualTo(15);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "4, false"})
    void aSmallCallPaysForItsOwnPositionButNotForAWholeSection(int positionsPerCall, boolean isExcused) {
        lagForHalfASecond();
        repeat(20, () -> {
            judge.onScheduled(List.of(new Request(call.id(), Bytes.EMPTY)));
            waste(positionsPerCall - 1);
        });
        judge.onComplaint(new Complaint(CLIENT, 1_000, 0));
        assertThat(suspects()).isEqualTo(!isExcused);
    }

    @Test
    void aPositionAtWhichTimersFireIsNotWasted() {
        lagForHalfASecond();
        repeat(20, () -> {
            judge.onScheduled(List.of());
            judge.onTimersFired();
        });
        judge.onComplaint(new Complaint(CLIENT, 1_000, 0));
        assertThat(suspects()).isFalse();
    }
}

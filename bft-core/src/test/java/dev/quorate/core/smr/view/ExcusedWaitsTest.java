package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.ClientId;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.TestParts;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.replica.CommonParts;
import dev.quorate.crypto.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What a backup deducts from a client's wait: 200 ms for UIs, and the time for a very large request. A short tenure has 36 status intervals
 * of 100 ms, and the primary has had one. The service lags by half a second, and three other clients have just had a megabyte ordered.
 */
class ExcusedWaitsTest extends TestParts {
    private static final ClientId CLIENT = new ClientId(0);
    private static final int TENURE = 36;

    private final Request call = request(0);
    private final PrimaryMonitor monitor;

    ExcusedWaitsTest() {
        use(keys, new CommonParts());
        monitor = parts.monitor;
        parts.synchronizer.allowForUis(25);
        pass(TENURE);
        monitor.inherit(new Carryover.Judging(5, List.of()));
        for (int other = 1; other <= 3; other++) {
            RequestId id = new RequestId(new ClientId(other), 1, 1);
            monitor.onScheduled(List.of(new Request(id, Bytes.wrap(new byte[1_000_000]))), false);
        }
    }

    private static Request request(int bytes) {
        return new Request(new RequestId(CLIENT, 1, 1), Bytes.wrap(new byte[bytes]));
    }

    private void pass(int ticks) {
        repeat(ticks, () -> monitor.onTick(new PrimaryMonitor.Progress(seq(0), seq(0), true, 0)));
    }

    /** A busy primary gets notice first. */
    private boolean suspects() {
        return parts.synchronizer.suspectsAlone()
                || parts.synchronizer.ticksLeftInTenure().isPresent();
    }

    @ParameterizedTest
    @CsvSource({"0, 200", "190000, 200", "1000000, 6800"})
    void onlyUisAndItsOwnSizeExcuseAComplaint(int bytes, long excusedMillis) {
        monitor.onComplaint(new Complaint(CLIENT, excusedMillis, bytes));
        assertThat(suspects()).isFalse();
        monitor.onComplaint(new Complaint(CLIENT, excusedMillis + 1, bytes));
        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "190000, 0", "1000000, 66"})
    void onlyItsOwnSizeExcusesARequestThatWaitsForATenure(int bytes, long excusedTicks) {
        monitor.onWaited(TENURE + excusedTicks - 1, request(bytes));
        assertThat(suspects()).isFalse();
        monitor.onWaited(TENURE + excusedTicks, request(bytes));
        assertThat(suspects()).isTrue();
    }

    @Test
    void nothingExcusesOtherWorkThatWaitsForATenure() {
        monitor.onWaited(TENURE, "a checkpoint");
        assertThat(suspects()).isTrue();
    }

    @Test
    void otherClientsDoNotExcuseAComparison() {
        monitor.onComplaint(new Complaint(CLIENT, 200, 33_333, 200, 0));
        pass(1);
        assertThat(suspects()).isFalse();
        monitor.onComplaint(new Complaint(CLIENT, 201, 33_333, 201, 0));
        pass(1);
        assertThat(suspects()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"0, 35, false", "0, 36, true", "1000000, 101, false", "1000000, 102, true"})
    void aRepeatedRequestCountsAfterATenureAndTheTimeForItsSize(int bytes, int ticks, boolean counts) {
        monitor.onRepeated(request(bytes), false);
        pass(ticks);
        monitor.onRepeated(request(bytes), false);
        assertThat(suspects()).isEqualTo(counts);
    }

    @Test
    void aNewPrimaryIsNotBlamedForEarlierRepeats() {
        monitor.onRepeated(call, false);
        pass(2 * TENURE);
        monitor.onEntered();
        monitor.onRepeated(call, false);
        assertThat(suspects()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"15, true", "16, false"})
    void repeatsAreRememberedForSixteenSessionsOfAClient(int laterSessions, boolean counts) {
        monitor.onRepeated(call, false);
        for (long later = 1; later <= laterSessions; later++) {
            monitor.onRepeated(new Request(new RequestId(CLIENT, 1 + later, 1), Bytes.EMPTY), false);
        }
        pass(2 * TENURE);
        monitor.onRepeated(call, false);
        assertThat(suspects()).isEqualTo(counts);
    }

    @Test
    void aCallMayTakeHalfARetryAndItsUis() {
        assertThat(monitor.ticksForCall()).as("450 ms, rounded up").isEqualTo(5);
    }
}

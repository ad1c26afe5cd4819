package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.smr.Carryover;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long to wait for a primary: ten status intervals at first. */
class ViewTimeoutTest {
    private static final int BATCHES = 32;

    private final ViewTimeout timeout = new ViewTimeout(Limits.defaults(), 2);

    @ParameterizedTest
    @CsvSource({"1000, 100, 10", "1000, 300, 4", "150, 100, 2", "100, 100, 2", "50, 600000, 2"})
    @DisplayName("intervals are rounded up, and the first one may end as soon as a request has come")
    void intervalsAreRoundedUp(int timeoutMillis, int intervalMillis, int ticks) {
        Limits limits =
                Limits.defaults().with(Limit.VIEW_TIMEOUT, timeoutMillis).with(Limit.STATUS_INTERVAL, intervalMillis);
        assertThat(new ViewTimeout(limits, 2).ticks()).isEqualTo(ticks);
    }

    private void fails(int views) {
        for (int view = 0; view < views; view++) {
            timeout.runOut();
            timeout.onLeft(new ReplicaId(view % 5));
        }
    }

    private void orders(int batches, int silentTicks) {
        for (int batch = 0; batch < batches; batch++) {
            timeout.onTick(silentTicks);
            timeout.onBatch(new ReplicaId(0));
        }
    }

    @Test
    @DisplayName("a view that is left for another reason does not make anybody more patient")
    void doublesOnlyWhenItHasRunOut() {
        fails(2);
        timeout.onLeft(new ReplicaId(2));
        timeout.onLeft(new ReplicaId(3));

        assertThat(timeout.duration()).isEqualTo(Duration.ofSeconds(1));
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "3, 2", "4, 4", "8, 64", "100, 64"})
    @DisplayName("the first f failures may be those of faulty primaries, and each further one doubles the time")
    void doublesAfterFFailures(int views, int seconds) {
        fails(views);

        assertThat(timeout.duration()).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    @DisplayName("faulty primaries that fail in each of their turns do not make anybody more patient")
    void theSamePrimariesNeverDoubleIt() {
        for (int round = 0; round < 10; round++) {
            fails(2);
        }

        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    @DisplayName("where everything is slow the time stays long, and it halves when everything is fast again")
    void staysWhereEverythingIsSlow() {
        fails(4);
        orders(10 * BATCHES, 11);
        assertThat(timeout.ticks()).isEqualTo(40);

        orders(BATCHES, 10);
        assertThat(timeout.ticks()).isEqualTo(20);
        orders(BATCHES, 1);
        assertThat(timeout.ticks()).isEqualTo(10);
    }

    private void hasQuickView(int primary) {
        for (int batch = 0; batch < 10 * BATCHES; batch++) {
            timeout.onBatch(new ReplicaId(primary));
        }
        timeout.onLeft(new ReplicaId(primary));
    }

    @Test
    void fPrimariesCannotHalveItWithinTheirTenures() {
        fails(3);
        IntStream.of(0, 1, 0, 1).forEach(this::hasQuickView);
        assertThat(timeout.ticks()).isEqualTo(20);

        hasQuickView(2);
        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void onePrimaryHalvesItAfterTwoTenures() {
        fails(3);
        orders(3 * BATCHES, 0);
        assertThat(timeout.ticks()).isEqualTo(20);

        orders(BATCHES, 0);
        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void aRenewalDoesNotEraseWhoHasFailed() {
        fails(2);
        ViewTimeout next = new ViewTimeout(Limits.defaults(), 2);
        next.inherit(timeout.carryover(new Carryover.Tenure(new ReplicaId(2), 0, false)));

        next.runOut();
        next.onLeft(new ReplicaId(2));

        assertThat(next.ticks()).isEqualTo(20);
    }

    @Test
    void theTimeOfEightUisIsAddedButNotDoubled() {
        timeout.allowForUis(25);
        fails(3);
        assertThat(timeout.duration().toMillis()).isEqualTo(2_200);
    }

    @Test
    void thereIsTimeForUisThatTakeLessThanHalfTheTimeout() {
        timeout.allowForUis(25);
        assertThat(timeout.hasTimeForUis(23)).isTrue();
        assertThat(timeout.hasTimeForUis(24)).isFalse();
    }

    @Test
    void eachHalvingNeedsItsOwnQuickPrimaries() {
        fails(4);
        IntStream.of(0, 1, 2).forEach(this::hasQuickView);
        assertThat(timeout.ticks()).isEqualTo(20);
    }

    @Test
    void failuresBeforeAHalvingDoNotCountTowardsTheNextDoubling() {
        fails(3);
        IntStream.of(0, 1, 2).forEach(this::hasQuickView);
        fails(2);
        assertThat(timeout.ticks()).isEqualTo(10);
    }

    @Test
    void quickPrimariesBeforeADoublingDoNotCountTowardsTheNextHalving() {
        IntStream.of(0, 1).forEach(this::hasQuickView);
        fails(3);
        hasQuickView(2);
        assertThat(timeout.ticks()).isEqualTo(20);
    }
}

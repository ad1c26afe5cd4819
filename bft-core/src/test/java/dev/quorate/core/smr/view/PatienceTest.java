package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.time.Duration;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How long to wait for a primary: ten status intervals at first. */
class PatienceTest {
    private static final int BATCHES = 32;

    private final Patience patience = new Patience(Limits.defaults());

    @ParameterizedTest
    @CsvSource({"1000, 100, 10", "1000, 300, 4", "150, 100, 2", "100, 100, 2", "50, 600000, 2"})
    @DisplayName("intervals are rounded up, and the first one may end as soon as a request has come")
    void intervalsAreRoundedUp(int timeoutMillis, int intervalMillis, int ticks) {
        Limits limits =
                Limits.defaults().with(Limit.VIEW_TIMEOUT, timeoutMillis).with(Limit.STATUS_INTERVAL, intervalMillis);
        assertThat(new Patience(limits).ticks()).isEqualTo(ticks);
    }

    @Test
    @DisplayName("a view that is left for another reason does not make anybody more patient")
    void doublesOnlyWhenItHasRunOut() {
        patience.onLeft();
        patience.onLeft();
        assertThat(patience.timeout()).isEqualTo(Duration.ofSeconds(1));

        patience.runOut();
        patience.onLeft();
        assertThat(patience.timeout()).isEqualTo(Duration.ofSeconds(2));
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 1"})
    @DisplayName("a view that begins too late doubles the time, unless it works")
    void doublesIfALateViewEndsAtOnce(boolean works, int seconds) {
        patience.onLeft();
        patience.runOut();
        patience.onEntered();
        if (works) {
            patience.onBatch();
        }
        patience.onLeft();
        assertThat(patience.timeout()).isEqualTo(Duration.ofSeconds(seconds));
    }

    @Test
    @DisplayName("a primary that worked and then failed says nothing about the next one")
    void staysWhenAPrimaryFails() {
        patience.onBatch();
        waits(10);
        patience.runOut();
        patience.onLeft();
        assertThat(patience.ticks()).isEqualTo(10);
    }

    @Test
    @DisplayName("where everything is slow the time grows until it fits, and stays there")
    void growsWhereEverythingIsSlow() {
        for (int tick = 1; tick <= 10; tick++) {
            patience.onTick(tick);
            if (tick == 5) {
                patience.onBatch(); // An older request.
            }
        }
        patience.runOut();
        patience.onLeft();
        assertThat(patience.ticks()).isEqualTo(20);

        for (int batch = 0; batch < 10 * BATCHES; batch++) {
            waits(12);
            patience.onBatch();
        }
        assertThat(patience.ticks()).isEqualTo(20);

        // Everything is fast again; the batches before it are not judged by that.
        for (int batch = 0; batch < 2 * BATCHES; batch++) {
            waits(1);
            patience.onBatch();
        }
        assertThat(patience.ticks()).isEqualTo(10);
    }

    /** A request comes, and so many status intervals end before it is executed. */
    private void waits(int ticks) {
        for (int tick = 1; tick <= ticks; tick++) {
            patience.onTick(tick);
        }
    }
}

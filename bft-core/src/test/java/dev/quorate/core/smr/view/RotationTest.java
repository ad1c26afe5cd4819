package dev.quorate.core.smr.view;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.smr.Carryover;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.Suspicion;
import dev.quorate.core.smr.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a replica reports while clients complain under every primary. A long tenure has two hundred status intervals. */
class RotationTest extends TestParts {
    private void pass(int ticks) {
        repeat(ticks, () -> parts.synchronizer.onTick(0));
    }

    private List<Notice.PrimariesRotate> enterNextView() {
        return step(() -> parts.synchronizer.enter(parts.view().next())).notices(Notice.PrimariesRotate.class);
    }

    private List<Notice.PrimariesRotate> replaceAfterComplaint() {
        pass(200);
        parts.synchronizer.suspect(Suspicion.CLIENT_COMPLAINS, "a client");
        return enterNextView();
    }

    private boolean isRotating() {
        return bare.status().patience().isRotating();
    }

    @ParameterizedTest
    @CsvSource({"4, 1", "7, 2"})
    void primariesRotateOnceComplaintsHaveReplacedMoreThanFInARow(int n, int f) {
        use(n, SMALL);
        repeat(f, () -> assertThat(replaceAfterComplaint()).isEmpty());
        assertThat(isRotating()).isFalse();

        repeat(2, () -> assertThat(replaceAfterComplaint()).hasSize(1));

        assertThat(isRotating()).isTrue();
    }

    @Test
    void theRotationEndsWhenAPrimaryOutlastsItsLongTenureByAShortOne() {
        repeat(2, this::replaceAfterComplaint);
        pass(229);
        assertThat(isRotating()).isTrue();

        pass(1);

        assertThat(isRotating()).isFalse();
        assertThat(replaceAfterComplaint()).isEmpty();
    }

    @Test
    void theRotationEndsWithAViewChangeThatNoComplaintHasCaused() {
        repeat(2, this::replaceAfterComplaint);

        assertThat(enterNextView()).isEmpty();
        assertThat(isRotating()).isFalse();
    }

    @Test
    void theReportedTimeoutIncludesDoublingsAndUis() {
        parts.synchronizer.inherit(new Carryover.Timing(2, 25, Optional.empty()));

        assertThat(bare.status().patience().viewTimeout()).isEqualTo(Duration.ofMillis(4_200));
    }
}

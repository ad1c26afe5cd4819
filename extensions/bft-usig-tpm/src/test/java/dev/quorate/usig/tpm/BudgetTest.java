package dev.quorate.usig.tpm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.usig.UsigContext;
import dev.quorate.usig.UsigStateException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Needs no TPM and no clock. */
class BudgetTest {
    private static final long NOON = 1_800_000_000_000L;
    private static final long DAY = Duration.ofDays(1).toMillis();

    @TempDir
    private Path folder;

    private Settings settings(Map<String, String> given) {
        return Settings.of(new UsigContext(folder, given));
    }

    private Budget holding(double left) {
        return new Budget(settings(Map.of()), left, 0);
    }

    private long leftInFile(Map<String, String> given, long wallMillis) throws IOException {
        return Budget.read(folder, settings(given), wallMillis, 0).inWholeUis().left();
    }

    @Test
    void aTpmThatIsAskedWithoutPauseLastsFiveYears() {
        Budget budget = holding(5000);
        long uis = 0;
        while (budget.atMillis() + budget.waitMillis() <= 5 * 365 * DAY && uis <= 500_000) {
            budget = budget.at(budget.atMillis() + budget.waitMillis()).spendOne();
            uis++;
        }

        assertThat(uis).isBetween(499_990L, 500_000L);
    }

    @Test
    void onlyAnEmptyReserveMakesAUiWait() {
        assertThat(holding(1 - Settings.RESERVE).waitMillis()).isZero();
        assertThat(holding(-Settings.RESERVE).waitMillis()).isBetween(319_000L, 320_000L);
        assertThat(holding(0.5 - Settings.RESERVE).inWholeUis().isExhausted()).isTrue();
    }

    @Test
    void theBudgetRefillsWhileTheReplicaIsDownButNotBeyondTheBurst() throws IOException {
        holding(-7).write(folder, NOON);

        assertThat(leftInFile(Map.of(), NOON)).isEqualTo(-7);
        assertThat(leftInFile(Map.of(), NOON - DAY))
                .as("with a clock that was set back")
                .isEqualTo(-7);
        assertThat(leftInFile(Map.of(), NOON + DAY)).isEqualTo(263);
        assertThat(leftInFile(Map.of(), NOON + 100 * DAY)).isEqualTo(5000);
    }

    @ParameterizedTest
    @CsvSource({"-7, 6000, 993", "-7, 100, -7", "4000, 100, 0", "4990, 100, 90"})
    void anotherBurstKeepsWhatWasSpentAndSparesTheReserve(int before, String burst, long after) throws IOException {
        Map<String, String> next = Map.of("burstUis", burst);
        holding(before).write(folder, NOON);

        assertThat(holding(before).with(settings(next)).inWholeUis().left()).isEqualTo(after);
        assertThat(leftInFile(next, NOON)).isEqualTo(after);
    }

    @Test
    void aFileOfVersion1IsStillRead() throws IOException {
        Files.copy(Path.of("src/test/resources/format-1/tpm-budget"), folder.resolve("tpm-budget"));

        assertThat(leftInFile(Map.of(), NOON)).isEqualTo(-7);
    }

    @Test
    void aDamagedFileIsRefusedWithoutCostingTheCounter() throws IOException {
        Files.write(folder.resolve("tpm-budget"), new byte[61]);

        assertThatThrownBy(() -> leftInFile(Map.of(), NOON))
                .hasMessageContaining("Delete this file")
                .isInstanceOfSatisfying(
                        UsigStateException.class,
                        e -> assertThat(e.needsNewEpoch()).isFalse());
    }

    @Test
    void foundersAreToldTheRateThatTheirChipSustains() {
        assertThat(String.join(" ", settings(Map.of()).describe()))
                .contains("5 years", "270 batches", "one in 319 s", "PBFT");
        assertThat(settings(Map.of("counter", "orderly")).describe().get(0)).contains("one in 1.23 s");
        assertThat(settings(Map.of("maxUisPerSecond", "0.001")).describe().get(0))
                .contains("one in 1000 s");
    }

    @ParameterizedTest
    @CsvSource({
        "burstUis, 31",
        "burstUis, 250001",
        "lifetimeYears, 0",
        "lifetimeYears, 1.5",
        "enduranceWrites, 9999",
        "enduranceWrites, 1e6"
    })
    void aSettingOutsideItsRangeIsRefused(String name, String value) {
        assertThatThrownBy(() -> settings(Map.of(name, value))).hasMessageContainingAll(name, value);
    }
}

package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FootprintTest {
    @ParameterizedTest
    @CsvSource({
        "87380, 87380",
        "87381, 95325",
        "523776, 524288",
        "523777, 1048576",
        "1048064, 1048576",
        "1048065, 2097152"
    })
    void aLongArrayCountsWithItsShareOfTheHeapsRegions(int length, long bytes) {
        assertThat(Footprint.of(length)).isEqualTo(bytes);
    }
}

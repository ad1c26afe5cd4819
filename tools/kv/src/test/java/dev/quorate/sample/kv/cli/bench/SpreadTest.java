package dev.quorate.sample.kv.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SpreadTest {
    @Test
    void theMedianIsTheOneInTheMiddle() {
        assertThat(Spread.of(9, 1, 5)).isEqualTo(new Spread(5, 1, 9));
        assertThat(Spread.of(9, 1, 5, 6)).isEqualTo(new Spread(5.5, 1, 9));
        assertThat(Spread.of(7)).isEqualTo(new Spread(7, 7, 7));
        assertThat(Spread.of().median()).isNaN();
    }

    @Test
    void itIsShownWithThreeDigitsThatMatter() {
        assertThat(Spread.of(3041.6, 2911, 3105).show(" requests/s")).isEqualTo("3,042 requests/s (2,911 to 3,105)");
        assertThat(Spread.of(20.44).show(" ms")).isEqualTo("20.4 ms");
        assertThat(Spread.of(5, 15).show("")).isEqualTo("10.0 (5.00 to 15.0)");
        assertThat(Spread.digits(1.434)).isEqualTo("1.43");
        assertThat(Spread.digits(Double.NaN)).isEqualTo("?");
    }
}

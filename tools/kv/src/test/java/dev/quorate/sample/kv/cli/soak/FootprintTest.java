package dev.quorate.sample.kv.cli.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FootprintTest {
    private static final Footprint USUAL = new Footprint(100, 400, 30, 60);

    @Test
    void noiseIsNoGrowthButEachKindOfLeakIs() {
        assertThat(new Footprint(130, 480, 33, 70).hasGrownSince(USUAL)).isFalse();
        assertThat(List.of(
                        new Footprint(200, 0, 0, 0),
                        new Footprint(0, 600, 0, 0),
                        new Footprint(0, 0, 45, 0),
                        new Footprint(0, 0, 0, 100)))
                .allMatch(leak -> Footprint.peak(List.of(USUAL, leak)).hasGrownSince(USUAL));
    }
}

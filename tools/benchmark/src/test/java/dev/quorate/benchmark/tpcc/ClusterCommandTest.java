package dev.quorate.benchmark.tpcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.benchmark.Mistakes;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterCommandTest {
    @ParameterizedTest
    @ValueSource(ints = {-1, 101})
    void aSyncDelayOutOfRangeIsNamed(int millis) {
        assertThat(Mistakes.of(new TpccCommand(), "cluster", "--sync-delay=" + millis))
                .contains("--sync-delay", "100");
    }
}

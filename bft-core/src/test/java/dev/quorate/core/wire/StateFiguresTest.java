package dev.quorate.core.wire;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateFiguresTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "0",
                "2",
                "1 1",
                "0 0 0 0 0 0 0 0 0 0 0",
                "2 0 0 0 0 0 0 0 0 0",
                "0 0 0 0 0 0 0 0 0 2",
                "0 -1 0 0 0 0 0 0 0 0"
            })
    void figuresThatNoReplicaSendsAreRejected(String numbers) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> StateFigures.decode(
                        Arrays.stream(numbers.split(" ")).map(Long::valueOf).toList()));
    }
}

package dev.quorate.core.smr;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WindowTest extends TestParts {
    @Test
    void theWindowLiesAboveTheStableCheckpointAndOnlyMovesForward() {
        Window window = new Window(SMALL, seq(4));

        assertThat(LongStream.of(4, 5, 12, 13).mapToObj(at -> window.contains(seq(at))))
                .containsExactly(false, true, true, false);
        assertThat(window.checkpoints()).isEqualTo(2);
        assertThatThrownBy(() -> window.moveTo(seq(4))).isInstanceOf(IllegalStateException.class);
    }
}

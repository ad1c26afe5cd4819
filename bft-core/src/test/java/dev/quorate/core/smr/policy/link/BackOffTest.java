package dev.quorate.core.smr.policy.link;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BackOffTest {
    @Test
    void gapsDoubleUpToTheLongestAndStartOverWithProgress() {
        BackOff backOff = new BackOff(5);

        assertThat(IntStream.rangeClosed(1, 20).filter(tick -> backOff.isDue(tick == 17)))
                .containsExactly(1, 2, 4, 10, 15, 17, 18, 20);
    }
}

package dev.quorate.sample.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.Ports;
import org.junit.jupiter.api.Test;

class CounterExampleTest {
    @Test
    void theExampleOfTheReadmeCounts() throws Exception {
        assertThat(CounterExample.run(Ports.next(4))).isEqualTo(6);
    }
}

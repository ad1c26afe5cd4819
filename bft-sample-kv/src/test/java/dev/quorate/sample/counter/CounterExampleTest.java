package dev.quorate.sample.counter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.junit.ports.Ports;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterExampleTest {
    @Test
    void theExampleOfTheReadmeCounts(@TempDir Path stores) throws Exception {
        assertThat(CounterExample.run(Ports.next(4), stores)).isEqualTo(6);
    }
}

package dev.quorate.transport.driver;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CoreShareTest {
    private static final long MILLI = 1_000_000;

    @Test
    void eachPeriodIsJudgedByItsOwnCpuTime() {
        AtomicLong cpu = new AtomicLong();
        CoreShare share = new CoreShare(cpu::get, 0);

        cpu.addAndGet(70 * MILLI);
        assertThat(share.hasBeenHeavy(70 * MILLI)).as("too early to tell").isFalse();
        assertThat(share.hasBeenHeavy(100 * MILLI)).isTrue();
        cpu.addAndGet(55 * MILLI);
        assertThat(share.hasBeenHeavy(200 * MILLI)).isFalse();
    }

    @Test
    void workSpreadsWhereJavaCannotMeasureThreads() {
        assertThat(new CoreShare(() -> -1, 0).hasBeenHeavy(100 * MILLI)).isTrue();
    }
}

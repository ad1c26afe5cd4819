package dev.quorate.transport.thread;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WaiterTest {
    private final Waiter waiter = new Waiter();

    @Test
    void whoWasInterruptedSleepsAllTheSame() throws InterruptedException {
        Thread thread = new Thread(() -> {
            Thread.currentThread().interrupt();
            waiter.await(Long.MAX_VALUE, () -> false); // Which the interrupt ends, once.
            waiter.await(Long.MAX_VALUE, () -> false);
        });
        thread.start();
        eventually().until(() -> thread.getState() != Thread.State.NEW && thread.getState() != Thread.State.RUNNABLE);
        assertThat(thread.getState()).isEqualTo(Thread.State.TIMED_WAITING);
        waiter.signal();
        thread.join();
    }
}

package dev.quorate.core.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What an overloaded queue refuses, and when the overload ends. */
class WaitingInvocationsTest {
    private static final long RETRY = Duration.ofMillis(100).toNanos();
    private static final long NOW = Duration.ofSeconds(6).toNanos();

    private final WaitingInvocations queue = new WaitingInvocations();

    WaitingInvocationsTest() {
        queue.configure(ClientSteps.ofFourReplicas().cluster().config().limits());
        add(1, 0);
        assertThat(queue.shedsFirst(NOW - RETRY)).isFalse();
        IntStream.of(2, 3, 4).forEach(invocation -> add(invocation, NOW));
        assertThat(queue.shedsFirst(NOW)).isTrue();
    }

    private void add(long invocation, long at) {
        queue.add(invocation, new ClientEvent.Invoke(invocation, Bytes.EMPTY), at, false);
    }

    @Test
    void anOldInvocationGivesWayOnlyToOneThatHasWaitedForARetryAtMost() {
        assertThat(queue.shedsFirst(NOW + RETRY)).isTrue();
        assertThat(queue.shedsFirst(NOW + RETRY + 1)).isFalse();
    }

    @Test
    void aNewInvocationIsTakenAfterHalfARetry() {
        assertThat(queue.shedsNew(NOW + RETRY / 2)).isTrue();
        assertThat(queue.shedsNew(NOW + RETRY / 2 + 1)).isFalse();
    }

    @Test
    void theOverloadEndsOnceTheQueueIsEmpty() {
        IntStream.of(1, 2, 3, 4).forEach(queue::remove);
        IntStream.of(5, 6, 7, 8).forEach(invocation -> add(invocation, NOW));

        assertThat(queue.shedsNew(NOW)).isFalse();
    }
}

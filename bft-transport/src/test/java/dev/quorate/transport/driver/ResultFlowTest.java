package dev.quorate.transport.driver;

import static dev.quorate.testing.Patience.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.core.SequenceNumber;
import dev.quorate.core.message.Result;
import dev.quorate.core.smr.Event;
import dev.quorate.crypto.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** A service that is faster than its replica must not fill the memory with results. */
class ResultFlowTest {
    private static final Event LARGE = results(ResultFlow.MAX_BYTES);

    private final List<Runnable> handedOver = new CopyOnWriteArrayList<>();
    private final ResultFlow flow = new ResultFlow();

    @Test
    void theServiceWaitsUntilTheReplicaHasHandledLargeResults() throws InterruptedException {
        Thread service = service(LARGE, results(1));
        eventually().until(() -> service.getState() == Thread.State.WAITING);
        assertThat(handedOver).hasSize(1);
        handedOver.get(0).run();
        service.join();
        assertThat(handedOver).hasSize(2);
    }

    @Test
    void theServiceDoesNotWaitForAReplicaThatHasStopped() throws InterruptedException {
        Thread service = service(LARGE, LARGE, LARGE);
        eventually().until(() -> service.getState() == Thread.State.WAITING);
        flow.end();
        service.join();
        assertThat(handedOver).hasSize(3);
    }

    @Test
    void afterTheEndAnyAmountOfResultsPasses() {
        flow.end();
        Thread service = service(Collections.nCopies(200, LARGE).toArray(Event[]::new));
        eventually().until(() -> !service.isAlive());
    }

    private Thread service(Event... done) {
        Thread service = new Thread(() -> List.of(done).forEach(result -> handedOver.add(flow.admit(result))));
        service.setDaemon(true);
        service.start();
        return service;
    }

    private static Event results(int bytes) {
        return new Event.Executed(new SequenceNumber(1), List.of(Result.ok(Bytes.wrap(new byte[bytes]))));
    }
}

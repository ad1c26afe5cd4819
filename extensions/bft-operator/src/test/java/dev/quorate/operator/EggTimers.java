package dev.quorate.operator;

import dev.quorate.core.MapService;
import dev.quorate.core.Operation;
import dev.quorate.core.StateMap;
import dev.quorate.core.timer.MapTimers;
import dev.quorate.core.wrapper.ForwardingService;
import dev.quorate.crypto.Bytes;
import dev.quorate.junit.TestCluster;
import java.util.concurrent.atomic.AtomicInteger;

/** Each call sets a timer for as many minutes later as it has bytes. An empty call returns the key of the last timer that has fired. */
final class EggTimers extends MapService {
    private static final Bytes LAST = Bytes.fromHex("01");

    final transient AtomicInteger fired = new AtomicInteger();
    private final MapTimers timers = new MapTimers(this, Bytes.fromHex("fe"), this::remind);

    @Override
    protected byte[] execute(Operation operation, StateMap state) throws Exception {
        if (!operation.bytes().isEmpty()) {
            timers.set(
                    operation,
                    state,
                    operation.bytes(),
                    operation.time().plusSeconds(60L * operation.bytes().length()));
        }
        return state.get(LAST).orElse(Bytes.EMPTY).toArray();
    }

    private void remind(Operation timer, StateMap state) {
        state.put(LAST, timer.bytes());
        if (timer.asString().startsWith("halt")) {
            throw new StackOverflowError("on purpose");
        }
        fired.incrementAndGet();
    }

    static void awaitFired(TestCluster cluster, int replica) {
        cluster.await(
                "a timer", () -> ((EggTimers) ForwardingService.unwrap(cluster.service(replica))).fired.get() > 0);
    }
}

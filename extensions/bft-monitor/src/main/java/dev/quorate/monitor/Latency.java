package dev.quorate.monitor;

import dev.quorate.core.BftClient;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.SignedChange;
import dev.quorate.crypto.Bytes;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * How long an ordered request takes. Sends one a second at most, and only as long as somebody looks.
 *
 * <p>It is a change of the configuration that nobody has signed. The replicas order it like any request and then refuse it, so
 * it works with every service, of which none hears of it. Thread-safe.
 */
final class Latency {
    private static final SignedChange UNSIGNED = new SignedChange(Bytes.EMPTY, new TreeMap<>());
    /** A little less than a second, so that whoever looks every second sees a new one each time. */
    private static final long PERIOD_NANOS = TimeUnit.MILLISECONDS.toNanos(900);

    /**
     * What is known now.
     *
     * @param isAnswered false if a request has been waiting so long, and still is
     */
    record Sample(long micros, boolean isAnswered) {}

    private final BftClient client;
    private boolean isUnderWay;
    /** When the last request was sent. */
    private long sentNanos = System.nanoTime() - PERIOD_NANOS;

    private Optional<Sample> last = Optional.empty();

    Latency(BftClient client) {
        this.client = client;
    }

    /** The last request's, or that of the one under way if it takes longer already; empty at first. Does not wait. */
    synchronized Optional<Sample> look() {
        long waitingMicros = microsSinceSent();
        if (isUnderWay) {
            return last.filter(sample -> sample.micros() >= waitingMicros)
                    .or(() -> Optional.of(new Sample(waitingMicros, false)));
        }
        Optional<Sample> latest = last;
        if (waitingMicros >= TimeUnit.NANOSECONDS.toMicros(PERIOD_NANOS)) {
            isUnderWay = true;
            sentNanos = System.nanoTime();
            CompletableFuture<ClusterConfig> unused =
                    client.change(UNSIGNED).whenComplete((never, refusal) -> ended(refusal));
        }
        return latest;
    }

    private synchronized void ended(Throwable refusal) {
        isUnderWay = false;
        Reason reason = refusal instanceof InvocationException failure ? failure.reason() : Reason.CLOSED;
        last = reason == Reason.REFUSED || reason == Reason.TIMEOUT
                ? Optional.of(new Sample(microsSinceSent(), reason == Reason.REFUSED))
                : Optional.empty(); // It did not get as far as that.
    }

    private long microsSinceSent() {
        return TimeUnit.NANOSECONDS.toMicros(System.nanoTime() - sentNanos);
    }
}

package dev.quorate.objects;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limits;
import dev.quorate.core.SequenceNumber;
import java.time.Instant;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The values that the replicas agreed on for the current call. Use them instead of local sources such as the clock. An object
 * receives this interface in its constructor:
 *
 * <pre>{@code
 * final class Tickets implements TicketOffice {
 *     private final SortedMap<String, Instant> soldAt = new TreeMap<>();
 *     private final Agreed agreed;
 *
 *     Tickets(Agreed agreed) {
 *         this.agreed = agreed;
 *     }
 *
 *     public void buy(String seat) {
 *         soldAt.putIfAbsent(seat, agreed.time());
 *     }
 * }
 * }</pre>
 *
 * <p>To test the object in isolation, implement this interface. It is valid only during a call: not in the constructor, and not
 * on other threads.
 */
public interface Agreed {
    /**
     * Returns the agreed time, which is the same at every replica and never goes back. A faulty primary can shift it by
     * {@code maxClockSkewMillis}, and in MinBFT hold it back to the time of the previous call.
     */
    Instant time();

    /**
     * Returns random numbers that are the same at every replica and differ from call to call. Clients cannot predict them, but a
     * faulty primary can choose them, so do not use them for lotteries.
     */
    RandomGenerator random();

    /** Returns the calling client or, in a timer, the client that last set it. */
    ClientId client();

    /** Returns the name of {@link #client} in the cluster's configuration, or its last name if it was revoked; empty if it has none. */
    default Optional<String> clientName() {
        return Optional.empty();
    }

    /** Returns the position of the call's batch, as receipts, watches and the journal show it. The calls of a batch share it. */
    default SequenceNumber position() {
        return SequenceNumber.ZERO;
    }

    /** Returns the cluster's limits, which administrators can change while it runs. */
    default Limits limits() {
        return Limits.defaults();
    }

    /** Returns the service version in effect: see {@link ObjectService#serviceVersions}. In a migration, it is the new one. */
    default int serviceVersion() {
        return 0;
    }

    /**
     * Returns the value that {@link ObjectService#predicting} predicted for this call, or empty if the prediction failed.
     *
     * @param type the type that was passed to {@code predicting}
     */
    <P> Optional<P> prediction(Class<P> type);
}

package dev.quorate.core;

import java.util.Objects;
import java.util.Optional;

/**
 * The result of {@link ReplicatedService#read}.
 *
 * @param value not null; at most {@code maxResultBytes} long; the service must not change it afterwards
 * @param lastChanged the {@link Operation#sequenceNumber()} at which the value last changed, if the service knows it:
 *     replicas at different positions then still agree on a value that has not changed meanwhile
 */
@SuppressWarnings("ArrayRecordComponent") // Carried from the service to the one who sends it; never compared.
public record ReadResult(byte[] value, Optional<SequenceNumber> lastChanged) {
    public ReadResult {
        Objects.requireNonNull(value, "value");
        Objects.requireNonNull(lastChanged, "lastChanged");
    }

    /** Returns a result whose last change is unknown. */
    public static ReadResult of(byte[] value) {
        return new ReadResult(value, Optional.empty());
    }

    /** Returns a result that last changed at {@code lastChanged}. */
    public static ReadResult of(byte[] value, SequenceNumber lastChanged) {
        return new ReadResult(value, Optional.of(lastChanged));
    }
}

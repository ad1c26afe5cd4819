package dev.quorate.core.timer;

import dev.quorate.core.ClientId;
import dev.quorate.crypto.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Objects;

/**
 * A pending timer.
 *
 * @param key identifies the timer in its service
 * @param deadline the earliest agreed time at which the timer fires. It is rounded up to a millisecond, and clamped to the years
 *     1970 to 9999
 * @param client the client whose call last set the timer. The timer runs on this client's behalf
 */
public record Timer(Bytes key, Instant deadline, ClientId client) {
    private static final Instant LATEST = Instant.parse("9999-12-31T23:59:59.999Z");

    public Timer {
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(client, "client");
        if (deadline.isAfter(LATEST)) {
            deadline = LATEST;
        } else if (deadline.isBefore(Instant.EPOCH)) {
            deadline = Instant.EPOCH;
        }
        deadline = deadline.plusNanos(999_999).truncatedTo(ChronoUnit.MILLIS);
    }
}

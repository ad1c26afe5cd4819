package dev.quorate.core.smr;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;

/**
 * For how long a missing proposal may still be on its way. A replica that is stuck cannot tell a lost proposal from one that waits
 * in its own queues. Sending those again would fill the queues further, until nothing commits any more. So repeats allow for a
 * machine that takes in only {@value #BYTES_PER_MILLI} bytes in a millisecond.
 */
public final class InTransit {
    private static final int BYTES_PER_MILLI = 640;

    private InTransit() {}

    /** How many bytes such a machine takes in during a status interval. */
    public static long bytesPerTick(Limits limits) {
        return (long) BYTES_PER_MILLI * limits.get(Limit.STATUS_INTERVAL);
    }
}

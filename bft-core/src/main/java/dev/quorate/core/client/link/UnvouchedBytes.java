package dev.quorate.core.client.link;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Credit;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Bounds the large results and fast reads that a client holds on one replica's word alone. A faulty replica ignores its
 * {@linkplain Downloads credit}. What is not admitted can be asked for again.
 *
 * <p>Bound: {@value #MAX_BYTES} bytes from any {@code f} replicas together, or one answer from each.
 */
public final class UnvouchedBytes {
    private static final int MAX_BYTES = 16 << 20;

    private final Links links;
    private final ToLongFunction<ReplicaId> held;
    /** Upper bounds on what is held, so that it is rarely counted, and no path has to report what it frees. */
    private final Map<ReplicaId, Long> atMost = new TreeMap<>();

    UnvouchedBytes(Links links, ToLongFunction<ReplicaId> held) {
        this.links = links;
        this.held = held;
    }

    /** Whether the client may hold another answer of this size. */
    public boolean admits(ReplicaId replica, int bytes) {
        long share = MAX_BYTES / Math.max(1, links.config().f());
        if (bytes <= Credit.FREE_BYTES || atMost.merge(replica, (long) bytes, Long::sum) <= share) {
            return true;
        }
        long exact = held.applyAsLong(replica);
        boolean fits = exact == 0 || exact + bytes <= share;
        atMost.put(replica, fits ? exact + bytes : exact);
        return fits;
    }
}

package dev.quorate.gateway.http;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.gateway.api.Problem;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The limits of a gateway, and how much of them its connections use. For the event loop only. */
public final class Capacity {
    /** How long a caller may take for the head of a request, for its body, and to read an answer or an event. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** A message up to this size always has room, so that large ones cannot block small ones. */
    static final int SMALL_BYTES = 16 << 10;

    private final int maxConnections;
    private final int maxWatches;
    private final int maxBodyBytes;
    private final long maxHeldBytes;

    /** Connections that have not shown the token, the oldest first. They cannot take the places of those that have. */
    private final Set<Connection> strangers = new LinkedHashSet<>();

    private final Set<Connection> callers = new HashSet<>();
    private final Set<Connection> watches = new HashSet<>();
    private long heldBytes;

    Capacity(int maxConnections, int maxWatches, int maxBodyBytes, long maxHeldBytes) {
        this.maxConnections = maxConnections;
        this.maxWatches = maxWatches;
        this.maxBodyBytes = maxBodyBytes;
        this.maxHeldBytes = maxHeldBytes;
    }

    /** Limits that fit a heap of 128 MiB. A body has room for the largest operation in Base64. */
    public static Capacity of(Limits limits) {
        return new Capacity(512, 256, 2 * limits.get(Limit.MAX_OPERATION_BYTES), 16 << 20);
    }

    void accept(Connection connection) {
        if (strangers.size() >= maxConnections) {
            Connection oldest = strangers.iterator().next();
            strangers.remove(oldest);
            oldest.close();
        }
        strangers.add(connection);
    }

    /** The connection has shown the token. */
    void admit(Connection connection) {
        enter(connection, callers, maxConnections, "connections");
        strangers.remove(connection);
    }

    void admitWatch(Connection connection) {
        enter(connection, watches, maxWatches, "watches");
    }

    private static void enter(Connection connection, Set<Connection> places, int most, String what) {
        if (!places.contains(connection) && places.size() >= most) {
            throw new Problem(
                    Problem.Kind.OVERLOADED,
                    "The gateway has " + most + " " + what + " already. Close some, or try again later");
        }
        places.add(connection);
    }

    void remove(Connection connection) {
        strangers.remove(connection);
        callers.remove(connection);
        watches.remove(connection);
    }

    List<Connection> connections() {
        return Stream.concat(strangers.stream(), callers.stream()).toList();
    }

    void requireFit(long bodyBytes) {
        if (bodyBytes > maxBodyBytes) {
            throw new Problem(
                    Problem.Kind.TOO_LARGE,
                    "A body may have " + maxBodyBytes + " bytes. Split the work into several calls");
        }
    }

    /** Whether a connection may hold a message of this size, in place of the bytes that it holds now. */
    boolean hasRoom(int bytes, int own) {
        return bytes <= SMALL_BYTES || heldBytes - own < maxHeldBytes;
    }

    /** @param bytes negative to release them */
    void hold(int bytes) {
        heldBytes += bytes;
    }
}

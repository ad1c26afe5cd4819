package dev.quorate.gateway.http;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.gateway.api.Problem;
import dev.quorate.gateway.api.Route;
import dev.quorate.operator.inspect.ProblemKind;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;

/** The limits of a gateway, and how much of them its connections use. For the event loop only. */
public final class Capacity {
    /** How long a caller may take for the head of a request, for its body, and to read an answer or an event. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    static final int TICKS_PER_SECOND = 10;

    /** Longer than a caller may stall, so that an answer gets that caller's memory. */
    private static final Duration WAIT_FOR_MEMORY = Duration.ofSeconds(2);

    private final int maxConnections;
    private final int maxWatches;
    private final int maxBodyBytes;
    private final int maxRunning;
    private final Memory memory;

    /** Connections that have not shown the token, the oldest first. They cannot take the places of those that have. */
    private final SequencedSet<Connection> strangers = new LinkedHashSet<>();

    private final Set<Connection> callers = new HashSet<>();
    private final Set<Connection> watches = new HashSet<>();
    private final Map<String, RouteQueue> queues = new HashMap<>();

    /** @param maxRunning how many requests for one path may be at the cluster */
    Capacity(int maxConnections, int maxWatches, int maxBodyBytes, int maxRunning, Memory memory) {
        this.maxConnections = maxConnections;
        this.maxWatches = maxWatches;
        this.maxBodyBytes = maxBodyBytes;
        this.maxRunning = maxRunning;
        this.memory = memory;
    }

    /** Limits that fit a heap of 128 MiB. A body has space for the largest operation in Base64. */
    public static Capacity of(Limits limits) {
        int bodyBytes = 2 * limits.get(Limit.MAX_OPERATION_BYTES);
        Memory memory = new Memory(Runtime.getRuntime().maxMemory() / 4, WAIT_FOR_MEMORY);
        return new Capacity(
                512,
                256,
                (int) Math.min(bodyBytes, memory.maxBytes() / 2),
                2 * limits.get(Limit.REQUESTS_PER_SESSION),
                memory);
    }

    void accept(Connection connection) {
        if (strangers.size() >= maxConnections) {
            Connection oldest = strangers.getFirst();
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
                    ProblemKind.OVERLOADED,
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

    List<Connection> connectionsExceptWatches() {
        return connections().stream().filter(each -> !watches.contains(each)).toList();
    }

    void requireFit(long bodyBytes) {
        if (bodyBytes > maxBodyBytes) {
            throw new Problem(
                    ProblemKind.TOO_LARGE,
                    "A body may have " + maxBodyBytes + " bytes. Split the work into several calls");
        }
    }

    Memory memory() {
        return memory;
    }

    int watches() {
        return watches.size();
    }

    RouteQueue queue(Route route) {
        return queues.computeIfAbsent(route.path(), path -> new RouteQueue(maxRunning));
    }

    /** Ticks are the clock, so that a pause of the gateway does not count against its callers. */
    void tick() {
        queues.values().forEach(RouteQueue::tick);
        callers.forEach(Connection::tick);
        if (memory.isShort()) {
            closeStalled();
        }
    }

    /** Frees the memory of the callers that have stopped sending or reading a large message. */
    void closeStalled() {
        callers.stream()
                .filter(Connection::isStalled)
                .toList()
                .forEach(stalled -> stalled.drop("stalled", "others need its memory"));
    }
}

package dev.quorate.core.client.watch;

import dev.quorate.core.Limit;
import dev.quorate.core.client.ClientEvent;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.message.Watch;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The calls that only ask for a range's position, as page reads do. Each ends after one round trip, so they queue like reads, and do
 * not count against the limit on open watches.
 *
 * <p>Bounds: {@code W_c} in flight, but at most {@value Watch#MAX_POSITION_QUERIES}, and {@value #MAX_WAITING} in the queue.
 */
final class PositionQueries {
    static final int MAX_WAITING = 64 * Watch.MAX_PER_SESSION;

    private final Links links;
    private final Map<Long, ClientEvent.Watch> waiting = new LinkedHashMap<>();
    private final Set<Long> inFlight = new TreeSet<>();

    PositionQueries(Links links) {
        this.links = links;
    }

    /** Returns false if the queue is full. */
    boolean add(ClientEvent.Watch query) {
        if (waiting.size() >= MAX_WAITING) {
            return false;
        }
        waiting.put(query.ticket(), query);
        return true;
    }

    /** The oldest waiting query, if it may start. It then counts as in flight. */
    Optional<ClientEvent.Watch> next() {
        if (waiting.isEmpty() || !hasRoom()) {
            return Optional.empty();
        }
        long ticket = waiting.keySet().iterator().next();
        inFlight.add(ticket);
        return Optional.of(waiting.remove(ticket));
    }

    boolean hasRoom() {
        return inFlight.size()
                < Math.min(Watch.MAX_POSITION_QUERIES, links.config().limits().get(Limit.REQUESTS_PER_SESSION));
    }

    int inFlight() {
        return inFlight.size();
    }

    boolean contains(long ticket) {
        return waiting.containsKey(ticket) || inFlight.contains(ticket);
    }

    void remove(long ticket) {
        waiting.remove(ticket);
        inFlight.remove(ticket);
    }
}

package dev.quorate.core.smr.request;

import dev.quorate.core.ClientId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Decides which session's request is proposed next, by start-time fair queueing (Goyal, Vin and Cheng 1996). Clients that have
 * requests waiting get the same number of bytes, however many sessions they use. The sessions of one client take turns.
 *
 * <p>Bound: one entry for each client of the configuration, and one for each session in the pool.
 *
 * @param <S> identifies a session
 */
final class FairQueue<S> {
    private final class Client {
        private final ClientId id;
        private final Set<S> sessions = new LinkedHashSet<>();
        /** The virtual time at which its next request starts: the bytes that it has had, or would have had if it had waited. */
        private long start;
        /** Breaks ties: the client that was queued first goes first. */
        private long ticket;

        private Client(ClientId id) {
            this.id = id;
        }
    }

    private final Map<ClientId, Client> clients = new TreeMap<>();
    /** The clients that have sessions. */
    private final NavigableSet<Client> queue = new TreeSet<>(
            Comparator.<Client>comparingLong(client -> client.start).thenComparingLong(client -> client.ticket));

    private long virtualTime;
    private long lastTicket;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** A session has a request to propose. If it is queued already, it keeps its place. */
    void add(ClientId id, S session) {
        Client client = clients.computeIfAbsent(id, Client::new);
        if (client.sessions.isEmpty()) {
            enqueue(client);
        }
        client.sessions.add(session);
    }

    private void enqueue(Client client) {
        client.start = Math.max(client.start, virtualTime);
        client.ticket = ++lastTicket;
        queue.add(client);
    }

    void remove(ClientId id, S session) {
        Client client = clients.get(id);
        if (client != null && client.sessions.remove(session) && client.sessions.isEmpty()) {
            queue.remove(client);
        }
    }

    /** The session whose turn it is, if these clients are passed over; null if there is none. */
    S first(Predicate<ClientId> isHeldBack) {
        for (Client client : queue) {
            if (!isHeldBack.test(client.id)) {
                return client.sessions.iterator().next();
            }
        }
        return null;
    }

    /** Takes the {@linkplain #first first} session out of the queue, and charges its client. Being passed over saves up nothing. */
    void take(ClientId id, S session, long bytes) {
        Client client = clients.get(id);
        queue.remove(client);
        client.sessions.remove(session);
        virtualTime = Math.max(virtualTime, client.start);
        client.start = virtualTime + bytes;
        if (!client.sessions.isEmpty()) {
            enqueue(client);
        }
    }
}

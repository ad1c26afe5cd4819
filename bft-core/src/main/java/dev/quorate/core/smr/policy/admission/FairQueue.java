package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;

/**
 * Decides whose bytes go next, by weighted fair queueing (Demers, Keshav and Shenker 1989). Clients that have
 * requests waiting get the same number of bytes, however many sessions they use. The sessions of one client take turns. A small
 * request passes the large ones of other clients. What a request costs beyond its bytes is known only afterwards, and is
 * {@linkplain #charge charged} then.
 *
 * <p>Bound: one entry for each client of the configuration, and one for each session that waits.
 *
 * @param <S> identifies a session
 */
public final class FairQueue<S> {
    private final class Client {
        private final ClientId id;
        /** Each with the bytes of its next request. */
        private final Map<S, Long> sessions = new LinkedHashMap<>();
        /** The virtual time at which its next request starts: the bytes that it has had, or would have had if it had waited. */
        private long start;

        /** The start of its previous turn. */
        private long previousStart;
        /** What it has had without being delayed for it. The share that it leaves unused repays this. */
        private long onCredit;

        private long finish;
        /** Breaks ties: the client that was queued first goes first. */
        private long ticket;

        private Client(ClientId id) {
            this.id = id;
        }

        private long nextBytes() {
            return sessions.values().iterator().next();
        }
    }

    private final ToLongFunction<ClientId> leastWeight;
    private final Map<ClientId, Client> clients = new TreeMap<>();
    /** The clients that have sessions. */
    private final NavigableSet<Client> queue = new TreeSet<>(
            Comparator.<Client>comparingLong(client -> client.finish).thenComparingLong(client -> client.ticket));

    private long virtualTime;
    private long latestStart;
    private long lastTicket;

    public FairQueue() {
        this(client -> 0);
    }

    /** @param leastWeight delays a client's next turn, but is never charged */
    FairQueue(ToLongFunction<ClientId> leastWeight) {
        this.leastWeight = leastWeight;
    }

    private long weigh(ClientId id, long bytes) {
        return bytes == 0 ? 0 : Math.max(bytes, leastWeight.applyAsLong(id));
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /** A session has a request to propose. If it is queued already, it keeps its place. */
    public void add(ClientId id, S session, long bytes) {
        Client client = clients.computeIfAbsent(id, Client::new);
        if (client.sessions.putIfAbsent(session, bytes) == null && client.sessions.size() == 1) {
            advance(client, 0);
            enqueue(client);
        }
    }

    private void advance(Client client, long bytes) {
        long unused = Math.max(0, virtualTime - client.start - bytes);
        client.onCredit = Math.max(0, client.onCredit - unused);
        client.start += bytes + unused;
        latestStart = Math.max(latestStart, client.start);
    }

    private void enqueue(Client client) {
        if (!client.sessions.isEmpty()) {
            client.finish = client.start + weigh(client.id, client.nextBytes());
            client.ticket = ++lastTicket;
            queue.add(client);
        }
    }

    public void remove(ClientId id, S session) {
        Client client = clients.get(id);
        if (client != null && client.sessions.remove(session) != null) {
            queue.remove(client);
            enqueue(client);
        }
    }

    /** Forgets all sessions, and all debts. */
    public void clear() {
        clients.clear();
        queue.clear();
    }

    /** How many clients wait. */
    int clients() {
        return queue.size();
    }

    /** The sessions of a client that wait. */
    public Set<S> sessionsOf(ClientId id) {
        return clients.containsKey(id) ? clients.get(id).sessions.keySet() : Collections.emptySet();
    }

    /**
     * The session whose turn it is; null if there is none.
     *
     * @param isHeldBack whether a client is passed over, given the bytes of its next request
     */
    public S first(BiPredicate<ClientId, Long> isHeldBack) {
        for (Client client : queue) {
            if (!isHeldBack.test(client.id, client.nextBytes())) {
                return client.sessions.keySet().iterator().next();
            }
        }
        return null;
    }

    /** Takes the {@linkplain #first first} session out of the queue, and charges its client. Being passed over saves up nothing. */
    public void take(ClientId id, S session, long bytes) {
        Client client = clients.get(id);
        // Clients that are passed over, or want less than their share, must not slow the clock: the others' debts would
        // grow for ever.
        virtualTime = Math.max(virtualTime, queue.first().id.equals(id) ? client.previousStart : client.start);
        client.previousStart = client.start;
        advance(client, bytes);
        virtualTime += bytes / queue.size();
        remove(id, session);
    }

    /**
     * Charges a client for work that it has had. That delays it only until those who wait now have had as much.
     *
     * @param mostOnCredit so much may stay unpaid, so that one long call does not hold up its client's short ones
     */
    public void charge(ClientId id, long bytes, long mostOnCredit) {
        Client client = clients.computeIfAbsent(id, Client::new);
        if (!client.sessions.isEmpty()) {
            queue.remove(client);
        }
        boolean isIdle = queue.isEmpty() && client.sessions.isEmpty();
        long deferred = isIdle ? 0 : Math.max(0, mostOnCredit - client.onCredit);
        advance(client, bytes - deferred);
        client.onCredit += deferred;
        enqueue(client);
        // The clock follows the client that is next, as in WF2Q+ (Bennett and Zhang 1997). If none waits, nobody owes
        // anything.
        virtualTime = Math.max(virtualTime, queue.isEmpty() ? latestStart : queue.first().start);
    }
}

package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.smr.state.SessionTable;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * The requests that wait to be ordered or executed. Clients take {@linkplain FairQueue turns} by bytes and service time, so that none waits behind
 * another's flood, and a session's requests leave in the order of their numbers.
 *
 * <p>Bounds: {@code S_c} sessions for each client, {@code 2 W_c} requests for each session beyond what it has executed,
 * and the bytes of {@link Limits#pendingBytesPerClient()} and {@link Limits#pendingBytes()}. A session's next request
 * always fits into its client's share: requests that cannot be ordered yet are dropped for it. When all clients
 * together have too much, <i>blocked</i> sessions, whose next request is missing, go first. After them, the client with
 * the most loses requests. A request of a blocked session displaces nothing of other clients.
 *
 * <p>A session that stays blocked for {@value #IDLE_INTERVALS_TO_EXPIRE} idle status intervals expires. If its client still waits, it
 * sends all its requests again.
 */
public final class RequestPool {
    private static final int IDLE_INTERVALS_TO_EXPIRE = 2;

    /** What became of a request. */
    public enum Offer {
        ADDED,
        /** It waits already. */
        KNOWN,
        /** Beyond what its client may have waiting. */
        REFUSED
    }

    private record Key(ClientId client, long session) implements Comparable<Key> {
        @Override
        public int compareTo(Key that) {
            int byClient = client.compareTo(that.client);
            return byClient != 0 ? byClient : Long.compare(session, that.session);
        }
    }

    /** What one client has waiting. */
    private static final class Share {
        private int sessions;
        private long bytes;
    }

    private final int sessionsPerClient;
    /** Two client windows: a client advances its window on results from faster replicas, so it may be ahead of this one. */
    private final int maxAhead;

    private final long bytesPerClient;
    private final long maxBytes;
    private final long expiryTicks;
    private final NavigableMap<Key, PendingSession> sessions = new TreeMap<>();
    private final Map<ClientId, Share> shares = new TreeMap<>();
    /**
     * The sessions whose next request to propose is here, in the order of their turns. Only a primary proposes, so at a
     * backup a session stays until it leaves the pool: never more than there are sessions.
     */
    private final FairQueue<Key> ready;

    /** How many requests there are of each size. */
    private final NavigableMap<Long, Integer> sizes = new TreeMap<>();

    private int size;
    private long bytes;
    private long tick;

    public RequestPool(Limits limits) {
        this(limits, client -> 0);
    }

    /** @param leastWeight the bytes for which a client's call counts at least when clients take turns */
    public RequestPool(Limits limits, ToLongFunction<ClientId> leastWeight) {
        this.ready = new FairQueue<>(leastWeight);
        this.sessionsPerClient = limits.get(Limit.SESSIONS_PER_CLIENT);
        this.maxAhead = 2 * limits.get(Limit.REQUESTS_PER_SESSION);
        this.bytesPerClient = limits.pendingBytesPerClient();
        this.maxBytes = limits.pendingBytes();
        this.expiryTicks = 1
                + (long) IDLE_INTERVALS_TO_EXPIRE
                        * limits.get(Limit.IDLE_STATUS_INTERVAL)
                        / limits.get(Limit.STATUS_INTERVAL);
    }

    /**
     * Takes a request.
     *
     * @param scheduled the number up to which its session has been given to the service
     */
    public Offer offer(Verified<Request> request, long scheduled) {
        RequestId id = request.message().id();
        if (id.number() <= scheduled || id.number() - scheduled > maxAhead) {
            return Offer.REFUSED;
        }
        Key key = new Key(id.client(), id.session());
        PendingSession waiting = sessions.get(key);
        if (waiting != null && waiting.requests.containsKey(id.number())) {
            return Offer.KNOWN;
        }
        boolean isNext = id.number() == scheduled + 1;
        if (exceedsSessions(key) && !freeCapacity(key, isNext)) {
            return Offer.REFUSED;
        }
        boolean isBlocked = !isNext && (waiting == null || waiting.isBlocked());
        if (!freeCapacity(id.client(), size(request), isNext, isBlocked)) {
            return Offer.REFUSED;
        }
        add(key, request, scheduled);
        return Offer.ADDED;
    }

    private void add(Key key, Verified<Request> request, long scheduled) {
        long number = request.message().id().number();
        Share share = shares.computeIfAbsent(key.client, client -> new Share());
        PendingSession waiting = sessions.computeIfAbsent(key, session -> {
            share.sessions++;
            return new PendingSession(scheduled + 1, tick);
        });
        waiting.requests.put(number, request);
        size++;
        sizes.merge(size(request), 1, Integer::sum);
        share.bytes += size(request);
        bytes += size(request);
        if (number == waiting.next) {
            waiting.since = tick;
        }
        enqueue(key, waiting);
    }

    private static long size(Verified<Request> request) {
        return (long) request.frame().length() + Limits.REQUEST_OVERHEAD;
    }

    /** Whether other sessions of its client leave no room for this request's session. A turn would only make the client send it in vain. */
    public boolean isFullFor(RequestId request) {
        return exceedsSessions(new Key(request.client(), request.session()))
                && ofClient(request.client()).values().stream().noneMatch(PendingSession::isBlocked);
    }

    /** Whether this session would be one too many for its client. */
    private boolean exceedsSessions(Key key) {
        Share share = shares.get(key.client);
        return share != null && share.sessions >= sessionsPerClient && !sessions.containsKey(key);
    }

    /**
     * Drops a client's oldest session whose next request is missing: none of its requests can be ordered, and the
     * client may have abandoned it. A request that is next in its session displaces any such session, because backups
     * that hold only this request wait for it, so the primary must not refuse it. Other requests displace only older
     * sessions.
     *
     * @param isNext whether the request that needs the room is the next one of its session
     */
    private boolean freeCapacity(Key wanting, boolean isNext) {
        Key end = isNext ? new Key(wanting.client, Long.MAX_VALUE) : wanting;
        return dropBlocked(sessions.subMap(new Key(wanting.client, 0), true, end, true));
    }

    /** Drops the first of these sessions that is blocked. Returns whether there was one. */
    private boolean dropBlocked(Map<Key, PendingSession> among) {
        for (Map.Entry<Key, PendingSession> session : among.entrySet()) {
            if (session.getValue().isBlocked()) {
                remove(session.getKey());
                return true;
            }
        }
        return false;
    }

    /** Makes room for a request of {@code needed} bytes. Returns whether it succeeded. */
    private boolean freeCapacity(ClientId wanting, long needed, boolean isNext, boolean isBlocked) {
        while (bytesOf(wanting) + needed > bytesPerClient) {
            if (!isNext || !dropLast(wanting, false)) {
                return false;
            }
        }
        while (bytes + needed > maxBytes) {
            if (isBlocked || !(dropBlocked(sessions) || dropOfLargest(wanting, needed, isNext))) {
                return false;
            }
        }
        return true;
    }

    /** Drops a request of the client that would have most waiting. Returns whether it had one to drop. */
    private boolean dropOfLargest(ClientId wanting, long needed, boolean isNext) {
        ClientId giving = largest(wanting, needed);
        return giving.equals(wanting)
                ? isNext && dropLast(giving, false)
                : dropLast(giving, false) || dropLast(giving, true);
    }

    long bytesOf(ClientId client) {
        return shares.containsKey(client) ? shares.get(client).bytes : 0;
    }

    /** The client that would have most waiting if {@code wanting} had {@code needed} bytes more. */
    private ClientId largest(ClientId wanting, long needed) {
        ClientId largest = wanting;
        long most = bytesOf(wanting) + needed;
        for (Map.Entry<ClientId, Share> share : shares.entrySet()) {
            if (share.getValue().bytes > most) {
                largest = share.getKey();
                most = share.getValue().bytes;
            }
        }
        return largest;
    }

    /**
     * Drops the last request of the client's newest session that has one to drop.
     *
     * @param alsoNext whether it may be the next one of its session
     */
    private boolean dropLast(ClientId client, boolean alsoNext) {
        for (Map.Entry<Key, PendingSession> session :
                ofClient(client).descendingMap().entrySet()) {
            PendingSession waiting = session.getValue();
            long last = waiting.requests.lastKey();
            if (alsoNext || last != waiting.next) {
                forget(session.getKey(), waiting.requests.tailMap(last, true));
                if (waiting.requests.isEmpty()) {
                    remove(session.getKey());
                }
                return true;
            }
        }
        return false;
    }

    private NavigableMap<Key, PendingSession> ofClient(ClientId client) {
        return sessions.subMap(new Key(client, 0), true, new Key(client, Long.MAX_VALUE), true);
    }

    /** Lets go of some requests of a session. */
    private void forget(Key key, Map<Long, Verified<Request>> requests) {
        Share share = shares.get(key.client);
        for (Iterator<Verified<Request>> each = requests.values().iterator(); each.hasNext(); ) {
            long freed = size(each.next());
            each.remove();
            share.bytes -= freed;
            bytes -= freed;
            size--;
            sizes.computeIfPresent(freed, (same, count) -> count == 1 ? null : count - 1);
        }
    }

    private void enqueue(Key key, PendingSession waiting) {
        if (waiting.requests.containsKey(waiting.nextToPropose)) {
            ready.add(key.client, key, size(waiting.requests.get(waiting.nextToPropose)));
        }
    }

    /** Whether this very request waits here, and so do all before it in its session. */
    public boolean canOrder(Request request) {
        return orderable(request.id()).filter(request::equals).isPresent();
    }

    /** The request with this id, if it waits here with all before it in its session. */
    public Optional<Request> orderable(RequestId id) {
        return Optional.ofNullable(sessions.get(new Key(id.client(), id.session())))
                .filter(waiting -> waiting.requests.headMap(id.number()).size() == id.number() - waiting.next)
                .map(waiting -> waiting.requests.get(id.number()))
                .map(Verified::message);
    }

    /** Whether a request of this client has been proposed, and is not ordered yet. */
    public boolean hasProposed(ClientId client) {
        return ofClient(client).values().stream().anyMatch(waiting -> waiting.nextToPropose > waiting.next);
    }

    public boolean has(ClientId client) {
        return shares.containsKey(client);
    }

    /** The service has worked for a client, for as long as these bytes would take. See {@link FairQueue#charge}. */
    public void charge(ClientId client, long weight, long longestCall) {
        ready.charge(client, weight, longestCall);
    }

    public boolean hasOthersThan(ClientId client) {
        return shares.size() > (shares.containsKey(client) ? 1 : 0);
    }

    /** Whether there is anything to propose. */
    public boolean hasReady() {
        return !ready.isEmpty();
    }

    /** Whether requests of so many bytes are not proposed yet. */
    public boolean hasReady(long wanted) {
        if (bytes < wanted) {
            return false;
        }
        long missing = wanted;
        for (PendingSession waiting : sessions.values()) {
            for (long number = waiting.nextToPropose; missing > 0 && waiting.requests.containsKey(number); number++) {
                missing -= waiting.requests.get(number).frame().length();
            }
            if (missing <= 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * The next requests to propose, in fair turns. They stay here until they are executed.
     *
     * @param isHeldBack whether a client is passed over, given the bytes of its next request
     * @param takes is offered each request in turn, and ends the batch by declining one
     */
    public List<Verified<Request>> nextBatch(
            int maxRequests, int maxBatchBytes, BiPredicate<ClientId, Long> isHeldBack, Predicate<Request> takes) {
        List<Verified<Request>> batch = new ArrayList<>();
        int batchBytes = 0;
        while (batch.size() < maxRequests && batchBytes < maxBatchBytes) {
            Key key = ready.first(isHeldBack);
            if (key == null) {
                break;
            }
            PendingSession waiting = sessions.get(key);
            Verified<Request> request = waiting.requests.get(waiting.nextToPropose);
            if (request != null && !takes.test(request.message())) {
                break;
            }
            ready.take(key.client, key, request == null ? 0 : size(request));
            if (request == null) {
                continue;
            }
            waiting.nextToPropose++;
            batch.add(request);
            batchBytes += request.frame().length();
            enqueue(key, waiting);
        }
        return batch;
    }

    /**
     * A batch with {@code request} was scheduled, and its session has now been given to the service up to
     * {@code scheduled}. Waiting requests that were skipped become ready again.
     */
    public void settle(RequestId request, long scheduled) {
        Key key = new Key(request.client(), request.session());
        PendingSession waiting = sessions.get(key);
        if (waiting == null) {
            return;
        }
        if (waiting.next <= scheduled) {
            waiting.next = scheduled + 1;
            waiting.since = tick;
        }
        forget(key, waiting.requests.headMap(scheduled, true));
        if (waiting.requests.isEmpty()) {
            remove(key);
        } else if (waiting.nextToPropose <= scheduled || request.number() > scheduled) {
            waiting.nextToPropose = scheduled + 1;
            enqueue(key, waiting);
        }
    }

    /** The session table was replaced: drops the requests that it shows as executed or evicted. */
    public void settleAll(SessionTable table) {
        for (PendingSession waiting : List.copyOf(sessions.values())) {
            RequestId any = waiting.requests.firstEntry().getValue().message().id();
            if (table.isEvicted(any)) {
                drop(any);
            } else {
                settle(any, table.scheduled(any));
            }
        }
    }

    /** A status interval has passed: requests wait longer, and blocked sessions may expire. */
    public void tick() {
        tick++;
        List<Key> expired = sessions.entrySet().stream()
                .filter(session -> session.getValue().isBlocked() && tick - session.getValue().since > expiryTicks)
                .map(Map.Entry::getKey)
                .toList();
        expired.forEach(this::remove);
    }

    /** A request that could have been ordered, and for how many ticks. */
    public record Wait(Verified<Request> request, long ticks) {}

    /** The next request of each session. */
    public Stream<Wait> waits() {
        return sessions.values().stream()
                .filter(waiting -> !waiting.isBlocked())
                .map(waiting -> new Wait(waiting.requests.firstEntry().getValue(), waiting.waited(tick)));
    }

    /** Of the next requests of all sessions, the one that has waited longest. */
    public Optional<Wait> oldestWaiting() {
        return waits().max(Comparator.comparingLong(Wait::ticks));
    }

    /** All requests that wait, those of a session in their order. */
    public List<Verified<Request>> all() {
        return sessions.values().stream()
                .flatMap(waiting -> waiting.requests.values().stream())
                .toList();
    }

    /** A new view: whatever was proposed may have been lost, and a new primary gets the full timeout. */
    public void startOver() {
        ready.clear(); // A backup gives no turns, so a client could have held its clock back.
        sessions.forEach((key, waiting) -> {
            waiting.since = tick;
            waiting.nextToPropose = waiting.next;
            waiting.passedOn = 0;
            enqueue(key, waiting);
        });
    }

    /** Drops the waiting requests of a session that cannot execute any more. */
    public void drop(RequestId request) {
        Key key = new Key(request.client(), request.session());
        if (sessions.containsKey(key)) {
            remove(key);
        }
    }

    /**
     * A session of {@code client} was opened, which may have evicted another: drops the requests of evicted sessions.
     * No primary orders them, so none may be blamed for them.
     */
    public void dropEvicted(ClientId client, SessionTable table) {
        for (PendingSession waiting : List.copyOf(ofClient(client).values())) {
            RequestId any = waiting.requests.firstEntry().getValue().message().id();
            if (table.isEvicted(any)) {
                drop(any);
            }
        }
    }

    private void remove(Key key) {
        forget(key, sessions.get(key).requests);
        sessions.remove(key);
        ready.remove(key.client, key);
        if (--shares.get(key.client).sessions == 0) {
            shares.remove(key.client);
        }
    }

    /**
     * Names the requests to forward to the primary again: the next request of each session. The others cannot be ordered
     * before it, and it may never come. The same request is due again after one tick, two, four and so on, and at once in a
     * new view. Those that are due longest go first.
     *
     * @param longestTicks the longest time between two forwardings of the same request
     * @param waited for how many ticks they have waited at least
     * @param mayGo whether this one may go out
     */
    public void passOn(
            long longestTicks, long waited, Predicate<Verified<Request>> mayGo, Consumer<Verified<Request>> send) {
        List<PendingSession> candidates = sessions.values().stream()
                .filter(waiting -> !waiting.isBlocked() && waiting.waited(tick) >= waited)
                .sorted(Comparator.comparingLong(PendingSession::dueAt))
                .toList();
        for (PendingSession waiting : candidates) {
            Verified<Request> next = waiting.requests.firstEntry().getValue();
            if (mayGo.test(next) && waiting.takesTurn(tick, longestTicks)) {
                send.accept(next);
            }
        }
    }

    /** How many requests wait. */
    public int size() {
        return size;
    }

    /** Whether they take up so many bytes even without the largest one. */
    boolean hasBesidesLargest(long wanted) {
        return !isEmpty() && bytes - sizes.lastKey() >= wanted;
    }

    /** Their bytes, of which each client's count only up to a limit. */
    long bytes(long mostOfEach) {
        return shares.values().stream()
                .mapToLong(share -> Math.min(share.bytes, mostOfEach))
                .sum();
    }

    /** How many requests each client has in sessions that are not blocked. */
    Map<ClientId, Integer> orderableCalls() {
        Map<ClientId, Integer> calls = new TreeMap<>();
        sessions.forEach((key, waiting) ->
                calls.merge(key.client, waiting.isBlocked() ? 0 : waiting.requests.size(), Integer::sum));
        return calls;
    }

    /** How many clients they come from. */
    int clients() {
        return shares.size();
    }

    /** How many bytes they take up. */
    public long bytes() {
        return bytes;
    }

    public boolean isEmpty() {
        return size == 0;
    }
}

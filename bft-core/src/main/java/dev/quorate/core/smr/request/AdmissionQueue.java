package dev.quorate.core.smr.request;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.CongestionWindow;
import dev.quorate.core.smr.Throughput;
import dev.quorate.core.smr.state.SessionTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Holds {@link Reservation}s until the cluster has room for their bytes, so that overload waits and expires in the clients. Clients take
 * {@linkplain FairQueue turns} by bytes.
 *
 * <p>Every replica admits half of the {@linkplain Throughput#floorPerTick least throughput}, so no primary can keep a client out.
 * While the primary's pool is short, it also admits twice what it orders, like TCP's slow start. Reservations may stay unused, so its
 * own rate then doubles with each {@code clientRetryMillis}, too.
 *
 * <p>Bound: two reservations for each of a client's {@code S_c} sessions, one for new requests and one for repeated ones.
 */
public final class AdmissionQueue {
    private static final int MOST_DOUBLINGS = 16;

    private final RequestPool pool;
    private final SessionTable sessions;
    private final Throughput throughput;
    private final int turnsPerClient;
    private final long largest;
    private final long retryTicks;

    private final FairQueue<RequestId> queue = new FairQueue<>();
    /** By the id of the question. */
    private final Map<RequestId, Reservation> waiting = new LinkedHashMap<>();

    private long credit;
    private boolean isPrimary;
    private boolean hasOldRequests;
    /** For how many ticks the primary has had room while reservations waited. */
    private long ticksWithRoom;

    public AdmissionQueue(ClusterConfig config, RequestPool pool, SessionTable sessions) {
        Limits limits = config.limits();
        this.pool = pool;
        this.sessions = sessions;
        this.throughput = new Throughput(limits, config.n());
        this.turnsPerClient = 2 * limits.get(Limit.SESSIONS_PER_CLIENT);
        this.largest = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), CongestionWindow.MIN_BYTES);
        this.retryTicks = Math.max(1, limits.get(Limit.CLIENT_RETRY) / limits.get(Limit.STATUS_INTERVAL));
        this.credit = burst();
    }

    /** A repeated question keeps its place. Returns false if its client has too many. */
    public boolean add(RequestId question, Reservation reservation) {
        if (waiting.containsKey(question) && isObsolete(question)) {
            remove(question);
        }
        if (queue.sessionsOf(question.client()) < turnsPerClient
                && waiting.putIfAbsent(question, reservation) == null) {
            queue.add(question.client(), question, bytes(question));
        }
        return waiting.containsKey(question);
    }

    /** Takes out the next question whose turn has come. */
    public Optional<RequestId> poll() {
        while (!queue.isEmpty() && isObsolete(first())) {
            remove(first());
        }
        if (queue.isEmpty()) {
            credit = Math.min(credit, Math.max(burst(), hasRoom() ? throughput.recentBytes() : 0));
            ticksWithRoom = 0;
            return Optional.empty();
        }
        RequestId question = first();
        long cost = waiting.size() == 1 ? Math.min(bytes(question), burst()) : bytes(question);
        if (cost > credit) {
            return Optional.empty();
        }
        credit -= cost;
        queue.take(question.client(), question, bytes(question));
        waiting.remove(question);
        return Optional.of(question);
    }

    public int size() {
        return waiting.size();
    }

    private RequestId first() {
        return queue.first(client -> false);
    }

    private long bytes(RequestId question) {
        return Math.min(waiting.get(question).bytes(), largest) + Limits.REQUEST_OVERHEAD;
    }

    /** Other replicas have admitted its request, and that was ordered. */
    private boolean isObsolete(RequestId question) {
        RequestId request = waiting.get(question).request();
        return sessions.scheduled(request) >= request.number();
    }

    private void remove(RequestId question) {
        queue.remove(question.client(), question);
        waiting.remove(question);
    }

    /** The credit that an idle replica saves up. It admits a lone reservation of any size. */
    private long burst() {
        return 2 * retryTicks * throughput.floorPerTick();
    }

    /** A position has been given to the service, with these new requests. */
    public void onScheduled(List<Request> requests) {
        for (Request request : requests) {
            throughput.onOrdered(request.weight());
            credit += hasRoom() ? 2 * request.weight() : 0;
        }
    }

    /** A status interval has passed. */
    public void onTick(boolean isActivePrimary) {
        throughput.onTick();
        isPrimary = isActivePrimary;
        hasOldRequests = isPrimary && pool.waits().anyMatch(wait -> wait.ticks() > retryTicks);
        ticksWithRoom = hasRoom() ? ticksWithRoom + 1 : 0;
        credit += (throughput.floorPerTick() / 2) << Math.min(MOST_DOUBLINGS, ticksWithRoom / retryTicks);
    }

    private boolean hasRoom() {
        return isPrimary && !(hasOldRequests && pool.bytes() > throughput.recentBytes());
    }
}

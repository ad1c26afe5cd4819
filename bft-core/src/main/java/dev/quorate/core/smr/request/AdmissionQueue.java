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
 * {@linkplain FairQueue turns} by bytes. Requests that were sent before cannot expire any more, so they go first. But any client can
 * claim that, so they cost as much as new ones.
 *
 * <p>Every backup admits half of the {@linkplain Throughput#floorPerTick least throughput}, so no primary can keep a client out.
 * While the primary's pool is short, it admits that and up to twice what it orders, like TCP's slow start. Reservations may stay unused, so its
 * own rate doubles with each {@code clientRetryMillis} in which it has little to propose.
 *
 * <p>A faulty client needs no turn to fill the pool. So a client's backlog counts only {@linkplain #mostCounted up to a point}, beyond which
 * it delays that client's own turns. And however long the pool is, the waiting clients get half their share of what is ordered.
 *
 * <p>Bound: for each client, two reservations for each of {@code S_c} sessions.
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
    /** The part of the primary's pool that did not count at the last tick. */
    private long excessBytes;
    /** For how many ticks the primary has had little to propose while reservations waited. */
    private long idleTicks;

    public AdmissionQueue(ClusterConfig config, RequestPool pool, SessionTable sessions) {
        Limits limits = config.limits();
        this.pool = pool;
        this.sessions = sessions;
        this.throughput = new Throughput(limits, config.n());
        this.turnsPerClient = 2 * limits.get(Limit.SESSIONS_PER_CLIENT);
        this.largest = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), CongestionWindow.MIN_BYTES);
        this.retryTicks = Math.max(1, limits.ticks(Limit.CLIENT_RETRY));
        this.credit = burst();
    }

    /** A repeated question keeps its place, unless it asks for more. Returns false if its client has too many. */
    public boolean add(RequestId question, Reservation reservation) {
        Reservation earlier = waiting.get(question);
        if (earlier != null
                && (isObsolete(question)
                        || earlier.isRepetition() != reservation.isRepetition()
                        || earlier.bytes() < reservation.bytes())) {
            waiting.remove(question);
            queue.remove(question.client(), question);
        }
        if (waiting.replace(question, reservation) == null && queue.sessionsOf(question.client()) < turnsPerClient) {
            waiting.put(question, reservation);
            queue.add(question.client(), question, reservation.isRepetition() ? 0 : bytes(question));
        }
        return waiting.containsKey(question);
    }

    /** Takes out the next question whose turn has come. */
    public Optional<RequestId> poll() {
        RequestId question = first();
        while (question != null && isObsolete(question)) {
            // A turn that others have given counts here too, or the rates of all replicas would add up.
            take(question, hasRoom() ? 0 : Math.min(credit, bytes(question)));
            question = first();
        }
        if (question == null) {
            credit = Math.min(credit, Math.max(burst(), hasRoom() ? throughput.recentBytes() : 0));
            idleTicks = 0;
            return Optional.empty();
        }
        long cost = waiting.size() == 1 ? Math.min(bytes(question), burst()) : bytes(question);
        if (cost > credit) {
            return Optional.empty();
        }
        take(question, cost);
        return Optional.of(question);
    }

    /** Only the first question spends credit, so no client uses up more than its share. */
    private void take(RequestId question, long cost) {
        credit -= cost;
        queue.take(question.client(), question, bytes(question));
        waiting.remove(question);
    }

    public int size() {
        return waiting.size();
    }

    /** Null if no question may be answered. */
    private RequestId first() {
        return queue.first((client, bytes) -> excessBytes > 0 && hasQueue() && pool.bytesOf(client) > mostCounted());
    }

    private long bytes(RequestId question) {
        return Math.min(waiting.get(question).bytes(), largest) + Limits.REQUEST_OVERHEAD;
    }

    /** Other replicas have admitted its request, and that has arrived here. */
    private boolean isObsolete(RequestId question) {
        RequestId request = waiting.get(question).request();
        return sessions.scheduled(request) >= request.number()
                || pool.orderable(request).isPresent();
    }

    /** The bytes that are ordered in two retries, at the measured or the least throughput. */
    public long shortQueueBytes() {
        return Math.max(burst(), throughput.recentBytes() / 2);
    }

    /** The credit that an idle replica saves up. It admits a lone reservation of any size. */
    private long burst() {
        return 2 * retryTicks * throughput.floorPerTick();
    }

    /** A position has been given to the service, with these new requests. */
    public void onScheduled(List<Request> requests) {
        // Turns that are granted too fast would queue on the primary's downlink, where the pool does not show them.
        boolean isHungry = isPrimary && (excessBytes > 0 || !pool.hasReady(shortQueueBytes() / 2));
        for (Request request : requests) {
            throughput.onOrdered(request.weight());
            if (hasRoom()) {
                credit += request.weight() + (isHungry ? Math.min(request.weight(), shortQueueBytes() / 2) : 0);
            } else if (isPrimary && !waiting.isEmpty()) {
                credit += request.weight() * queue.clients() / (queue.clients() + pool.clients()) / 2;
            }
        }
    }

    /** A status interval has passed. */
    public void onTick(boolean isActivePrimary) {
        throughput.onTick();
        credit = isPrimary && !isActivePrimary ? 0 : credit;
        isPrimary = isActivePrimary;
        hasOldRequests = isPrimary && pool.waits().anyMatch(wait -> wait.ticks() > retryTicks);
        excessBytes = isPrimary ? pool.bytesBeyond(mostCounted()) : 0;
        if (!isPrimary || hasQueue()) {
            idleTicks = 0;
        } else if (!pool.hasReady(CongestionWindow.MIN_BYTES)) {
            idleTicks++;
        }
        if (hasRoom() || !isPrimary) {
            credit += (throughput.floorPerTick() / 2) << Math.min(MOST_DOUBLINGS, idleTicks / retryTicks);
        }
    }

    /** Half of a long pool, or one request of the largest size. */
    private long mostCounted() {
        return Math.max(largest + 2 * Limits.REQUEST_OVERHEAD, throughput.recentBytes() / 2);
    }

    private boolean hasRoom() {
        return isPrimary && !(pool.bytes() - excessBytes > throughput.recentBytes() && hasQueue());
    }

    /** Neither proposals in flight nor one large request are a queue: the next request has to arrive meanwhile. */
    private boolean hasQueue() {
        return hasOldRequests
                && pool.hasBesidesLargest(CongestionWindow.MIN_BYTES)
                && pool.hasReady(CongestionWindow.MIN_BYTES);
    }
}

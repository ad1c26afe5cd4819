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
 * {@linkplain FairQueue turns} by bytes. Requests that were sent before cannot expire any more, so they get {@value #REPETITION_WEIGHT} times
 * the bytes of new ones.
 *
 * <p>Every backup admits half of the {@linkplain Throughput#floorPerTick least throughput}, so no primary can keep a client out.
 * While the primary's pool is short, it admits that and up to twice what it orders, like TCP's slow start. Reservations may stay unused, so its
 * own rate doubles with each {@code clientRetryMillis} in which it has little to propose.
 *
 * <p>Bound: for each client, {@code S_c} reservations for new requests, and as many for repeated ones.
 */
public final class AdmissionQueue {
    private static final int MOST_DOUBLINGS = 16;
    private static final int REPETITION_WEIGHT = 7;

    private final RequestPool pool;
    private final SessionTable sessions;
    private final Throughput throughput;
    private final int turnsPerClient;
    private final long largest;
    private final long retryTicks;

    private final FairQueue<RequestId> fresh = new FairQueue<>();
    private final FairQueue<RequestId> repetitions = new FairQueue<>();
    /** By the id of the question. */
    private final Map<RequestId, Reservation> waiting = new LinkedHashMap<>();

    /** By how many bytes repetitions have exceeded their share while both kinds waited. */
    private long lead;

    private long credit;

    private boolean isPrimary;
    private boolean hasOldRequests;
    /** For how many ticks the primary has had little to propose while reservations waited. */
    private long idleTicks;

    public AdmissionQueue(ClusterConfig config, RequestPool pool, SessionTable sessions) {
        Limits limits = config.limits();
        this.pool = pool;
        this.sessions = sessions;
        this.throughput = new Throughput(limits, config.n());
        this.turnsPerClient = limits.get(Limit.SESSIONS_PER_CLIENT);
        this.largest = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), CongestionWindow.MIN_BYTES);
        this.retryTicks = Math.max(1, limits.ticks(Limit.CLIENT_RETRY));
        this.credit = burst();
    }

    /** A repeated question keeps its place, unless it asks for more. Returns false if its client has too many. */
    public boolean add(RequestId question, Reservation reservation) {
        FairQueue<RequestId> queue = queueOf(reservation);
        Reservation earlier = waiting.get(question);
        if (earlier != null
                && (isObsolete(question)
                        || earlier.isRepetition() != reservation.isRepetition()
                        || earlier.bytes() < reservation.bytes())) {
            queueOf(waiting.remove(question)).remove(question.client(), question);
        }
        if (waiting.replace(question, reservation) == null && queue.sessionsOf(question.client()) < turnsPerClient) {
            waiting.put(question, reservation);
            queue.add(question.client(), question, bytes(question));
        }
        return waiting.containsKey(question);
    }

    /** Takes out the next question whose turn has come. */
    public Optional<RequestId> poll() {
        while (!waiting.isEmpty() && isObsolete(first())) {
            // A turn that others have given counts here too, or the rates of all replicas would add up.
            take(first(), hasRoom() ? 0 : Math.min(credit, bytes(first())));
        }
        if (waiting.isEmpty()) {
            credit = Math.min(credit, Math.max(burst(), hasRoom() ? throughput.recentBytes() : 0));
            idleTicks = 0;
            return Optional.empty();
        }
        RequestId question = first();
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
        if (!fresh.isEmpty() && !repetitions.isEmpty()) {
            lead += waiting.get(question).isRepetition() ? cost : -REPETITION_WEIGHT * cost;
        }
        queueOf(waiting.get(question)).take(question.client(), question, bytes(question));
        waiting.remove(question);
    }

    public int size() {
        return waiting.size();
    }

    private RequestId first() {
        boolean repeats = fresh.isEmpty() || (!repetitions.isEmpty() && lead <= 0);
        return (repeats ? repetitions : fresh).first(client -> false);
    }

    private FairQueue<RequestId> queueOf(Reservation reservation) {
        return reservation.isRepetition() ? repetitions : fresh;
    }

    private long bytes(RequestId question) {
        return Math.min(waiting.get(question).bytes(), largest) + Limits.REQUEST_OVERHEAD;
    }

    /** Other replicas have admitted its request, and that was ordered. */
    private boolean isObsolete(RequestId question) {
        RequestId request = waiting.get(question).request();
        return sessions.scheduled(request) >= request.number();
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
        for (Request request : requests) {
            throughput.onOrdered(request.weight());
            credit += hasRoom() ? request.weight() + Math.min(request.weight(), shortQueueBytes() / 2) : 0;
        }
    }

    /** A status interval has passed. */
    public void onTick(boolean isActivePrimary) {
        throughput.onTick();
        isPrimary = isActivePrimary;
        hasOldRequests = isPrimary && pool.waits().anyMatch(wait -> wait.ticks() > retryTicks);
        if (!isPrimary || hasQueue()) {
            idleTicks = 0;
        } else if (!pool.hasReady(CongestionWindow.MIN_BYTES)) {
            idleTicks++;
        }
        if (hasRoom() || !isPrimary) {

            credit += (throughput.floorPerTick() / 2) << Math.min(MOST_DOUBLINGS, idleTicks / retryTicks);
        } else {
            credit = 0; // Saved credit would admit several large requests at once.
        }
    }

    private boolean hasRoom() {
        return isPrimary && !(hasQueue() && pool.bytes() > throughput.recentBytes());
    }

    /** One request is no queue: the next has to arrive while it is proposed. */
    private boolean hasQueue() {
        return hasOldRequests && pool.size() > 1;
    }
}

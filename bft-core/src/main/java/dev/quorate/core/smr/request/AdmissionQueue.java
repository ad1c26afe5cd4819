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
 * own rate then doubles with each {@code clientRetryMillis}, too.
 *
 * <p>Bound: two reservations for each of a client's {@code S_c} sessions, one for new requests and one for repeated ones.
 */
public final class AdmissionQueue {
    private static final int MOST_DOUBLINGS = 16;
    private static final int REPETITION_WEIGHT = 7;
    private static final int PROTECTED_DIVISOR = 8;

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
    /** The part of the credit that only a turn can use up. A faulty client can have any number of reservations removed. */
    private long protectedCredit;

    private boolean isPrimary;
    private boolean hasOldRequests;
    /** For how many ticks the primary has had room while reservations waited. */
    private long ticksWithRoom;

    public AdmissionQueue(ClusterConfig config, RequestPool pool, SessionTable sessions) {
        Limits limits = config.limits();
        this.pool = pool;
        this.sessions = sessions;
        this.throughput = new Throughput(limits, config.n());
        this.turnsPerClient = limits.get(Limit.SESSIONS_PER_CLIENT);
        this.largest = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), CongestionWindow.MIN_BYTES);
        this.retryTicks = Math.max(1, limits.get(Limit.CLIENT_RETRY) / limits.get(Limit.STATUS_INTERVAL));
        this.credit = burst();
    }

    /** A repeated question keeps its place. Returns false if its client has too many. */
    public boolean add(RequestId question, Reservation reservation) {
        FairQueue<RequestId> queue = queueOf(reservation);
        Reservation earlier = waiting.get(question);
        if (earlier != null && (isObsolete(question) || earlier.isRepetition() != reservation.isRepetition())) {
            remove(question);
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
            remove(first());
        }
        if (waiting.isEmpty()) {
            credit = Math.min(credit, Math.max(burst(), hasRoom() ? throughput.recentBytes() : 0));
            ticksWithRoom = 0;
            protectedCredit = 0;
            return Optional.empty();
        }
        RequestId question = first();
        long cost = waiting.size() == 1 ? Math.min(bytes(question), burst()) : bytes(question);
        if (cost > credit) {
            return Optional.empty();
        }
        credit -= cost;
        protectedCredit = Math.max(0, protectedCredit - cost);
        if (!fresh.isEmpty() && !repetitions.isEmpty()) {
            lead += waiting.get(question).isRepetition() ? cost : -REPETITION_WEIGHT * cost;
        }
        queueOf(waiting.get(question)).take(question.client(), question, bytes(question));
        waiting.remove(question);
        return Optional.of(question);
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

    /** A turn that others have given counts here, too. Otherwise the rates of all replicas would add up. */
    private void remove(RequestId question) {
        credit = hasRoom() ? credit : Math.max(protectedCredit, credit - bytes(question));
        queueOf(waiting.remove(question)).remove(question.client(), question);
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
        ticksWithRoom = hasRoom() ? ticksWithRoom + 1 : 0;
        if (hasRoom() || !isPrimary) {
            protectedCredit += Math.max(1, throughput.floorPerTick() / PROTECTED_DIVISOR);
            credit += (throughput.floorPerTick() / 2) << Math.min(MOST_DOUBLINGS, ticksWithRoom / retryTicks);
        }
    }

    private boolean hasRoom() {
        return isPrimary && !(hasOldRequests && pool.bytes() > throughput.recentBytes());
    }
}

package dev.quorate.core.smr.policy.admission;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.smr.policy.link.Throughput;
import dev.quorate.core.smr.state.SessionTable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Holds {@link Reservation}s until the cluster has room for their bytes, so that overload waits and expires in the clients. Clients take
 * {@linkplain FairQueue turns} by bytes. Requests that were sent before cannot expire any more, so they go first. But any client can
 * claim that, so they cost as much as new ones.
 *
 * <p>Every backup admits half of the {@linkplain Throughput#floorPerTick least throughput}, so no primary can keep a client out.
 * While its pool is short, the primary keeps a window of {@linkplain OpenTurns open turns}, of which a client may have half.
 *
 * <p>A faulty client needs no turn to fill the pool. So a client's backlog counts only {@linkplain #mostCounted up to a point}, beyond which
 * it delays that client's own turns. And however long the pool is, the waiting clients get half their share of what is ordered.
 *
 * <p>The primary limits open turns to the bytes that it orders in twice {@code clientRetryMillis}, or to its window if that is
 * larger. Turns that exceed half of that are granted one at a time. An unused turn lapses after twice
 * {@code clientRetryMillis}. A reservation that has not been repeated for 10 times {@code clientRetryMillis} is answered, but
 * counts against no limit.
 *
 * <p>A slow service is treated like a thin link: a call {@linkplain ServiceTimes#weightInAdmission weighs} at least what the link would carry in
 * its time, and the pool is also long if it holds twice {@code clientRetryMillis} of work.
 *
 * <p>Bound: for each client, two reservations and two open turns for each of {@code S_c} sessions.
 */
public final class AdmissionQueue {
    /** A client that still waits repeats its reservation at least once in eight retries. */
    private static final int RETRIES_TO_ABANDON = 10;

    private static final int RETRIES_TO_USE_A_TURN = 2;

    private record Waiting(Reservation reservation, long heardAtTick) {}

    private final RequestPool pool;
    private final SessionTable sessions;
    private final ServiceTimes times;
    private final Throughput throughput;
    private final int turnsPerClient;
    private final long largest;
    private final long retryTicks;

    private final FairQueue<RequestId> queue = new FairQueue<>();
    /** By the id of the question. */
    private final Map<RequestId, Waiting> waiting = new LinkedHashMap<>();

    private final OpenTurns open;
    /** Pays for the turns of a backup, or of a primary whose pool is long. */
    private long credit;

    private long tick;
    private long carriedBytes;
    private boolean isPrimary;
    private boolean hasOldRequests;

    /** The expected service time, in bytes, of the calls that were in the pool at the last tick or have been admitted since. */
    private long workWeight;

    public AdmissionQueue(ClusterConfig config, RequestPool pool, SessionTable sessions, ServiceTimes times) {
        Limits limits = config.limits();
        this.pool = pool;
        this.sessions = sessions;
        this.times = times;
        this.throughput = new Throughput(limits, config.n());
        this.turnsPerClient = 2 * limits.get(Limit.SESSIONS_PER_CLIENT);
        this.largest = Math.max(limits.get(Limit.MAX_OPERATION_BYTES), CongestionWindow.MIN_BYTES);
        this.retryTicks = Math.max(1, limits.ticks(Limit.CLIENT_RETRY));
        this.open = new OpenTurns(RETRIES_TO_USE_A_TURN * retryTicks);
        this.credit = burst();
    }

    /** A repeated question keeps its place, unless it asks for more or for something else. Returns false if its client has too many. */
    public boolean add(RequestId question, Reservation reservation) {
        if (waiting.containsKey(question) && !keepsPlace(reservationOf(question), reservation)) {
            remove(question);
        }
        if (reservation.isRepetition()) {
            forgetFirstTurnsOf(reservation.request());
        }
        if (!waiting.containsKey(question)
                && queue.sessionsOf(question.client()).size() >= turnsPerClient) {
            return false;
        }
        waiting.put(question, new Waiting(reservation, tick));
        queue.add(question.client(), question, reservation.isRepetition() ? 0 : bytes(question));
        return true;
    }

    /** These requests have been sent, so their earlier reservations and open turns would stay unused. */
    private void forgetFirstTurnsOf(RequestId last) {
        Predicate<RequestId> wasSent = request -> request.client().equals(last.client())
                && request.session() == last.session()
                && request.number() <= last.number();
        queue.sessionsOf(last.client()).stream()
                .filter(question -> !reservationOf(question).isRepetition()
                        && wasSent.test(reservationOf(question).request()))
                .toList()
                .forEach(this::remove);
        open.close(wasSent);
    }

    private void remove(RequestId question) {
        waiting.remove(question);
        queue.remove(question.client(), question);
    }

    private boolean keepsPlace(Reservation earlier, Reservation later) {
        return !hasArrived(earlier.request())
                && earlier.isRepetition() == later.isRepetition()
                && earlier.bytes() >= later.bytes();
    }

    /** Takes out the next question whose turn has come. */
    public Optional<RequestId> poll() {
        Optional<RequestId> granted = waiting.isEmpty() ? Optional.empty() : grant();
        credit = waiting.isEmpty() ? Math.min(credit, burst()) : credit;
        return granted;
    }

    private Optional<RequestId> grant() {
        open.close(this::hasArrived);
        boolean hasQueue = hasQueue();
        boolean isFree = isPrimary && !isCongested(hasQueue);
        RequestId question = first(hasQueue);
        while (question != null && hasArrived(reservationOf(question).request())) {
            // A turn that others have given counts here too, or the rates of all replicas would add up.
            take(question, isFree ? 0 : Math.min(credit, bytes(question)));
            question = first(hasQueue);
        }
        if (question == null) {
            return Optional.empty();
        } else if (isAbandoned(question)) {
            return take(question, 0); // Its client may only be far away, so it still gets an answer.
        }
        long cost = isFree ? 0 : waiting.size() == 1 ? Math.min(bytes(question), burst()) : bytes(question);
        if (cost > credit || !fitsWindow(bytes(question))) {
            return Optional.empty();
        }
        if (isPrimary) {
            open.add(reservationOf(question).request(), bytes(question));
            workWeight += workOf(question.client(), 1);
        }
        return take(question, cost);
    }

    /**
     * Turns that exceed half the window go one at a time. But they do not wait for much smaller ones, which pass them in the queue: a
     * faulty client could always have one of those open.
     */
    private boolean fitsWindow(long bytes) {
        return openBytes() + Math.min(bytes, halfWindow()) <= 2 * halfWindow()
                && (bytes <= halfWindow() || open.largest() <= Math.max(halfWindow(), bytes / 2));
    }

    /** Only the first question spends credit, so no client uses up more than its share. */
    private Optional<RequestId> take(RequestId question, long cost) {
        credit -= cost;
        queue.take(question.client(), question, bytes(question));
        waiting.remove(question);
        return Optional.of(question);
    }

    public int size() {
        return waiting.size();
    }

    /** Null if no question may be answered. */
    private RequestId first(boolean hasQueue) {
        return queue.first((client, bytes) -> open.bytesOf(client) >= halfWindow()
                || open.countOf(client) >= turnsPerClient
                || (hasQueue && pool.bytesOf(client) > mostCounted()));
    }

    private Reservation reservationOf(RequestId question) {
        return waiting.get(question).reservation();
    }

    private long bytes(RequestId question) {
        return weigh(question.client(), Math.min(reservationOf(question).bytes(), largest) + Limits.REQUEST_OVERHEAD);
    }

    private long weigh(ClientId client, long bytes) {
        return Math.max(bytes, Math.min(largest, times.weightInAdmission(client)));
    }

    /** No client can make the pool long by itself. */
    private long workOf(ClientId client, int calls) {
        return Math.min(times.weight(calls * times.nanos(client)), burst() / 2);
    }

    private boolean hasArrived(RequestId request) {
        return sessions.scheduled(request) >= request.number()
                || pool.orderable(request).isPresent();
    }

    private boolean isAbandoned(RequestId question) {
        return !reservationOf(question).isRepetition()
                && tick - waiting.get(question).heardAtTick() > RETRIES_TO_ABANDON * retryTicks;
    }

    /** The bytes that are ordered in two retries, at the measured or the least throughput. */
    public long shortQueueBytes() {
        return Math.max(burst(), throughput.recentBytes() / 2);
    }

    /** The credit that an idle replica saves up. It admits a lone reservation of any size. */
    private long burst() {
        return 2 * retryTicks * throughput.floorPerTick();
    }

    private long halfWindow() {
        return Math.max(shortQueueBytes(), carriedBytes) / 2;
    }

    private long openBytes() {
        return open.bytes(halfWindow());
    }

    /** A position has been given to the service, with these new requests. */
    public void onScheduled(List<Request> requests) {
        long bytes = requests.stream().mapToLong(Request::weight).sum();
        throughput.add(bytes);
        if (!waiting.isEmpty() && isCongested(hasQueue())) {
            long weight = requests.stream()
                    .mapToLong(request -> weigh(request.client(), request.weight()))
                    .sum();
            credit += weight * queue.clients() / (queue.clients() + pool.clients()) / 2;
        }
    }

    /**
     * A status interval has passed.
     *
     * @param carriedBytes the primary's congestion window
     */
    public void onTick(boolean isActivePrimary, long carriedBytes) {
        this.carriedBytes = carriedBytes;
        tick++;
        throughput.onTick();
        open.onTick();
        isPrimary = isActivePrimary;
        hasOldRequests = isPrimary && pool.waits().anyMatch(wait -> wait.ticks() > retryTicks);
        workWeight = 0;
        if (isPrimary) {
            pool.orderableCalls().forEach((client, calls) -> workWeight += workOf(client, calls));
        }
        credit += isPrimary ? 0 : throughput.floorPerTick() / 2;
    }

    /** Half of a long pool, or one request of the largest size. */
    private long mostCounted() {
        return Math.max(largest + 2 * Limits.REQUEST_OVERHEAD, throughput.recentBytes() / 2);
    }

    private boolean isCongested(boolean hasQueue) {
        return workWeight > burst() || (hasQueue && isLong());
    }

    private boolean isLong() {
        return pool.bytes(mostCounted()) + openBytes() > throughput.recentBytes();
    }

    /** Neither proposals in flight nor one large request are a queue: the next request has to arrive meanwhile. */
    private boolean hasQueue() {
        return hasOldRequests
                && pool.hasBesidesLargest(CongestionWindow.MIN_BYTES)
                && pool.hasReady(CongestionWindow.MIN_BYTES);
    }
}

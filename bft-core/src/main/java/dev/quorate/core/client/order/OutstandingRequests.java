package dev.quorate.core.client.order;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.call.Call;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Question;
import dev.quorate.core.client.order.Outstanding.State;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.policy.link.CongestionWindow;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * The requests of a session that have no result yet, and their retransmission. All times are in nanoseconds.
 *
 * <p>As in TCP (RFC 6298), there is one retransmission timer. It {@linkplain CallTimes#retry follows measured times}, and starts over when the oldest request gets its result. But
 * that delays no request's first retransmission beyond two timeouts: a faulty replica could release one result just before each expiry.
 *
 * <p>When the timer expires, all requests in flight count as lost. They are sent to all replicas, oldest first and before any new one, as fast
 * as the {@link CongestionWindow} permits. Bulk is usually just late, so a replica gets it again only when it answers a {@link Reservation}.
 */
final class OutstandingRequests {
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.RETRY, 0);

    /**
     * Requests may queue in the cluster for {@code clientRetryMillis}, up to the client's timeout divided by this. That
     * exceeds the primary's own target, so one session can keep the primary's window full.
     */
    private static final int TARGET_DIVISOR = 4;

    /**
     * Caps a resent request's latency sample at this multiple of the time since its last transmission, because earlier
     * copies may have been lost.
     */
    private static final int MOST_FOR_RESENT = 4;

    private final NavigableMap<Long, Outstanding> byNumber = new TreeMap<>();
    /** The requests that await retransmission, oldest first. While there are any, the window has no room. */
    private final Deque<Outstanding> lost = new ArrayDeque<>();

    /** The replicas for which the current event has deferred retransmissions. */
    private final Set<ReplicaId> toAsk = new TreeSet<>();
    /**
     * An alternating bit for each replica, so that the answer to a reservation from before the last retransmission
     * cannot trigger another.
     */
    private final Map<ReplicaId, Question> questions = new TreeMap<>();

    private final CongestionWindow window = new CongestionWindow();

    private final CallWindow calls;
    private final Links links;
    private final CallTimes times;

    private final Admission admission;

    /** The total size of the outstanding operations, including those that are not sealed yet. */
    private long bytes;

    /** The number of the request that was last found to be executed. */
    private long lastExecuted;

    /** How many of the requests are executed, and lack only their whole result. */
    private int executed;

    private boolean hasSentCall;
    private long weight;
    private long timeout;
    private long expiresAt;
    /** The driver's timer is not restarted for each result. If it fires early, it is started for the remaining time. */
    private boolean isTimerRunning;

    private long timerFiresAt;

    OutstandingRequests(Links links, Admission admission) {
        this.links = links;
        this.admission = admission;
        this.times = links.times;
        this.calls = new CallWindow(times);
    }

    void configure() {
        window.configure(Math.min(times.configuredRetry(), times.timeout() / TARGET_DIVISOR));
    }

    /** The {@linkplain Request#weight weight} of the outstanding requests. */
    long weight() {
        return weight;
    }

    long bytes() {
        return bytes;
    }

    int size() {
        return byNumber.size();
    }

    /** The request that has waited longest for its execution; null if none waits. The session id query is not executed. */
    Outstanding oldestUnexecuted() {
        for (Outstanding request : byNumber.values()) {
            if (request.state != State.EXECUTED && !request.id().isQuestion()) {
                return request;
            }
        }
        return null;
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    Collection<Outstanding> all() {
        return byNumber.values();
    }

    /** The lowest outstanding request number. At least one request must be outstanding. */
    long oldest() {
        return byNumber.firstKey();
    }

    /** Null if that request is not outstanding. */
    Outstanding get(long number) {
        return byNumber.get(number);
    }

    /** Whether a new request fits the congestion window, and would not wait behind a late one. */
    boolean hasRoom() {
        return window.hasRoom() && !calls.isStalled(oldestUnexecuted());
    }

    int unexecuted() {
        return size() - executed;
    }

    /** The size of the {@link CallWindow}. */
    long maxCalls() {
        return calls.size();
    }

    /** Reserves window space for an operation of {@code size} bytes, whose request is {@linkplain #add added} once it is sealed. */
    void reserve(int size) {
        window.onSent(size);
        bytes += size;
    }

    /** A request is sent for the first time. */
    void add(Outstanding request, List<ClientEffect> effects) {
        weight += request.request.message().weight();
        if (byNumber.isEmpty()) {
            timeout = times.retry(weight);
            expireIn(timeout, effects);
        }
        request.allowance = times.allowanceForWork(weight);
        long waitingSince = admission.onSent(request.id());
        // When many clients start at once, newcomers wait twice as long for a turn as the others. That is not the
        // primary's fault.
        request.beganAt = hasSentCall ? waitingSince : times.now();
        hasSentCall |= request.call != Call.NONE;
        request.firstSentAt = times.now();
        request.sentAt = times.now();
        byNumber.put(request.id().number(), request);
        request.outstandingAtStart = byNumber.size();
    }

    /**
     * Frees a request's window space once enough replicas vouch for its result, so that a replica that withholds the
     * whole result blocks nothing.
     */
    void onExecuted(Outstanding request, List<ClientEffect> effects) {
        if (request.state != State.EXECUTED && !request.id().isQuestion()) {
            calls.onExecuted(request, Math.max(request.outstandingAtStart, size()));
            request.untilExecuted = times.now() - request.firstSentAt;
        }
        if (request.state == State.LOST) {
            lost.remove(request);
        } else if (request.state == State.IN_FLIGHT) {
            measure(request);

            window.onResult(request.size(), times.now() - request.sentAt);
        }
        executed += request.state == State.EXECUTED ? 0 : 1;
        request.state = State.EXECUTED;
        lastExecuted = request.id().isQuestion() ? 0 : request.id().number();
        request.owed.clear();
        resendLost(effects);
    }

    private void measure(Outstanding request) {
        // The session id query is not ordered, so it would understate the latency of requests.
        if (!request.id().isQuestion()) {
            admission.onExecuted(request, bytes);
            times.onCall(Math.min(times.now() - request.firstSentAt, MOST_FOR_RESENT * (times.now() - request.sentAt)));
            if (!request.wasResent) {
                window.onMeasured(times.now() - request.sentAt, times.now());
            }
        }
    }

    /** An {@linkplain #onExecuted executed} request has its whole result. */
    void remove(Outstanding request, List<ClientEffect> effects) {
        if (!request.id().isQuestion()) {
            times.onWait(times.now() - request.firstSentAt, request.untilExecuted);
        }
        boolean wasOldest = request.id().number() == oldest();
        byNumber.remove(request.id().number());
        executed -= request.state == State.EXECUTED ? 1 : 0;
        bytes -= request.size();
        weight -= request.request.message().weight();
        if (wasOldest && !byNumber.isEmpty()) {
            timeout = times.retry(weight);
            long untilOverdue = byNumber.firstEntry().getValue().sentAt + 2 * timeout - times.now();
            // Overdue requests keep the current expiry, so that the first result after an outage causes no
            // retransmission.
            long left = Math.max(untilOverdue, expiresAt - times.now());
            expireIn(Math.max(0, Math.min(timeout, left)), effects);
        }
    }

    void onTimer(List<ClientEffect> effects) {
        isTimerRunning = false;
        if (byNumber.isEmpty()) {
            return;
        }
        if (times.now() - expiresAt < 0) {
            startTimer(effects);
        } else {
            loseAll(effects);
            timeout = Math.max(timeout, Math.min(2 * timeout, times.longestBackOff()));
            expireIn(timeout, effects);
        }
    }

    /** A new epoch has begun: seals the requests anew, forgets their replies, and sends them again. The back-off ends. */
    void startOver(Function<Outstanding, Request> renew, List<ClientEffect> effects) {
        Iterator<Verified<Request>> sealed = links.sealer()
                .sealAll(byNumber.values().stream().map(renew).toList())
                .iterator();
        byNumber.values().forEach(request -> request.startOver(sealed.next()));
        executed = 0;
        loseAll(effects);
        if (!byNumber.isEmpty()) {
            timeout = times.retry(weight); // The old timeout came from the previous epoch's estimates.
            // Never postpone the expiry: a faulty replica could end an epoch just before each one.
            expireIn(Math.max(0, Math.min(timeout, expiresAt - times.now())), effects);
        }
    }

    /** Counts all requests in flight as lost, and begins to send them again. */
    void loseAll(List<ClientEffect> effects) {
        lost.clear();
        for (Outstanding request : byNumber.values()) {
            if (request.state != State.EXECUTED) {
                request.state = State.LOST;
                lost.add(request);
            }
        }
        if (!lost.isEmpty()) {
            window.onLoss();
        }
        resendLost(effects);
    }

    /**
     * Sends the requests in flight to a new primary. A former one may withhold them, or forward them one at a time. That is not
     * needed for one that a correct replica has executed.
     */
    void redirect(ReplicaId primary, List<ClientEffect> effects) {
        for (Outstanding request : byNumber.values()) {
            if (request.state == State.IN_FLIGHT
                    && request.agreed(links.quorums().weak()) == null
                    && !defers(request, List.of(primary))) {
                onResent(request);
                effects.add(new ClientEffect.Send(primary, request.request));
            }
        }
    }

    /** Resends requests over a new channel. The replica may have lost them, or executed them while it could not reply. */
    void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        for (Outstanding request : byNumber.values()) {
            if (request.state != State.LOST && !defers(request, List.of(replica))) {
                effects.add(new ClientEffect.Send(replica, request.request));
            }
        }
    }

    private void resendLost(List<ClientEffect> effects) {
        while (!lost.isEmpty() && window.hasRoom()) {
            Outstanding request = lost.remove();
            request.state = State.IN_FLIGHT;
            window.onSent(request.size());
            resend(request, effects);
        }
    }

    private void resend(Outstanding request, List<ClientEffect> effects) {
        onResent(request);
        if (!defers(request, links.replicas())) {
            effects.add(new ClientEffect.SendToAll(request.request));
        }
    }

    private void onResent(Outstanding request) {
        request.wasResent = true;
        request.sentAt = times.now();
    }

    /** Defers a new bulk request, whose primary is disconnected, until each replica admits it. Returns whether it was deferred. */
    boolean defers(Outstanding request) {
        return defers(request, links.replicas());
    }

    private boolean defers(Outstanding request, List<ReplicaId> to) {
        boolean isBulk = admission.isBulkToRepeat(bytes) && !request.id().isQuestion();
        if (isBulk) {
            request.owed.addAll(to);
            toAsk.addAll(to);
        }
        return isBulk;
    }

    /** Reserves turns for the deferred retransmissions. Called at the end of each event. */
    void reserveForCopies(List<ClientEffect> effects) {
        if (toAsk.isEmpty()) {
            return;
        }
        List<Outstanding> owed = byNumber.values().stream()
                .filter(request -> !request.owed.isEmpty())
                .toList();
        if (!owed.isEmpty()) {
            int length = (int) Math.min(
                    Integer.MAX_VALUE,
                    owed.stream()
                            .mapToLong(request -> request.request.message().weight())
                            .sum());
            // If a later request has its result, only replies are missing, and replicas need not wait for the last one.
            Outstanding named = owed.getFirst().id().number() < lastExecuted ? owed.getFirst() : owed.getLast();
            Reservation reservation = new Reservation(named.id(), length, true);
            Map<Question, Verified<Request>> sealed = new EnumMap<>(Question.class);
            for (ReplicaId replica : toAsk) {
                effects.add(new ClientEffect.Send(
                        replica,
                        sealed.computeIfAbsent(
                                questionFor(replica), question -> links.seal(question.of(reservation)))));
            }
        }
        toAsk.clear();
    }

    /**
     * Resends the deferred requests if this answer admits them. The earlier copies and their replies are then no longer
     * in transit.
     */
    void onAnswer(Reply answer, List<ClientEffect> effects) {
        Question asked = questionFor(answer.replica());
        for (Outstanding request : byNumber.values()) {
            if (request.state != State.LOST
                    && answer.request().equals(asked.beside(request.id()))
                    && request.owed.remove(answer.replica())) {
                request.wasResent = true;
                effects.add(new ClientEffect.Send(answer.replica(), request.request));
                questions.put(
                        answer.replica(),
                        asked == Question.REPETITION ? Question.NEXT_REPETITION : Question.REPETITION);
            }
        }
    }

    private Question questionFor(ReplicaId replica) {
        return questions.getOrDefault(replica, Question.REPETITION);
    }

    private void expireIn(long length, List<ClientEffect> effects) {
        expiresAt = times.now() + length;
        if (!isTimerRunning || expiresAt - timerFiresAt < 0) {
            startTimer(effects);
        }
    }

    private void startTimer(List<ClientEffect> effects) {
        isTimerRunning = true;
        timerFiresAt = expiresAt;
        effects.add(new ClientEffect.StartTimer(TIMER, Duration.ofNanos(expiresAt - times.now())));
    }
}

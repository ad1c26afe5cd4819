package dev.quorate.core.client;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.client.Outstanding.State;
import dev.quorate.core.message.Request;
import dev.quorate.core.wire.Sealer;
import dev.quorate.core.wire.Verified;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The requests of a session that have no result yet, and their retransmission. All times are in nanoseconds.
 *
 * <p>As in TCP (RFC 6298), there is one retransmission timer, which starts over when the oldest request gets its result. But
 * that delays no request's first retransmission beyond two timeouts: a faulty replica could release one result just before each expiry.
 *
 * <p>When the timer expires, all requests in flight count as lost. They are sent to all replicas, oldest first and before any new one, as fast
 * as the {@link CongestionWindow} permits.
 */
final class OutstandingRequests {
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.RETRY, 0);
    /** The time between two retransmissions doubles up to this many times the first. */
    private static final int MAX_BACK_OFF = 8;
    /** Requests may spend this fraction of the retransmission timeout, or of the client's timeout, in the cluster's queues. */
    private static final int TARGET_DIVISOR = 4;

    private final NavigableMap<Long, Outstanding> byNumber = new TreeMap<>();
    /** Those that wait to be sent again, oldest first. While there are any, the window has no room. */
    private final Deque<Outstanding> lost = new ArrayDeque<>();

    private final CongestionWindow window = new CongestionWindow();

    private long firstTimeout;
    private long timeout;
    private long expiresAt;
    /** The driver's timer is not restarted for each result. If it fires early, it is started for the remaining time. */
    private boolean isTimerRunning;

    private long timerFiresAt;

    void configure(Limits limits) {
        firstTimeout = limits.period(Limit.CLIENT_RETRY).toNanos();
        window.configure(
                Math.min(firstTimeout, limits.period(Limit.CLIENT_TIMEOUT).toNanos()) / TARGET_DIVISOR);
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** The lowest number. There must be a request. */
    long oldest() {
        return byNumber.firstKey();
    }

    /** Null if that request is not outstanding. */
    Outstanding get(long number) {
        return byNumber.get(number);
    }

    /** Those that were sent and do not count as lost, oldest first. */
    List<Verified<Request>> inFlight() {
        return byNumber.values().stream()
                .filter(request -> request.state != State.LOST)
                .map(request -> request.request)
                .toList();
    }

    /** Whether the congestion window permits a new request. */
    boolean hasRoom() {
        return window.hasRoom();
    }

    /** Takes room for an operation of {@code size} bytes, whose request is {@linkplain #add added} once it is sealed. */
    void reserve(int size) {
        window.onSent(size);
    }

    /** A request is sent for the first time. */
    void add(Outstanding request, long now, List<ClientEffect> effects) {
        if (byNumber.isEmpty()) {
            timeout = firstTimeout;
            expireIn(timeout, now, effects);
        }
        request.sentAt = now;
        byNumber.put(request.id().number(), request);
    }

    /** Enough replicas vouch for a request's result. Its room is free, so a replica that withholds the whole result blocks nothing. */
    void onExecuted(Outstanding request, long now, List<ClientEffect> effects) {
        if (request.state == State.LOST) {
            lost.remove(request);
        } else if (request.state == State.IN_FLIGHT) {
            // The question for a session id is not ordered, and so it is faster than any request can be.
            if (!request.wasResent && !request.id().isQuestion()) {
                window.onMeasured(now - request.sentAt);
            }
            window.onResult(request.size(), now - request.sentAt);
        }
        request.state = State.EXECUTED;
        resendLost(now, effects);
    }

    /** An {@linkplain #onExecuted executed} request has its whole result. */
    void remove(Outstanding request, long now, List<ClientEffect> effects) {
        boolean wasOldest = request.id().number() == oldest();
        byNumber.remove(request.id().number());
        if (wasOldest && !byNumber.isEmpty()) {
            long untilOverdue = byNumber.firstEntry().getValue().sentAt + 2 * firstTimeout - now;
            // Overdue requests keep the current expiry, so that the first result after an outage causes no
            // retransmission.
            long left = Math.max(untilOverdue, expiresAt - now);
            timeout = firstTimeout;
            expireIn(Math.max(0, Math.min(firstTimeout, left)), now, effects);
        }
    }

    void onTimer(long now, List<ClientEffect> effects) {
        isTimerRunning = false;
        if (byNumber.isEmpty()) {
            return;
        }
        if (now - expiresAt < 0) {
            startTimer(now, effects);
        } else {
            loseAll(now, effects);
            timeout = Math.min(2 * timeout, MAX_BACK_OFF * firstTimeout);
            expireIn(timeout, now, effects);
        }
    }

    /** A new epoch has begun: seals the requests anew, forgets their replies, and sends them again. */
    void startOver(Sealer sealer, long now, List<ClientEffect> effects) {
        byNumber.values().forEach(request -> request.startOver(sealer.seal(request.request.message())));
        loseAll(now, effects);
    }

    /** Counts all requests in flight as lost, and begins to send them again. Asks all replicas for the missing whole results. */
    void loseAll(long now, List<ClientEffect> effects) {
        lost.clear();
        for (Outstanding request : byNumber.values()) {
            if (request.state == State.EXECUTED) {
                resend(request, now, effects);
            } else {
                request.state = State.LOST;
                lost.add(request);
            }
        }
        if (!lost.isEmpty()) {
            window.onLoss();
        }
        resendLost(now, effects);
    }

    private void resendLost(long now, List<ClientEffect> effects) {
        while (!lost.isEmpty() && window.hasRoom()) {
            Outstanding request = lost.remove();
            request.state = State.IN_FLIGHT;
            window.onSent(request.size());
            resend(request, now, effects);
        }
    }

    private static void resend(Outstanding request, long now, List<ClientEffect> effects) {
        request.wasResent = true;
        request.sentAt = now;
        effects.add(new ClientEffect.SendToAll(request.request));
    }

    private void expireIn(long length, long now, List<ClientEffect> effects) {
        expiresAt = now + length;
        if (!isTimerRunning || expiresAt - timerFiresAt < 0) {
            startTimer(now, effects);
        }
    }

    private void startTimer(long now, List<ClientEffect> effects) {
        isTimerRunning = true;
        timerFiresAt = expiresAt;
        effects.add(new ClientEffect.StartTimer(TIMER, Duration.ofNanos(expiresAt - now)));
    }
}

package dev.quorate.core.client.order;

import dev.quorate.core.Limit;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.client.link.Question;
import dev.quorate.core.message.Reply;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Decides whether a session may send new {@linkplain Links#BULK_BYTES bulk}, or has to {@linkplain Reservation reserve} a turn first. A request that was sent has to be
 * executed, even after its caller has given up. A call that waits here costs the cluster nothing. All times are in nanoseconds.
 *
 * <p>The primary's answer admits the session, and so do those of {@code f+1} replicas. It stays admitted while its bulk is served quickly.
 * After a call that took half its timeout, the cluster has too many sessions, and even small calls need a turn until one is quick.
 */
final class Admission {
    private static final int BULK_BYTES_AFTER_SLOW_CALL = 2 << 10;
    private static final int RETRIES_OF_SLOW_CALL = 2;
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.ADMISSION, 0);

    private final Links links;
    private final CallTimes times;
    /** The replicas that have granted the turn, each with its view at the time. */
    private final Map<ReplicaId, View> answered = new TreeMap<>();

    private boolean isAdmitted;
    private boolean wasSlow;
    private boolean isCrowded;

    /** When the last request was executed; empty before the first. */
    private OptionalLong servedAt = OptionalLong.empty();

    /** When the session reserved its last turn. {@link #admittedAt} is when that turn was granted. */
    private long admittedSince;

    private long admittedAt;
    private long usedAt;

    /** Null unless the session waits for its turn. */
    private Reservation reservation;

    private long reservedAt;
    /** The time of the latest new reservation, connection or epoch change. */
    private long connectedAt;

    private boolean isTimerRunning;
    private long backOff;

    Admission(Links links) {
        this.links = links;
        this.times = links.times;
    }

    /** Replicas drop their reservations in a new epoch. The waiting time is not reset, because a faulty replica can end epochs. */
    void configure() {
        isTimerRunning = false;
        askAfresh();
    }

    private void askAfresh() {
        connectedAt = times.now();
        answered.clear();
        backOff = times.configuredRetry();
    }

    private boolean needsTurn(long bytes) {
        return (isCrowded && canReserve()) || (isBulkToRepeat(bytes) && (wasSlow || bytes > Links.BULK_BYTES));
    }

    /** Retransmissions have the lower threshold, because they go to all replicas and all sessions send them at the same time. */
    boolean isBulkToRepeat(long bytes) {
        return bytes > BULK_BYTES_AFTER_SLOW_CALL && canReserve();
    }

    private boolean canReserve() {
        return links.config().limits().get(Limit.MAX_OPERATION_BYTES) >= Reservation.LENGTH;
    }

    /** Whether the session may have this many bytes of operations outstanding. */
    boolean permits(long bytes) {
        isAdmitted &= times.now() - usedAt < times.longestBackOff();
        return isAdmitted || !needsTurn(bytes);
    }

    /**
     * Ends the admission if the executed request was slow, unless it was sent before the last turn.
     *
     * @param bytes the size of the outstanding operations
     */
    void onExecuted(Outstanding request, long bytes) {
        servedAt = OptionalLong.of(times.now());
        if (isAdmitted && request.firstSentAt - admittedAt < 0) {
            return;
        }
        wasSlow = times.now() - request.firstSentAt
                > RETRIES_OF_SLOW_CALL * times.configuredRetry() + times.allowanceForLinks();
        isCrowded = wasSlow && (isCrowded || times.queuedSince(request.firstSentAt) > times.timeout() / 2);
        isAdmitted &= !wasSlow;
        usedAt = needsTurn(bytes) ? times.now() : usedAt;
    }

    /** Distinguishes overload from an outage: a call was executed recently, or the session is queued for a turn in a crowded cluster. */
    boolean isOverloaded() {
        return (servedAt.isPresent() && times.now() - servedAt.getAsLong() < times.timeout() / 2)
                || (isCrowded
                        && reservation != null
                        && links.connected() >= links.quorums().certificate());
    }

    /** Reserves a turn for a waiting call, unless its reservation was sent recently. */
    void reserve(Reservation wanted, List<ClientEffect> effects) {
        if (reservation == null || !reservation.request().equals(wanted.request())) {
            reservedAt = times.now();
            reservation = wanted;
            askAfresh();
        } else if (isTimerRunning) {
            return;
        }
        isTimerRunning = true;
        effects.add(new ClientEffect.SendToAll(links.seal(Question.ADMISSION.of(reservation))));
        effects.add(new ClientEffect.StartTimer(TIMER, Duration.ofNanos(backOff)));
        backOff = Math.min(2 * backOff, times.longestBackOff());
    }

    /** The bytes for which the session awaits a turn; 0 if it awaits none. */
    int awaitedBytes() {
        return reservation == null ? 0 : reservation.bytes();
    }

    /** How long the session has waited for its turn; 0 if it awaits none. */
    long waited() {
        return reservation == null ? 0 : times.now() - reservedAt;
    }

    /** Records a request's first transmission, and returns when it began to wait for its turn. */
    long onSent(RequestId request) {
        if (reservation != null && reservation.request().equals(request)) {
            reservation = null; // A call that needs no turn has taken the place of the one that did.
            return reservedAt;
        }
        return admittedAt == times.now() ? admittedSince : times.now();
    }

    /** Whether the replicas made the session wait for its last turn. After an outage they do not, however old its calls are. */
    boolean wasHeldBack() {
        return admittedAt - connectedAt > times.configuredRetry();
    }

    /**
     * Lets the next {@link #reserve} repeat the reservation, since it or its answers may be lost. If no call is
     * waiting, the reservation is dropped, so the next one starts a new wait.
     */
    void onTimer(boolean hasWaitingCalls) {
        isTimerRunning = false;
        reservation = hasWaitingCalls ? reservation : null;
    }

    void onConnected(ReplicaId replica, List<ClientEffect> effects) {
        connectedAt = times.now();
        if (reservation != null && isTimerRunning) {
            effects.add(new ClientEffect.Send(replica, links.seal(Question.ADMISSION.of(reservation))));
        }
    }

    /**
     * Counts a replica's answer to a query, and returns whether the session's turn has come.
     *
     * @param view the client's presumed view
     */
    boolean onAnswer(Reply answer, View view) {
        if (reservation == null) {
            return false;
        }
        if (answer.request().equals(Question.ADMISSION.beside(reservation.request()))) {
            answered.put(answer.replica(), answer.view());
        }
        // Ignore a primary that is already in a later view, since sending it the request would be wasted.
        View ofPrimary = answered.get(view.primary(links.config().n()));
        if (answered.size() > links.config().f() || (ofPrimary != null && ofPrimary.compareTo(view) <= 0)) {
            reservation = null;
            isAdmitted = true;
            admittedSince = reservedAt;
            admittedAt = times.now();
            usedAt = admittedAt;
        }
        return reservation == null;
    }
}

package dev.quorate.core.client.order;

import dev.quorate.core.ReplicaId;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.client.ClientTimer;
import dev.quorate.core.client.link.CallTimes;
import dev.quorate.core.client.link.Links;
import dev.quorate.core.message.Complaint;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.wire.Verified;
import dev.quorate.crypto.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Complains to all replicas while a session's calls are slow (docs/internals/complaints.md).
 * All times are in nanoseconds.
 *
 * <p>Each call has an {@linkplain CallTimes allowance}, which also has to cover its wait for {@link Admission}. Slower
 * calls add to a debt, and faster ones pay it off. The excess of concurrent calls is averaged. Once per retry interval,
 * the session complains if the debt exceeds {@value #GRACE_RETRIES} such intervals. So one pause of a healthy primary
 * is forgiven, but on average its calls must stay within the allowance. The client's own latest pause, as in an
 * outage of its external signer, does not count.
 *
 * <p>The session sends a comparison if its calls take longer than the links explain, and twice as long as under
 * {@linkplain PrimaryTimes earlier primaries}. It does so even alongside a complaint, because replicas may dismiss the
 * complaint if the call is very large.
 *
 * <p>Before sending either, the session measures the round trip again, with a query that replicas answer at once.
 */
final class Complaints {
    private static final ClientTimer TIMER = new ClientTimer(ClientTimer.Kind.COMPLAIN, 0);
    private static final int GRACE_RETRIES = 2;
    private static final int PROBE_IDS = 16;
    private static final int REVIEWS_IN_A_WAIT = 4;
    private static final int MOST_RETRIES_BETWEEN_REVIEWS = 4;

    private final Links links;
    private final CallTimes times;
    private final OutstandingRequests outstanding;
    private final Admission admission;
    private final PrimaryTimes primaries = new PrimaryTimes();

    private long debt;
    // Statistics of the calls since the last review. The allowance for links is not yet deducted from their excess.
    private long calls;
    private long excess;
    private int mostUnderWay = 1;
    private long worstExcess;
    private long heaviest;

    private boolean isTimerRunning;
    private long reviewDueAt;

    // The client's latest pause.
    private long pauseLength;
    private long resumedAt;

    /** The probe in flight; null if there is none. Successive probes have different ids, so that late answers are ignored. */
    private Verified<Request> probe;

    private long probes;
    private long probedAt;
    /**
     * The allowance for links after the last probe. Reviews are at least this far apart, up to
     * {@link #MOST_RETRIES_BETWEEN_REVIEWS} retry intervals.
     */
    private long lastRoundTrips;

    private final Set<ReplicaId> answered = new TreeSet<>();

    Complaints(Links links, OutstandingRequests outstanding, Admission admission) {
        this.admission = admission;
        this.outstanding = outstanding;
        this.links = links;
        this.times = links.times;
    }

    /** Keeps the debt across epochs, because a faulty replica can end an epoch. */
    void configure() {
        primaries.configure(links.config());

        probe = null;
    }

    /** Schedules a review after a request was sent or a turn reserved. */
    void watch(List<ClientEffect> effects) {
        reviewAfter(1, effects);
    }

    private void reviewAfter(long retries, List<ClientEffect> effects) {
        if (!isTimerRunning) {
            isTimerRunning = true;
            long retry = times.configuredRetry();
            long pause = Math.min(MOST_RETRIES_BETWEEN_REVIEWS, Math.max(retries, 1 + lastRoundTrips / retry));
            reviewDueAt = times.now() + pause * retry;
            effects.add(new ClientEffect.StartTimer(TIMER, Duration.ofNanos(pause * retry)));
        }
    }

    /** An overdue review shows that this thread was blocked, so that it could neither send requests nor read replies. */
    private void detectPause() {
        long overdue = times.now() - reviewDueAt;
        if (isTimerRunning && overdue > times.configuredRetry()) {
            pauseLength = overdue;
            resumedAt = times.now();
        }
    }

    /** Deducts the latest pause from a wait that lasts until now. Earlier ones count, or a busy client would never complain. */
    private long withoutPause(long waited) {
        return waited - Math.max(0, Math.min(pauseLength, waited - (times.now() - resumedAt)));
    }

    /** Records the latency of an executed request. */
    void onExecuted(Outstanding request, ReplicaId primary) {
        detectPause();
        primaries.onCall(primary, times.now() - request.beganAt, times.now());
        mostUnderWay = Math.max(mostUnderWay, outstanding.size());
        heaviest = Math.max(heaviest, outstanding.weight());
        long over = excessOf(request);
        calls++;
        excess += over;
        worstExcess = Math.max(worstExcess, over);
    }

    private long excessOf(Outstanding request) {
        return withoutPause(times.now() - request.beganAt) - request.allowance;
    }

    /** Starts a review. {@code session} is the session's current id. */
    void onTimer(long session, List<ClientEffect> effects) {
        Outstanding oldest = outstanding.oldestUnexecuted();
        detectPause();
        isTimerRunning = false;
        primaries.onReview();
        if (probe == null && lateness(oldest) == 0 && comparison().isEmpty()) {
            lastRoundTrips = 0;
            review(oldest, effects);
        } else {
            probe(session, effects);
        }
        if (oldest != null || admission.awaitedBytes() > 0) {
            long waited = Math.max(admission.waited(), oldest == null ? 0 : times.now() - oldest.beganAt);
            // On slow machines, the probes and complaints of all sessions would crowd out the votes.
            reviewAfter(waited / times.configuredRetry() / REVIEWS_IN_A_WAIT, effects);
        }
    }

    private void probe(long session, List<ClientEffect> effects) {
        if (probe == null) {
            RequestId id = new RequestId(
                    links.self, session + (1 + probes++ % PROBE_IDS) * RequestId.SESSION_STEP, RequestId.QUESTION);
            // Signed afresh, so that the round trip allows for a slow signer, which delays calls too.
            probe = links.sealer().seal(new Request(id, Bytes.EMPTY));
            probedAt = times.now();
            answered.clear();
        }
        effects.add(new ClientEffect.SendToAll(probe));
    }

    boolean isProbe(RequestId id) {
        return probe != null && id.equals(probe.message().id());
    }

    /** A replica has answered the {@linkplain #isProbe probe}. */
    void onAnswer(ReplicaId replica, List<ClientEffect> effects) {
        if (answered.add(replica) && answered.size() == links.available()) {
            probe = null;
            times.onRoundTrip(times.now() - probedAt);
            lastRoundTrips = times.allowanceForLinks();
            review(outstanding.oldestUnexecuted(), effects);
        }
    }

    /** By how much the slowest call since the last review exceeds its allowance; 0 if none does. */
    private long lateness(Outstanding oldest) {
        return Math.max(beyondLinks(worstExcess), latenessOf(oldest));
    }

    /** By how much that request, or the call that waits for a turn, already exceeds its allowance. */
    private long latenessOf(Outstanding waiting) {
        long forTurn = withoutPause(admission.waited()) - times.allowanceForWork(admission.awaitedBytes());
        return beyondLinks(waiting == null ? forTurn : Math.max(forTurn, excessOf(waiting)));
    }

    private long bytes() {
        return Math.max(heaviest, outstanding.weight() + admission.awaitedBytes());
    }

    private long beyondLinks(long nanos) {
        return Math.max(0, nanos - times.allowanceForLinks());
    }

    private Optional<Complaint> comparison() {
        long usual = Math.min(primaries.usual(), primaries.latest());
        long best = primaries.best(times.now());
        long late = usual - Math.max(times.allowanceForLinks(), 2 * best);
        return late > 0
                ? Optional.of(new Complaint(links.self, millis(late), bytes(), millis(usual), millis(best)))
                : Optional.empty();
    }

    /** Rounds up, because 0 means that there is no measurement. */
    private static long millis(long nanos) {
        return Duration.ofNanos(nanos).plusMillis(1).minusNanos(1).toMillis();
    }

    private void review(Outstanding oldest, List<ClientEffect> effects) {
        long grace = GRACE_RETRIES * times.configuredRetry();
        long late = lateness(oldest);
        debt = Math.max(0, Math.min(2 * grace, debt + (excess - calls * times.allowanceForLinks()) / mostUnderWay));
        if (late > 0 && debt + latenessOf(oldest) > grace) {
            Complaint complaint =
                    new Complaint(links.self, Duration.ofNanos(late).toMillis(), bytes());
            effects.add(new ClientEffect.SendToAll(links.seal(complaint)));
        }
        comparison().ifPresent(slower -> effects.add(new ClientEffect.SendToAll(links.seal(slower))));
        calls = 0;
        mostUnderWay = 1;
        excess = 0;
        worstExcess = 0;
        heaviest = 0;
    }
}

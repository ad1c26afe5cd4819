package dev.quorate.core.smr.policy.periodic;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.quorum.QuorumSystem;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Effects;
import dev.quorate.core.smr.Mode;
import dev.quorate.core.smr.execution.Rejoins;
import dev.quorate.core.smr.policy.admission.AdmissionQueue;
import dev.quorate.core.smr.policy.admission.RequestPool;
import dev.quorate.core.smr.policy.link.BackOff;
import dev.quorate.core.smr.policy.link.InTransit;
import dev.quorate.core.smr.policy.link.Sources;
import dev.quorate.core.smr.policy.primary.PrimaryMonitor;
import dev.quorate.core.smr.view.Synchronizer;
import dev.quorate.core.wire.Verified;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Passes on to the primary what it may lack. Otherwise a faulty sender could skip it, and have it blamed.
 *
 * <p>Budget: a forwarded request shares the connection of this replica's votes, and the primary usually has it already. So small
 * requests go out at once only up to one session's worth for each client in a round trip, and {@value #CLIENTS} sessions' worth for
 * all. Everything else goes in bursts of {@value #BURST_BYTES} bytes, or one request. After a burst has
 * {@linkplain InTransit arrived}, a backup rests for as long as the bursts of all others would take.
 * Half a view timeout of silence ends the rest: the primary must not seem silent for lack of a request. While nothing is ordered,
 * one goes to all replicas every three timeouts, though a large one may {@linkplain #show wait longer}.
 *
 * <p>A very large request holds up the votes for seconds. It goes out only to a silent primary that has announced no
 * proposal, or once in {@value #TIMEOUTS_TO_FLUSH} timeouts, in case its client is gone.
 */
public final class Forwarding {
    /** Such a request costs the primary little more than its signature. */
    private static final int SMALL_BYTES = 4096;

    private static final int CLIENTS = 4;
    private static final int SLOW_TICKS = 3;
    private static final int BURST_BYTES = 16 << 10;
    private static final int TIMEOUTS_TO_FLUSH = 20;

    private final ReplicaId self;
    private final Limits limits;
    private final QuorumSystem quorums;
    private final Effects effects;
    private final InTransit inTransit;
    private final Rejoins rejoins;
    private final Synchronizer synchronizer;
    private final Supplier<Mode> mode;
    private final Sources sources;
    private final RequestPool pool;
    private final AdmissionQueue admissions;
    private final PrimaryMonitor monitor;

    // The last burst.
    private long burstBytes;
    private long burstMark;
    private boolean isBurstLate;
    private long restTicks;

    private long silentTicks;
    /** The silent ticks since the last grace period. */
    private long ticksSinceGrace;
    /** Since the view was entered, or a very large request was forwarded. */
    private long ticksSinceVeryLarge;

    /** Whether this replica has been the primary since it last entered a view as a backup. */
    private boolean wasPrimary;
    /** What went out at once in this round trip, for each client and for all, in small requests. */
    private final Map<ClientId, Long> spent = new TreeMap<>();

    private long spentByAll;

    public Forwarding(
            ReplicaId self,
            Limits limits,
            QuorumSystem quorums,
            Effects effects,
            InTransit inTransit,
            Rejoins rejoins,
            Synchronizer synchronizer,
            Supplier<Mode> mode,
            Sources sources,
            RequestPool pool,
            AdmissionQueue admissions,
            PrimaryMonitor monitor) {
        this.self = self;
        this.limits = limits;
        this.quorums = quorums;
        this.effects = effects;
        this.inTransit = inTransit;
        this.rejoins = rejoins;
        this.synchronizer = synchronizer;
        this.mode = mode;
        this.sources = sources;
        this.pool = pool;
        this.admissions = admissions;
        this.monitor = monitor;
    }

    /**
     * A request is new in the pool. It goes out only then, or two replicas that take each other for the primary would bounce it.
     *
     * @return whether its client has to send it to the primary itself
     */
    public boolean onAdded(Verified<Request> request) {
        if (synchronizer.isPrimary()) {
            wasPrimary = true;
        } else if (!pool.canOrder(request.message())) {
            return false; // The pool takes any number of these, each in the place of another.
        } else if (request.frame().length() <= SMALL_BYTES) {
            // A slow primary would read the copies of all backups before their votes.
            if (sources.roundTrip(synchronizer.primary()) < SLOW_TICKS && spend(1, request)) {
                send(request);
            }
        } else if (mayGo(request) && !monitor.excusesSilence()) {
            charge(request);
        } else {
            return !request.isForwarded();
        }
        return false;
    }

    /** Takes a request out of the budget for so many sessions, and returns whether there was any left. */
    private boolean spend(long sessions, Verified<Request> request) {
        ClientId client = request.message().client();
        long most = sessions * limits.get(Limit.REQUESTS_PER_SESSION);
        if (spent.getOrDefault(client, 0L) < most && spentByAll < CLIENTS * most) {
            long cost = 1L + (request.frame().length() - 1) / SMALL_BYTES;
            spent.merge(client, cost, Long::sum);
            spentByAll += cost;
            return true;
        }
        return false;
    }

    /** A view was entered. Returns the requests that their clients have to send to the new primary themselves. */
    public List<RequestId> onEntered() {
        refill();
        isBurstLate = false;
        burstBytes = 0;
        restTicks = 0;
        silentTicks = 0;
        ticksSinceGrace = 0;
        ticksSinceVeryLarge = 0;
        boolean isReplaced = wasPrimary && !synchronizer.isPrimary();
        wasPrimary = synchronizer.isPrimary();
        return isReplaced ? handOver() : List.of();
    }

    /** Sends the small requests to the new primary, for all sessions. Votes would wait behind large ones, so their clients send those. */
    private List<RequestId> handOver() {
        long room = admissions.shortQueueBytes();
        List<RequestId> left = new ArrayList<>();
        for (Verified<Request> request : pool.all()) {
            if (room > 0
                    && request.frame().length() <= SMALL_BYTES
                    && spend(limits.get(Limit.SESSIONS_PER_CLIENT), request)) {
                room -= request.message().weight();
                send(request);
            } else {
                left.add(request.message().id());
            }
        }
        return left;
    }

    /**
     * A status interval has passed. What was forwarded may have been lost or refused. While other requests are ordered, that is
     * likely only for one that has waited for half a timeout.
     */
    public void onTick(boolean isOrdering) {
        if (spentByAll > 0
                && !synchronizer.isPrimary()
                && inTransit.isLost(synchronizer.primary(), InTransit.Topic.FORWARDED, synchronizer.view())) {
            refill();
        }
        long halfTimeout = synchronizer.timeoutTicks() / 2;
        silentTicks = isOrdering ? 0 : silentTicks + 1;
        ticksSinceGrace = isOrdering || synchronizer.isInGracePeriod() ? 0 : ticksSinceGrace + 1;
        ticksSinceVeryLarge++;
        boolean isExcused = monitor.excusesSilence();
        // A replaced primary hands its small requests over when the next view begins.
        if (!synchronizer.isPrimary() && !wasPrimary) {
            awaitBurst(halfTimeout);
            long longestGap = BackOff.idleTicks(limits);
            if (isOrdering || !monitor.awaitsProposal()) {
                pool.passOn(longestGap, isOrdering || isExcused ? halfTimeout : 0, this::mayGo, this::charge);
            }
            rejoins.toPassOn(longestGap).forEach(this::send);
        }
        if (silentTicks >= halfTimeout && !isExcused && mode.get().permits(Mode.Permission.BLAME)) {
            showToAll();
        }
    }

    /** A client may have sent its request to this replica alone, which cannot replace a silent primary by itself. */
    private void showToAll() {
        pool.oldestWaiting()
                .filter(wait -> wait.ticks() > 0 && wait.ticks() % synchronizer.tenureTicks() == 0)
                .ifPresent(wait -> show(wait.request()));
    }

    /**
     * The copies of a large request hold up all votes, so they wait for a tenure of silence after any grace period. If enough replicas
     * held the request, they would have replaced the primary by then. The copies may also take longer than a tenure.
     */
    private void show(Verified<Request> request) {
        if (request.frame().length() <= BURST_BYTES) {
            effects.add(new Effect.Broadcast(request));
            return;
        } else if (ticksSinceGrace < synchronizer.tenureTicks() + monitor.ticksForProposal()) {
            return;
        }
        RequestId id = request.message().id();
        for (int i = 0; i < quorums.n(); i++) {
            ReplicaId peer = new ReplicaId(i);
            if (!peer.equals(self) && inTransit.maySend(peer, InTransit.Topic.SHOWN_REQUEST, id)) {
                effects.add(new Effect.Send(peer, request));
            }
        }
    }

    private void refill() {
        spent.clear();
        spentByAll = 0;
    }

    private void awaitBurst(long halfTimeout) {
        isBurstLate = burstBytes > 0 && !inTransit.hasPassed(synchronizer.primary(), burstMark);
        if (isBurstLate) {
            restTicks = Math.min(restTicks + quorums.n(), synchronizer.tenureTicks());
        } else if (restTicks-- <= 0 || silentTicks >= halfTimeout) {
            burstBytes = 0;
            restTicks = 0;
        }
    }

    private boolean mayGo(Verified<Request> request) {
        long timeout = synchronizer.timeoutTicks();
        boolean isNeeded = silentTicks >= ticksToForward() || ticksSinceVeryLarge > TIMEOUTS_TO_FLUSH * timeout;
        return burstBytes < BURST_BYTES
                && !isBurstLate
                && (!takesLong(request) || (isNeeded && synchronizer.isActive()));
    }

    /** An excused primary gets time to receive a very large request. Then backups take turns, so that the first copy arrives early. */
    private long ticksToForward() {
        long timeout = synchronizer.timeoutTicks();
        int n = quorums.n();
        int rank = Math.floorMod(self.value() - synchronizer.primary().value() - 1, n);
        return monitor.excusesSilence() ? timeout + rank * timeout / n : timeout / 2;
    }

    private boolean takesLong(Verified<Request> request) {
        return monitor.takesLong(request.message().weight());
    }

    private void charge(Verified<Request> request) {
        burstBytes += request.frame().length();
        // This replica's votes wait behind the request, so the primary may be unable to order anything meanwhile.
        monitor.onAnnounced(request.message().weight());
        send(request);
        burstMark = inTransit.mark(synchronizer.primary());
        ticksSinceVeryLarge = takesLong(request) ? 0 : ticksSinceVeryLarge;
    }

    private void send(Verified<? extends Message> message) {
        effects.add(new Effect.Send(synchronizer.primary(), message));
    }
}

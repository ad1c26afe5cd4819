package dev.quorate.simulator.check;

import dev.quorate.core.ClientId;
import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.Protocol;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.View;
import dev.quorate.core.client.ClientEffect;
import dev.quorate.core.message.Message;
import dev.quorate.core.message.Request;
import dev.quorate.core.message.RequestId;
import dev.quorate.core.message.Reservation;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.Notice;
import dev.quorate.core.smr.ProtocolStatus;
import dev.quorate.simulator.fault.Fault;
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.World;
import dev.quorate.simulator.observation.Exemption;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.NodeTiming;
import dev.quorate.simulator.observation.Observation;
import dev.quorate.simulator.observation.Tenures;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks {@code replaces-primary}: on a timely network, a correct client repeats one request or reservation only for a bounded time.
 * Then {@code f+1} correct replicas must have asked for a higher view, and so have left for it.
 *
 * <p>The bound is the sum below. {@code T} is the
 * view timeout, including the time for eight UIs, or in PBFT for eight of the plan's slowest signatures.
 * After a view change, it is twice the longest time that any correct replica was
 * prepared to wait for its last NEW-VIEW. The first six terms use the slowest clock, and other clients' load excuses only
 * queueing time.
 *
 * <ul>
 *   <li>3 {@code T}, or until no correct replica can be in a long tenure, if that is later: complaints count only after the
 *       primary's tenure.
 *   <li>3 configured timeouts: any primary can seem busy, and so get time to wind down.
 *   <li>{@code T}: the view may have to begin first.
 *   <li>4 {@code clientRetryMillis}, plus half of one per 16 KiB that the client has in flight or reserved: a client allows half
 *       a retry interval per call, forgives two more, and reviews its calls once per interval.
 *   <li>Three times what those bytes need beyond half the configured timeout, at {@code 500 KB/(n-1)} per
 *       {@code clientRetryMillis}; at most 15 configured timeouts: replicas allow for a very large call.
 *   <li>2 status intervals: replicas count time in ticks.
 *   <li>16 message delays, each with the longest queueing time: a client allows four round trips and measures one. Then its
 *       complaint and the view-change requests travel.
 *   <li>Twice the work for a window and a checkpoint, with a sync per part of a large state: a replica's own disk and service can
 *       hold up its view change.
 * </ul>
 *
 * <p>The wait begins at the first transmission, and the wait for a new request's turn is judged separately. Either restarts when
 * {@code f+1} correct replicas reach a higher view, a replica starts, an epoch begins or a fault ends, so endless changes of view
 * or epoch are left to {@code liveness}. It is not judged during temporary faults, or while client and replicas are in different
 * epochs.
 */
public final class PrimaryReplacementChecker {

    /** A client allows half a retry for a call, forgives two more, and reviews its calls once in a retry. */
    private static final int RETRIES_TO_COMPLAIN = 4;

    /** A client allows four round trips and measures one. Complaints, wishes and the messages that start a tenure take three more. */
    private static final int HOPS = 16;

    private static final int UIS_IN_TIMEOUT = 8;

    /** A replica estimates the time for a UI from so many. */
    private static final int UIS_IN_ESTIMATE = 3;

    /** A client allows another half retry for so many bytes in flight. */
    private static final long BYTES_PER_HALF_RETRY = 16 << 10;

    /** Replicas allow one retry for so many bytes on the primary's uplink. */
    private static final long UPLINK_BYTES_PER_RETRY = 500_000;
    /** A very large call is allowed the time for two batches and its own. */
    private static final int BATCHES_AHEAD = 3;
    /** Each of them gets at most so many view timeouts. */
    private static final int TIMEOUTS_FOR_BATCH = 5;

    private final World world;
    private final RunPlan plan;
    private final ClusterView cluster;
    private final Tenures tenures;

    /** When each request of a correct client was sent first. Looked up only, never iterated over. */
    private final Map<RequestId, Long> sent = new HashMap<>();

    /** When it first reserved a turn for each new request, since it last gave up a call. Looked up only. */
    private final Map<ClientId, Map<RequestId, Long>> reserved = new HashMap<>();

    /** How long each replica's last UIs took. */
    private final Map<ReplicaId, Deque<Long>> uiNanos = new TreeMap<>();

    // The largest request and the largest reservation of each correct client.
    private final Map<ClientId, Long> heaviestBytes = new TreeMap<>();
    private final Map<ClientId, Long> reservedBytes = new TreeMap<>();

    /** When a long tenure may last have been running at a correct replica. */
    private long longTenureNanos;

    /** The highest view that {@code f+1} correct replicas have reached. */
    private View view = View.ZERO;

    /** When that changed last, or a replica began a life or an epoch, or a client followed to an epoch. */
    private long sinceNanos;

    public PrimaryReplacementChecker(World world, RunPlan plan, ClusterView cluster, Tenures tenures) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
        this.tenures = tenures;
    }

    public void observe(Observation observation) {
        if (observation instanceof Observation.ClientHandled handled) {
            handled.effects().forEach(effect -> onEffect(effect, handled.config()));
        } else if (observation instanceof Observation.Began || observation instanceof Observation.ClientFollowed) {
            sinceNanos = world.now();
            view = View.ZERO;
        } else if (observation instanceof Observation.Handled handled
                && handled.event() instanceof Event.Certified ui) {
            Deque<Long> last = uiNanos.computeIfAbsent(handled.replica(), replica -> new ArrayDeque<>());
            last.add(ui.took().toNanos());
            if (last.size() > UIS_IN_ESTIMATE) {
                last.remove();
            }
        } else if (observation instanceof Observation.Handled handled && handled.event() instanceof Event.TimerFired) {
            onTimer(handled.replica());
        } else if (observation instanceof Observation.GaveUp gaveUp) {
            reserved.remove(gaveUp.client());
        } else if (observation instanceof Observation.Applied applied
                && applied.effect() instanceof Effect.Report report
                && (report.notice() instanceof Notice.ViewLeft || report.notice() instanceof Notice.ViewEntered)) {
            onView();
        }
    }

    private void onView() {
        cluster.correctReplicas().stream()
                .flatMap(replica -> replica.status().stream())
                .map(ProtocolStatus::view)
                .sorted(Comparator.reverseOrder())
                .skip(cluster.config().f())
                .findFirst()
                .filter(reached -> reached.compareTo(view) > 0)
                .ifPresent(reached -> {
                    view = reached;
                    sinceNanos = world.now();
                });
    }

    private void onTimer(ReplicaId machine) {
        if (tenures.mayBeInLongTenure(machine)
                && cluster.correctReplicas().stream()
                        .anyMatch(replica -> replica.id().equals(machine))) {
            longTenureNanos = world.now();
        }
    }

    private void onEffect(ClientEffect effect, ClusterConfig known) {
        Message message = effect instanceof ClientEffect.SendToAll all
                ? all.message().message()
                : effect instanceof ClientEffect.Send one ? one.message().message() : null;
        if (message instanceof Request question && question.id().isQuestion()) {
            Reservation.in(question).ifPresent(reservation -> onReserved(reservation, known));
        } else if (message instanceof Request request) {
            heaviestBytes.merge(request.client(), request.weight(), Math::max);
            judge(request.id(), sent.computeIfAbsent(request.id(), id -> world.now()), known);
        }
    }

    /** A client needs a turn to send bulk, and another one to repeat it. */
    private void onReserved(Reservation reservation, ClusterConfig known) {
        RequestId request = reservation.request();
        reservedBytes.merge(request.client(), (long) reservation.bytes(), Math::max);
        long first = sent.containsKey(request)
                ? sent.get(request)
                : reserved.computeIfAbsent(request.client(), client -> new HashMap<>())
                        .computeIfAbsent(request, id -> world.now());
        judge(request, first, known);
    }

    private void judge(RequestId request, long first, ClusterConfig known) {
        long waited = world.now() - Math.max(first, Math.max(sinceNanos, cluster.calmSinceNanos()));
        if (waited <= 0) {
            return;
        } else if (plan.has(Feature.ARBITRARY_HEURISTICS)) {
            world.exempt(Exemption.ARBITRARY_HEURISTICS);
            return;
        } else if (!areAllIn(known)) {
            world.exempt(Exemption.DIFFERENT_EPOCHS);
            return;
        }
        world.judged(Invariant.REPLACES_PRIMARY);
        long bound = boundNanos(known, request.client(), longTenureNanos - (world.now() - waited));
        if (waited > bound) {
            cluster.failUnlessExempt(Invariant.REPLACES_PRIMARY.violated("A correct client still sends " + request
                    + ". It has waited for " + waited / 1_000_000 + " ms on a timely network, and the bound is "
                    + bound / 1_000_000 + " ms. But no " + (known.f() + 1) + " correct replicas have left " + view
                    + "."));
        }
    }

    /** No view change helps a client or a replica that is in another epoch. */
    private boolean areAllIn(ClusterConfig known) {
        return cluster.correctReplicas().stream()
                .allMatch(replica -> replica.config()
                        .filter(own -> own.epoch().equals(known.epoch()))
                        .isPresent());
    }

    /** @param protectedNanos for how long after the wait began a long tenure may have been running */
    private long boundNanos(ClusterConfig config, ClientId client, long protectedNanos) {
        Limits limits = config.limits();
        long ui = uiNanos.values().stream()
                .flatMap(Deque::stream)
                .max(Comparator.naturalOrder())
                .orElse(0L);
        long configured = limits.period(Limit.VIEW_TIMEOUT).toNanos()
                + UIS_IN_TIMEOUT * (config.protocol() == Protocol.PBFT ? signatureNanos(limits) : ui);
        // A replica that has skipped a view may have doubled its timeout once more than its last timer shows.
        long timeout = cluster.correctReplicas().stream()
                .mapToLong(replica -> 2 * replica.viewTimeout().toNanos())
                .reduce(configured, Math::max);
        long inFlight = heaviestBytes.getOrDefault(client, 0L) * limits.get(Limit.REQUESTS_PER_SESSION)
                + reservedBytes.getOrDefault(client, 0L);
        long halfRetries = 2 * RETRIES_TO_COMPLAIN + inFlight / BYTES_PER_HALF_RETRY;
        long complaint = halfRetries * limits.period(Limit.CLIENT_RETRY).toNanos() / 2;
        long ticks = 2 * limits.period(Limit.STATUS_INTERVAL).toNanos();
        long links = HOPS * (plan.healed().minDelayNanos() + plan.healed().spreadNanos() + cluster.queueNanos());
        double slowestClock = plan.clockRates().stream().reduce(1.0, Math::max);
        long tenure = Math.max(protectedNanos, (long) (slowestClock * (Tenures.SHORT_TIMEOUTS * timeout)));
        long notice =
                Tenures.NOTICE_TIMEOUTS * limits.period(Limit.VIEW_TIMEOUT).toNanos();
        return tenure
                + (long) (slowestClock * (notice + timeout + complaint + ticks + nanosForSize(config, inFlight)))
                + links
                + 2 * ownWorkNanos(limits);
    }

    /** The highest estimate of its signer that a replica can hold. It outlasts the fault, and two outages in a row look like a slow signer. */
    private long signatureNanos(Limits limits) {
        boolean failsTwice = plan.faults().stream()
                        .filter(fault -> fault.kind() == Fault.Kind.FAILING_SIGNER)
                        .count()
                > 1;
        long slowest = plan.faults().stream()
                .filter(fault -> fault.kind() == Fault.Kind.SLOW_SIGNER)
                .mapToLong(Fault::strength)
                .reduce(0, Math::max);
        long most = limits.get(Limit.VIEW_TIMEOUT) / 2;
        return Duration.ofMillis(failsTwice ? most : Math.min(most, slowest)).toNanos();
    }

    /** What replicas allow a client whose own calls are very large. */
    private static long nanosForSize(ClusterConfig config, long bytes) {
        Limits limits = config.limits();
        long timeout = limits.period(Limit.VIEW_TIMEOUT).toNanos();
        long nanosPerByte = limits.period(Limit.CLIENT_RETRY).toNanos() * (config.n() - 1) / UPLINK_BYTES_PER_RETRY;
        // Replicas round half a timeout down to status intervals.
        long unexcused = timeout / 2 - limits.period(Limit.STATUS_INTERVAL).toNanos();
        return BATCHES_AHEAD * Math.max(0, Math.min(TIMEOUTS_FOR_BATCH * timeout, bytes * nanosPerByte - unexcused));
    }

    /** The longest that a replica's service and disk need for a window of batches and a checkpoint. */
    private long ownWorkNanos(Limits limits) {
        NodeTiming timing = plan.timing();
        return limits.get(Limit.WINDOW) * (timing.maxExecutionNanos() + timing.maxSyncNanos())
                + timing.maxSnapshotNanos()
                + timing.extraSnapshotNanos()
                + plan.stateParts() * timing.maxSyncNanos();
    }
}

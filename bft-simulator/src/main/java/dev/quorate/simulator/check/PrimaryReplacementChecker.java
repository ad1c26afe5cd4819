package dev.quorate.simulator.check;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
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
import dev.quorate.simulator.fault.Feature;
import dev.quorate.simulator.fault.RunPlan;
import dev.quorate.simulator.node.NodeTiming;
import dev.quorate.simulator.node.World;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks {@code replaces-primary}: on a timely network, a correct client sends one request again and again only for a bounded time.
 * Then {@code f+1} correct replicas must have asked for a higher view, and so have left for it. docs/internals/invariants.md derives the bound.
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
    /** On a full uplink, a call waits for two batches and its own. */
    private static final int BATCHES_AHEAD = 3;

    private final World world;
    private final RunPlan plan;
    private final ClusterView cluster;

    /** When each request of a correct client was sent first. Looked up only, never iterated over. */
    private final Map<RequestId, Long> sent = new HashMap<>();

    /** How long each replica's last UIs took. */
    private final Map<ReplicaId, Deque<Long>> uiNanos = new TreeMap<>();

    /** Of the requests of correct clients. */
    private long heaviestBytes;
    /** The largest request or reservation that a correct replica has received from anybody. */
    private long announcedBytes;

    /** The highest view that {@code f+1} correct replicas have reached. */
    private View view = View.ZERO;

    /** When that changed last, or a replica began a life or an epoch, or a client followed to an epoch. */
    private long sinceNanos;

    public PrimaryReplacementChecker(World world, RunPlan plan, ClusterView cluster) {
        this.world = world;
        this.plan = plan;
        this.cluster = cluster;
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
        } else if (observation instanceof Observation.Handled handled
                && handled.event() instanceof Event.Received received
                && received.message().message() instanceof Request request) {
            int reserved = request.id().isQuestion()
                    ? Reservation.in(request).map(Reservation::bytes).orElse(0)
                    : 0;
            announcedBytes = Math.max(announcedBytes, Math.max(reserved, request.weight()));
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

    private void onEffect(ClientEffect effect, ClusterConfig known) {
        Message message = effect instanceof ClientEffect.SendToAll all
                ? all.message().message()
                : effect instanceof ClientEffect.Send one ? one.message().message() : null;
        if (message instanceof Request question && question.id().isQuestion()) {
            // A client repeats bulk by a reservation.
            Reservation.in(question)
                    .map(Reservation::request)
                    .filter(sent::containsKey)
                    .ifPresent(id -> onSent(id, known));
        } else if (message instanceof Request request) {
            heaviestBytes = Math.max(heaviestBytes, request.weight());
            onSent(request.id(), known);
        }
    }

    private void onSent(RequestId request, ClusterConfig known) {
        long first = sent.computeIfAbsent(request, id -> world.now());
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
        if (waited > boundNanos(known)) {
            cluster.failUnlessExempt(Invariant.REPLACES_PRIMARY.violated("A correct client still sends " + request
                    + ". It has waited for " + waited / 1_000_000
                    + " ms on a timely network, and the bound is "
                    + boundNanos(known) / 1_000_000 + " ms. But no " + (known.f() + 1) + " correct replicas have left "
                    + view + "."));
        }
    }

    /** No view change helps a client or a replica that is in another epoch. */
    private boolean areAllIn(ClusterConfig known) {
        return cluster.correctReplicas().stream()
                .allMatch(replica -> replica.config()
                        .filter(own -> own.epoch().equals(known.epoch()))
                        .isPresent());
    }

    private long boundNanos(ClusterConfig config) {
        Limits limits = config.limits();
        long ui = uiNanos.values().stream()
                .flatMap(Deque::stream)
                .max(Comparator.naturalOrder())
                .orElse(0L);
        long configured = limits.period(Limit.VIEW_TIMEOUT).toNanos() + UIS_IN_TIMEOUT * ui;
        // A replica that has skipped a view may have doubled its timeout once more than its last timer shows.
        long timeout = cluster.correctReplicas().stream()
                .mapToLong(replica -> 2 * replica.viewTimeout().toNanos())
                .reduce(configured, Math::max);
        long tenure = TenureChecker.TIMEOUTS * timeout;
        long inFlight = heaviestBytes * limits.get(Limit.REQUESTS_PER_SESSION);
        long halfRetries = 2 * RETRIES_TO_COMPLAIN + inFlight / BYTES_PER_HALF_RETRY;
        long complaint = halfRetries * limits.period(Limit.CLIENT_RETRY).toNanos() / 2;
        long nanosPerByte = limits.period(Limit.CLIENT_RETRY).toNanos() * (config.n() - 1) / UPLINK_BYTES_PER_RETRY;
        long turns = config.clients().size() * inFlight * nanosPerByte;
        long largest = Math.min(announcedBytes, limits.get(Limit.MAX_OPERATION_BYTES));
        long uplink = largest > BYTES_PER_HALF_RETRY ? configured / 2 + BATCHES_AHEAD * largest * nanosPerByte : 0;
        long ticks = 2 * limits.period(Limit.STATUS_INTERVAL).toNanos();
        long links = HOPS * (plan.healed().minDelayNanos() + plan.healed().spreadNanos() + cluster.queueNanos());
        double slowestClock = plan.clockRates().stream().reduce(1.0, Math::max);
        return (long) (slowestClock * (tenure + timeout + complaint + ticks + uplink))
                + links
                + 2 * ownWorkNanos(limits)
                + turns;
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

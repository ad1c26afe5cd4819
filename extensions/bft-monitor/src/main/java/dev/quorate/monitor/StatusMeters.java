package dev.quorate.monitor;

import dev.quorate.core.ClusterConfig;
import dev.quorate.core.ClusterHealth;
import dev.quorate.core.Epoch;
import dev.quorate.core.Limit;
import dev.quorate.core.MapStatistics;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaHealth;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.runtime.Release;
import dev.quorate.core.storage.DiskUse;
import dev.quorate.transport.NettyRuntime;
import dev.quorate.transport.metrics.ReplicaMetrics;
import dev.quorate.usig.UsigBudget;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;

/** The meters that are read from a replica's status, configuration and counters. Thread-safe. */
final class StatusMeters {
    /** For this long, one status serves all meters, so that those of a scrape agree with each other. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final MeterRegistry registry;
    private final Replica replica;

    // Guarded by this.
    private ReplicaStatus status;
    private long statusNanos;

    StatusMeters(MeterRegistry registry, Replica replica) {
        this.registry = registry;
        this.replica = replica;
    }

    void register() {
        health();
        clock();
        versions();
        positions();
        map();
        disk();
        traffic();
        load();
        view();
        service();
        usig();
    }

    private void health() {
        gauge(
                "quorate.ready",
                "1 while the replica is ready",
                () -> flag(status().health().isReady()));
        for (ReplicaHealth health : EnumSet.complementOf(
                EnumSet.of(ReplicaHealth.NO_ANSWER, ReplicaHealth.DISPUTED, ReplicaHealth.UNKNOWN))) {
            Gauge.builder("quorate.health", () -> flag(status().health() == health))
                    .description("1 for the replica's current health state, otherwise 0")
                    .tag("state", health.label())
                    .register(registry);
        }
        gauge(
                "quorate.may.stop",
                "1 while /may-stop succeeds, because a quorum of the other replicas is working",
                () -> flag(ClusterHealth.mayStop(cluster(), status())));
        gauge(
                "quorate.working.peers",
                "Peers that are heard, vote and keep up",
                () -> status().workingPeers().size());
        gauge(
                "quorate.connected.replicas",
                "Connected replicas",
                () -> status().connectedReplicas().size());
        gauge("quorate.connected.clients", "Connected clients", () -> status().connectedClients());
        gauge(
                "quorate.rejoining",
                "1 while the replica is rejoining after losing its store",
                () -> flag(status().rejoining().isPresent()));
        gauge(
                "quorate.faulty.replicas",
                "Peers detected misbehaving in the past hour. Trust it if more than f replicas agree",
                () -> status().faulty().size());
        gauge("quorate.replicas", "Replicas in the cluster", () -> cluster().n());
        gauge(
                "quorate.quorum",
                "Replicas needed for a quorum",
                () -> cluster().protocol().quorum(cluster().n()));
        gauge(
                "quorate.tolerated.faults",
                "Faulty replicas that the cluster tolerates; with a software USIG, they may only crash",
                () -> cluster().f());
    }

    private void clock() {
        gauge(
                "quorate.clock.offset.seconds",
                "How far the replica's clock is ahead of its peers' clocks; NaN with too few peers",
                () -> status().details()
                        .clockOffset()
                        .map(offset -> offset.toMillis() / 1e3)
                        .orElse(Double.NaN));
        gauge(
                "quorate.clock.tolerance.seconds",
                "Clock offset beyond which the replica cannot vote: maxClockSkewMillis",
                () -> cluster().limits().get(Limit.MAX_CLOCK_SKEW) / 1e3);
    }

    private void versions() {
        gauge("quorate.epoch", "Reconfigurations: the 2 in epoch 2.1", () -> (double) Epoch.numberOf(status().epoch()));
        gauge("quorate.epoch.renewals", "Rejoins since the last reconfiguration: the 1 in epoch 2.1", () ->
                (double) Epoch.renewalsOf(status().epoch()));
        gauge(
                "quorate.level",
                "The cluster's feature level",
                () -> cluster().versions().level());
        gauge(
                "quorate.level.newest",
                "Newest feature level that the replica supports",
                () -> status().supported().newestLevel());
        gauge(
                "quorate.service.version",
                "The cluster's service version",
                () -> cluster().versions().service());
        gauge(
                "quorate.service.version.newest",
                "Newest service version that the replica can run",
                () -> status().supported().newestService());
        Gauge.builder("quorate.build.info", () -> 1)
                .description("1, labelled with the release of Quorate")
                .tag("release", Release.number())
                .register(registry);
    }

    private void positions() {
        gauge("quorate.view", "The replica's current view", () ->
                (double) status().view().number());
        gauge(
                "quorate.primary",
                "1 while the replica is the primary",
                () -> flag(status().primary().equals(replica.id())));
        gauge("quorate.ordered", "Highest position with a proposal", () ->
                (double) status().ordered().value());
        gauge("quorate.executed", "Last position executed", () ->
                (double) status().executed().value());
        gauge("quorate.stable", "Position of the last stable checkpoint", () ->
                (double) status().stable().value());
        gauge("quorate.requests.pending", "Requests awaiting ordering or execution", () -> status().pendingRequests());
        gauge(
                "quorate.state.fetching",
                "1 while the replica is receiving a state transfer",
                () -> flag(status().fetchingState()));
    }

    /** All are 0 for a service that has no map. */
    private void map() {
        gauge("quorate.map.entries", "Map entries at the last checkpoint", () -> ofMap(MapStatistics::entries));
        gauge(
                "quorate.map.bytes",
                "Size of all keys and values at the last checkpoint",
                () -> ofMap(MapStatistics::bytes));
        gauge("quorate.map.damaged", "1 while the map awaits repair", () -> ofMap(map -> flag(map.isDamaged())));
        mapCounter("quorate.map.damages", "How often the map was found damaged or missing", MapStatistics::damages);
        mapCounter(
                "quorate.map.fetched.bytes",
                "Map bytes fetched from peers. A new replica fetches somewhat more than the map's size",
                MapStatistics::fetchedBytes);
        mapCounter("quorate.map.served.bytes", "Map bytes read for peers", MapStatistics::servedBytes);
        mapCounter("quorate.map.salvaged.bytes", "Bytes salvaged from a damaged map", MapStatistics::salvagedBytes);
        mapCounter("quorate.map.scrubbed.bytes", "Map bytes checked in the background", MapStatistics::scrubbedBytes);
        mapCounter("quorate.map.scrub.rounds", "How often the whole map was checked", MapStatistics::scrubRounds);
    }

    /** The sizes are not a number if the store cannot tell, so that no alert fires. */
    private void disk() {
        gauge("quorate.store.bytes", "Size of the store's files", () -> ofDisk(DiskUse::usedBytes));
        gauge("quorate.disk.free.bytes", "Free space on the store's disk", () -> ofDisk(DiskUse::freeBytes));
        gauge(
                "quorate.disk.needed.bytes",
                "Free space that the replica needs to start and to delete data",
                () -> ofDisk(DiskUse::neededBytes));
        gauge(
                "quorate.map.released.trees",
                "Old map versions awaiting deletion",
                () -> metrics().disk().releasedTrees());
    }

    private double ofDisk(ToDoubleFunction<DiskUse> value) {
        return metrics().disk().use().map(value::applyAsDouble).orElse(Double.NaN);
    }

    private void traffic() {
        counter("quorate.requests.executed", "Requests executed", ReplicaMetrics::requestsExecuted);
        counter("quorate.batches", "Batches committed", ReplicaMetrics::batchesCommitted);
        counter("quorate.signatures", "Signatures verified", ReplicaMetrics::signaturesVerified);
        counter("quorate.received.bytes", "Bytes received from members", ReplicaMetrics::bytesReceived);
        counter("quorate.sent.bytes", "Bytes sent to members", ReplicaMetrics::bytesSent);
        counter("quorate.received.messages", "Messages received from members", ReplicaMetrics::framesReceived);
        counter("quorate.sent.messages", "Messages sent to members", ReplicaMetrics::framesSent);
        counter(
                "quorate.dropped.messages",
                "Messages dropped because a peer reads too slowly",
                ReplicaMetrics::framesDropped);
        counter("quorate.equivocations", "Contradictions signed by peers", ReplicaMetrics::equivocations);
        counter(
                "quorate.checkpoint.stalls",
                "Times execution stopped for lack of a stable checkpoint",
                ReplicaMetrics::checkpointStalls);
        for (RejectionReason reason : RejectionReason.values()) {
            FunctionCounter.builder(
                            "quorate.rejected.messages",
                            this,
                            meters -> metrics().rejections().get(reason))
                    .description(
                            "Rejected messages and connections. DUPLICATE and QUOTA_EXCEEDED are normal under load,"
                                    + " as are WRONG_VIEW, WRONG_EPOCH and OUT_OF_WINDOW during catch-up."
                                    + " Most other reasons mean a faulty or misconfigured member")
                    .tag("reason", reason.name())
                    .register(registry);
        }
    }

    private void load() {
        gauge(
                "quorate.link.busy.ratio",
                "Fraction of time spent receiving on the busiest link from a peer",
                () -> busiestLink().map(Map.Entry::getValue).orElse(0.0));
        gauge(
                "quorate.link.busiest.peer",
                "The id of the replica that sends on the busiest link; NaN if none is busy",
                () -> busiestLink().map(link -> (double) link.getKey().value()).orElse(Double.NaN));
        gauge(
                "quorate.reservations.waiting",
                "Reservations waiting to send large requests. Staying above 0 on the primary means overload",
                () -> NettyRuntime.load(replica).waitingReservations());
    }

    private void view() {
        gauge(
                "quorate.view.timeout.seconds",
                "How long the primary may be silent. It doubles while work is stuck",
                () -> NettyRuntime.view(replica).timeout().toMillis() / 1_000.0);
        gauge(
                "quorate.primaries.rotating",
                "1 while replicas take turns to lead because clients complain under every primary",
                () -> NettyRuntime.view(replica).isRotating() ? 1 : 0);
    }

    private Optional<Map.Entry<ReplicaId, Double>> busiestLink() {
        return NettyRuntime.load(replica).linkBusyRatios().entrySet().stream()
                .filter(link -> link.getValue() > 0)
                .max(Map.Entry.comparingByValue());
    }

    private void service() {
        Set<Limit> quotas = EnumSet.of(Limit.QUOTA_MIB); // So that every replica exports the metric.
        quotas.addAll(NettyRuntime.service(replica).quotaRatios().keySet());
        for (Limit limit : quotas) {
            Gauge.builder(
                            "quorate.quota.used.ratio",
                            () -> NettyRuntime.service(replica).quotaRatios().getOrDefault(limit, 0.0))
                    .description("Highest fraction of a quota used by any client")
                    .tag("limit", limit.configName())
                    .register(registry);
            Gauge.builder(
                            "quorate.quota.remaining",
                            () -> Optional.ofNullable(NettyRuntime.service(replica)
                                            .quotaForecasts()
                                            .get(limit))
                                    .map(time -> (double) time.toSeconds())
                                    .orElse(Double.POSITIVE_INFINITY))
                    .description("Time until a client fills a quota at its present rate, or +Inf")
                    .baseUnit("seconds")
                    .tag("limit", limit.configName())
                    .register(registry);
        }
        FunctionCounter.builder("quorate.timers.failed", this, meters ->
                        (double) NettyRuntime.service(replica).failedTimers())
                .description("Failures of timer handlers, including retries")
                .register(registry);
        gauge(
                "quorate.timers.paused",
                "1 while timers are paused",
                () -> flag(cluster().limits().get(Limit.TIMERS_PER_BATCH) == 0));
    }

    /** The counters are 0 in PBFT. */
    private void usig() {
        counter("quorate.usig.uis", "Message certificates (UIs) created by the USIG", all ->
                (double) all.usig().uis());
        counter(
                "quorate.usig.seconds",
                "Time spent creating UIs; at a rate near 1, the USIG limits throughput. Software USIGs are timed only if synced",
                all -> all.usig().time().toNanos() / 1e9);
        counter("quorate.usig.writes", "Writes that wear out the USIG's device", all ->
                (double) all.usig().writes());
        budget(
                "quorate.usig.budget.uis",
                "UIs left in the write budget; negative while the reserve is in use",
                UsigBudget::left);
        budget("quorate.usig.burst.uis", "UIs in a full write budget", UsigBudget::burst);
    }

    private void budget(String name, String description, ToDoubleFunction<UsigBudget> value) {
        gauge(
                name,
                description,
                () -> metrics().usig().budget().map(value::applyAsDouble).orElse(Double.NaN));
    }

    private void gauge(String name, String description, DoubleSupplier value) {
        Gauge.builder(name, value::getAsDouble).description(description).register(registry);
    }

    private void counter(String name, String description, ToDoubleFunction<ReplicaMetrics> value) {
        FunctionCounter.builder(name, this, meters -> value.applyAsDouble(metrics()))
                .description(description)
                .register(registry);
    }

    private void mapCounter(String name, String description, ToDoubleFunction<MapStatistics> value) {
        FunctionCounter.builder(name, this, meters -> ofMap(value))
                .description(description)
                .register(registry);
    }

    private static int flag(boolean isSet) {
        return isSet ? 1 : 0;
    }

    private double ofMap(ToDoubleFunction<MapStatistics> value) {
        return status().map().map(value::applyAsDouble).orElse(0.0);
    }

    private ClusterConfig cluster() {
        return replica.cluster();
    }

    private ReplicaMetrics metrics() {
        return NettyRuntime.metrics(replica);
    }

    private synchronized ReplicaStatus status() {
        long now = System.nanoTime();
        if (status == null || now - statusNanos > FRESH_NANOS) {
            status = replica.recentStatus();
            statusNanos = now;
        }
        return status;
    }
}

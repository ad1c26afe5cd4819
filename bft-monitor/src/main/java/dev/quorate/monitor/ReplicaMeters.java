package dev.quorate.monitor;

import dev.quorate.core.MapStatistics;
import dev.quorate.core.RejectionReason;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.ReplicaStatus;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.transport.NettyRuntime;
import dev.quorate.transport.metrics.ReplicaMetrics;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;

/**
 * The metrics of one replica in a Micrometer registry: that of Spring Boot, say, or the one of a {@link ReplicaEndpoint}.
 *
 * <pre>{@code
 * ReplicaMeters meters = new ReplicaMeters(registry);
 * Replica replica = folder.start(0, service, builder -> builder.listener(meters));
 * meters.watch(replica);
 * }</pre>
 *
 * <p>Without {@code builder.listener(meters)} there are no times, and no events such as view changes.
 */
public final class ReplicaMeters implements ReplicaListener {
    /** Requests whose times are being taken. The times of others are left out. */
    private static final int MAX_REQUESTS = 10_000;
    /** So long one answer of the replica serves all meters. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final MeterRegistry registry;
    private final Timer ordering;
    private final Timer execution;
    private final Timer transfer;
    private final Counter transferredBytes;
    private final Counter viewChanges;
    private final Counter suspicions;
    private final Counter divergences;
    /** When each request arrived, and then when it was ordered. Only the listener's thread uses it. */
    private final Map<RequestKey, Long> since = new LinkedHashMap<>();

    /** Registers what the replica's listener is told. */
    public ReplicaMeters(MeterRegistry registry) {
        this.registry = registry;
        ordering = timer("quorate.request.ordering", "From a request's arrival until it has its place in the order");
        execution = timer("quorate.request.execution", "From then until its result has been sent");
        transfer = timer("quorate.state.transfer", "State transfers from other replicas");
        transferredBytes = counter("quorate.state.transfer.bytes", "Bytes of states that were fetched");
        viewChanges = counter("quorate.view.changes", "Views that the replica has entered");
        suspicions = counter("quorate.suspicions", "How often the replica found fault with a peer");
        divergences = counter("quorate.divergences", "How often its state differed from the quorum's: look into it");
    }

    /** The same store, whose times are taken: {@code builder.storage(meters.timed(FileStore.in(directory)))}. */
    public StoreProvider timed(StoreProvider stores) {
        Timer appends = timer("quorate.store.append", "Until votes and proposals are on the disk, for a group of them");
        Timer checkpoints = timer("quorate.checkpoint.write", "Until the state of a checkpoint is on the disk");
        return owner -> {
            OpenedStore opened = stores.open(owner);
            return new OpenedStore(new TimedStore(opened.store(), appends, checkpoints), opened.recovered());
        };
    }

    private Timer timer(String name, String description) {
        return Timer.builder(name)
                .description(description)
                .serviceLevelObjectives(
                        Duration.ofMillis(1),
                        Duration.ofMillis(3),
                        Duration.ofMillis(10),
                        Duration.ofMillis(30),
                        Duration.ofMillis(100),
                        Duration.ofMillis(300),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(10))
                .register(registry);
    }

    private Counter counter(String name, String description) {
        return Counter.builder(name).description(description).register(registry);
    }

    // --- what the replica says when it is asked

    /** Registers what a replica counts, and where it stands. Once. */
    public void watch(Replica replica) {
        Latest latest = new Latest(replica);
        gauge(
                latest,
                "quorate.view",
                "The view that the replica is in",
                status -> status.view().number());
        gauge(
                latest,
                "quorate.primary",
                "Whether it is the primary",
                status -> status.primary().equals(status.replica()) ? 1 : 0);
        gauge(
                latest,
                "quorate.ordered",
                "Highest sequence number with a proposal",
                status -> status.ordered().value());
        gauge(
                latest,
                "quorate.executed",
                "Last sequence number executed",
                status -> status.executed().value());
        gauge(
                latest,
                "quorate.stable",
                "Last stable checkpoint",
                status -> status.stable().value());
        gauge(latest, "quorate.requests.pending", "Requests that wait", ReplicaStatus::pendingRequests);
        gauge(
                latest,
                "quorate.connected.replicas",
                "Other replicas with a channel",
                status -> status.connectedReplicas().size());
        gauge(latest, "quorate.connected.clients", "Clients with a channel", ReplicaStatus::connectedClients);
        gauge(
                latest,
                "quorate.rejoining",
                "1 while it has lost its memory and does not vote",
                status -> status.rejoining().isPresent() ? 1 : 0);
        gauge(
                latest,
                "quorate.faulty.replicas",
                "Replicas caught at a lie within the last hour",
                status -> status.faulty().size());
        watchState(latest);

        count(replica, "quorate.requests.executed", "Requests executed", ReplicaMetrics::requestsExecuted);
        count(
                replica,
                "quorate.batches",
                "Batches that got their place in the order",
                ReplicaMetrics::batchesCommitted);
        count(replica, "quorate.signatures", "Signatures verified", ReplicaMetrics::signaturesVerified);
        count(replica, "quorate.received.bytes", "Bytes received from members", ReplicaMetrics::bytesReceived);
        count(replica, "quorate.sent.bytes", "Bytes sent", ReplicaMetrics::bytesSent);
        count(replica, "quorate.received.messages", "Messages received from members", ReplicaMetrics::framesReceived);
        count(replica, "quorate.sent.messages", "Messages sent", ReplicaMetrics::framesSent);
        count(
                replica,
                "quorate.dropped.messages",
                "Messages dropped: a peer reads too slowly",
                ReplicaMetrics::framesDropped);
        count(replica, "quorate.equivocations", "Proofs that a replica is faulty", ReplicaMetrics::equivocations);
        count(
                replica,
                "quorate.checkpoint.stalls",
                "How often no checkpoint became stable",
                ReplicaMetrics::checkpointStalls);
        for (RejectionReason reason : RejectionReason.values()) {
            FunctionCounter.builder(
                            "quorate.rejected.messages",
                            replica,
                            from -> NettyRuntime.metrics(from).rejections().get(reason))
                    .description("Messages and connections that were refused")
                    .tag("reason", reason.name())
                    .register(registry);
        }
    }

    /** The meters of the map are 0 for a service that has none. */
    private void watchState(Latest latest) {
        gauge(
                latest,
                "quorate.state.fetching",
                "1 while a state transfer to it runs",
                status -> status.fetchingState() ? 1 : 0);
        gauge(latest, "quorate.map.entries", "Entries at the last checkpoint", ofMap(MapStatistics::entries));
        gauge(latest, "quorate.map.bytes", "Length of all keys and values then", ofMap(MapStatistics::bytes));
        gauge(latest, "quorate.map.damaged", "1 while it waits for a repair", ofMap(map -> map.isDamaged() ? 1 : 0));
        count(latest, "quorate.map.damages", "How often the map was found damaged or missing", MapStatistics::damages);
        count(latest, "quorate.map.fetched.bytes", "Bytes of nodes from peers", MapStatistics::fetchedBytes);
        count(latest, "quorate.map.served.bytes", "Bytes of nodes read for peers", MapStatistics::servedBytes);
        count(
                latest,
                "quorate.map.salvaged.bytes",
                "Bytes of nodes from a damaged engine",
                MapStatistics::salvagedBytes);
        count(latest, "quorate.map.scrubbed.bytes", "Bytes checked in the background", MapStatistics::scrubbedBytes);
        count(latest, "quorate.map.scrub.rounds", "How often the whole map was checked", MapStatistics::scrubRounds);
    }

    private static ToDoubleFunction<ReplicaStatus> ofMap(ToDoubleFunction<MapStatistics> value) {
        return status -> status.map().map(value::applyAsDouble).orElse(0.0);
    }

    /** The registry refers to {@code latest} weakly here; the gauges keep it alive. */
    private void count(Latest latest, String name, String description, ToDoubleFunction<MapStatistics> value) {
        FunctionCounter.builder(name, latest, from -> ofMap(value).applyAsDouble(from.status()))
                .description(description)
                .register(registry);
    }

    private void gauge(Latest latest, String name, String description, ToDoubleFunction<ReplicaStatus> value) {
        Gauge.builder(name, latest, from -> value.applyAsDouble(from.status()))
                .description(description)
                .strongReference(true)
                .register(registry);
    }

    private void count(Replica replica, String name, String description, ToDoubleFunction<ReplicaMetrics> value) {
        FunctionCounter.builder(name, replica, from -> value.applyAsDouble(NettyRuntime.metrics(from)))
                .description(description)
                .register(registry);
    }

    /** Asks the replica once for all meters that are read together. */
    private static final class Latest {
        private final Replica replica;
        private ReplicaStatus status;
        private long at;

        Latest(Replica replica) {
            this.replica = replica;
        }

        synchronized ReplicaStatus status() {
            long now = System.nanoTime();
            if (status == null || now - at > FRESH_NANOS) {
                status = replica.status();
                at = now;
            }
            return status;
        }
    }

    // --- what it tells its listener

    @Override
    public void requestReceived(RequestKey request) {
        if (since.size() >= MAX_REQUESTS) {
            since.clear(); // Requests that were dropped, or executed while this replica caught up.
        }
        since.putIfAbsent(request, System.nanoTime());
    }

    @Override
    public void requestOrdered(RequestKey request, SequenceNumber sequenceNumber) {
        long now = System.nanoTime();
        Long arrived = since.replace(request, now);
        if (arrived != null) {
            ordering.record(now - arrived, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void requestExecuted(RequestKey request, SequenceNumber sequenceNumber) {
        Long ordered = since.remove(request);
        if (ordered != null) {
            execution.record(System.nanoTime() - ordered, TimeUnit.NANOSECONDS);
        }
    }

    @Override
    public void viewChanged(View view, ReplicaId primary) {
        viewChanges.increment();
    }

    @Override
    public void peerSuspected(ReplicaId peer, String reason) {
        suspicions.increment();
    }

    @Override
    public void stateTransferFinished(SequenceNumber target, long bytes, Duration duration) {
        transfer.record(duration);
        transferredBytes.increment((double) bytes);
    }

    @Override
    public void diverged(SequenceNumber sequenceNumber) {
        divergences.increment();
    }
}

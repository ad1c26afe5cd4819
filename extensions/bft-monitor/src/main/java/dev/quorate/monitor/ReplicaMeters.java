package dev.quorate.monitor;

import dev.quorate.core.ClientId;
import dev.quorate.core.NamedCall;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import dev.quorate.transport.NettyRuntime;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Publishes one replica's metrics to a Micrometer registry, such as Spring Boot's or that of a {@link ReplicaEndpoint}.
 *
 * <pre>{@code
 * ReplicaMeters meters = new ReplicaMeters(registry);
 * Replica replica = folder.start(0, service, builder -> builder.listener(meters));
 * meters.watch(replica);
 * }</pre>
 *
 * <p>Without {@code builder.listener(meters)}, neither timings nor events such as view changes are recorded.
 */
public final class ReplicaMeters implements ReplicaListener.NonBlocking {
    /** The maximum number of requests being timed at once. */
    private static final int MAX_REQUESTS = 10_000;

    /** A byte-level service may take its methods' names from clients. Further ones count as unnamed. */
    private static final int MAX_METHODS = 500;

    private final MeterRegistry registry;
    private final Map<String, Timer> calls = new ConcurrentHashMap<>();
    private final Timer ordering;
    private final Timer execution;
    private final Timer transfer;
    private final Counter transferredBytes;
    private final Counter viewChanges;
    private final Counter suspicions;
    private final Counter complaints;
    private final Counter divergences;
    /** When each request arrived, and then when it was ordered. Only the listener's calls use it. */
    private final Map<RequestKey, Long> since = new LinkedHashMap<>();

    /** Creates the listener and registers the meters that it updates. */
    public ReplicaMeters(MeterRegistry registry) {
        this.registry = registry;
        ordering = timer("quorate.request.ordering", "Time from a request's arrival until it is ordered");
        execution = timer("quorate.request.execution", "Time from ordering a request until its reply is sent");
        transfer = timer("quorate.state.transfer", "Duration of state transfers from peers");
        transferredBytes = counter("quorate.state.transfer.bytes", "Bytes fetched by state transfers");
        viewChanges = counter("quorate.view.changes", "Views entered. Most epochs begin with a view change");
        suspicions = counter("quorate.suspicions", "Times a peer was suspected, such as a slow primary");
        complaints = counter(
                "quorate.complaints", "Complaints of slow calls, once per client and view. The log names the client");
        divergences = counter("quorate.divergences", "Times the replica's state differed from the quorum's");
    }

    /** Wraps a store to measure its write times: {@code builder.storage(meters.timed(FileStore.in(directory)))}. */
    public StoreProvider timed(StoreProvider stores) {
        Timer appends = timer("quorate.store.append", "Time to write a group of votes and proposals to disk");
        Timer checkpoints = timer("quorate.checkpoint.write", "Time to write a checkpoint to disk");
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

    /** Registers the replica's counters and status gauges. Call this only once. Reading the meters never waits for the replica. */
    public void watch(Replica replica) {
        new StatusMeters(registry, replica).register();
        calls.put("", callTimer("")); // So that every replica exports the metric.
        NettyRuntime.timeCalls(replica, this::onCallEnded);
    }

    private void onCallEnded(String method, long nanos) {
        boolean isNamed = calls.containsKey(method)
                || (calls.size() < MAX_METHODS && method.length() <= NamedCall.LONGEST_METHOD);
        calls.computeIfAbsent(isNamed ? method : "", this::callTimer).record(nanos, TimeUnit.NANOSECONDS);
    }

    private Timer callTimer(String method) {
        return Timer.builder("quorate.call")
                .description("Time that the service spends in a call, a timer or a fast read")
                .tag("method", method)
                .register(registry);
    }

    // --- listener events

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
    public void clientComplained(ClientId client) {
        complaints.increment();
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

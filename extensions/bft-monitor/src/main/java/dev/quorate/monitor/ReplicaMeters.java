package dev.quorate.monitor;

import dev.quorate.core.ClientId;
import dev.quorate.core.Replica;
import dev.quorate.core.ReplicaId;
import dev.quorate.core.ReplicaListener;
import dev.quorate.core.SequenceNumber;
import dev.quorate.core.View;
import dev.quorate.core.storage.OpenedStore;
import dev.quorate.core.storage.StoreProvider;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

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
public final class ReplicaMeters implements ReplicaListener.NonBlocking {
    /** Requests whose times are being taken. The times of others are left out. */
    private static final int MAX_REQUESTS = 10_000;

    private final MeterRegistry registry;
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

    /** Registers what the replica's listener is told. */
    public ReplicaMeters(MeterRegistry registry) {
        this.registry = registry;
        ordering = timer("quorate.request.ordering", "From a request's arrival until it has its place in the order");
        execution = timer("quorate.request.execution", "From then until its result has been sent");
        transfer = timer("quorate.state.transfer", "State transfers from other replicas");
        transferredBytes = counter("quorate.state.transfer.bytes", "Bytes of states that were fetched");
        viewChanges = counter("quorate.view.changes", "Views that the replica has entered");
        suspicions = counter("quorate.suspicions", "How often the replica found fault with a peer");
        complaints = counter("quorate.complaints", "Clients that complained of slow calls, once in each view");
        divergences = counter("quorate.divergences", "How often its state differed from the quorum's: look into it");
    }

    /** Wraps a store, so that its times are measured: {@code builder.storage(meters.timed(FileStore.in(directory)))}. */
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

    /** Registers what a replica counts, and where it stands. Once. Reading the meters never waits for the replica. */
    public void watch(Replica replica) {
        new StatusMeters(registry, replica).register();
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

package dev.quorate.objects.tools;

import dev.quorate.core.service.LogText;
import dev.quorate.objects.codec.Codec;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Taken;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A queue shared by all clients. An item belongs to one client at a time, and stays until that client marks it done. If the
 * client's process ends first, another client gets the item. Each item is therefore processed at least once, and by two clients
 * at a time only if a lease has expired. Thread-safe.
 *
 * <pre>{@code
 * record Job(String customer, LocalDate month) {}
 *
 * WorkQueue<Job> jobs = tools.queue("jobs", Job.class);
 * jobs.put(new Job("ann", LocalDate.of(2027, 1, 1)));
 *
 * try (WorkItem<Job> item = jobs.take(Duration.ofMinutes(1))) {
 *     bill(item.value());
 *     item.done();
 * }
 * }</pre>
 *
 * @param <T> a record, or another type that can be encoded
 */
public final class WorkQueue<T> {
    private static final Logger LOG = LoggerFactory.getLogger(WorkQueue.class);

    private final Caller caller;
    private final ObjectId id;
    private final Typed<T> type;

    WorkQueue(Caller caller, ObjectId id, Codec<T> codec) {
        this.caller = caller;
        this.id = id;
        this.type = new Typed<>(caller.client(), id, codec);
    }

    /**
     * Adds an item at the end. After an exception whose outcome is unknown, the item may have been added.
     *
     * @throws IllegalArgumentException if the queue has a type that this client cannot read
     */
    public void put(T value) {
        byte[] item = type.encode(value);
        Caller.join(() -> type.send(use -> caller.send(calls -> calls.enqueue(use, item))));
    }

    /**
     * Waits for an item, and takes the first. An item that this client cannot read is {@linkplain #rejected set aside}.
     *
     * @param lease how long the client has to finish the item, unless the lease is renewed
     * @throws IllegalArgumentException if the queue has a type that this client cannot read
     */
    public WorkItem<T> take(Duration lease) throws InterruptedException {
        return poll(lease, Toolbox.FOREVER).orElseThrow();
    }

    /** Takes the first item, waiting up to {@code wait} as {@link Permits#tryAcquire} does. Returns empty if there was none. */
    public Optional<WorkItem<T>> poll(Duration lease, Duration wait) throws InterruptedException {
        long deadline = caller.waiter().deadline(wait);
        Duration left = wait;
        do {
            Optional<Lease> held = new Line(caller, type.use(), Optional.of(type), lease).await(left);
            if (held.isEmpty()) {
                return Optional.empty();
            }
            try {
                return Optional.of(
                        new WorkItem<>(held.get(), type.decode(held.get().item())));
            } catch (IllegalArgumentException e) {
                reject(caller, id, held.get().ticket(), e);
            }
            left = Duration.ofNanos(deadline - caller.waiter().now());
        } while (caller.waiter().now() < deadline + Line.GRACE);
        return Optional.empty();
    }

    /** Rejects the item asynchronously. If its lease expires first, it is redelivered. */
    static void reject(Caller caller, ObjectId id, UUID ticket, RuntimeException cause) {
        LOG.warn(
                LogText.of("Set aside an item of the " + id
                        + " that this client cannot read: see WorkQueue.retryRejected"),
                LogText.of(cause));
        var _ = caller.releases().send(new Releases.Release(id, ticket, ToolboxCalls.ANY, Fate.REJECTED));
    }

    /** Returns the number of waiting items, excluding those in progress and those set aside. */
    public long size() {
        return caller.read(calls -> calls.line(id)).free();
    }

    /**
     * Returns the number of items set aside because the client that took them could not read them. That client logged a warning
     * for each.
     */
    public long rejected() {
        return caller.read(calls -> calls.line(id)).rejected();
    }

    /** Puts the {@link #rejected} items back in their places in the queue, for clients that can read them. Returns their number. */
    public long retryRejected() {
        return takeRejected(true);
    }

    /** Deletes the {@link #rejected} items. Returns their number. */
    public long discardRejected() {
        return takeRejected(false);
    }

    /** Stops after as many as there were, because other clients may reject them again meanwhile. */
    private long takeRejected(boolean retries) {
        List<Taken> steps = new ArrayList<>();
        return caller.inSteps(true, () -> {
            steps.add(caller.call(calls -> calls.takeRejected(id, retries)));
            long count = steps.stream().mapToLong(Taken::count).sum();
            boolean isDone = steps.getLast().left() == 0
                    || count >= steps.getFirst().count() + steps.getFirst().left();
            return isDone ? Optional.of(count) : Optional.empty();
        });
    }

    /** Returns the access control for this queue. */
    public Ownership ownership() {
        return new Ownership(caller, type.use());
    }
}

package dev.quorate.objects.tools;

import dev.quorate.objects.codec.Codec;
import java.time.Duration;
import java.util.Optional;

/**
 * A queue shared by all clients. An item belongs to one client at a time, and stays until that client marks it done. If
 * the client's process ends first, another client gets the item. So each is done at least once, and by two at a time
 * only if a lease ran out. Thread-safe.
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
 * @param <T> a record, or another type that can be written
 */
public final class WorkQueue<T> {
    private final Line line;
    private final Codec<T> codec;

    WorkQueue(Line line, Codec<T> codec) {
        this.line = line;
        this.codec = codec;
    }

    /** Adds an item at the end. After an exception whose outcome is unknown, the item may have been added. */
    public void put(T value) {
        line.tools().leases().put(line.pool(), codec.encode(value));
    }

    /**
     * Waits for an item, and takes the first.
     *
     * @param lease how long the client has to finish the item, unless the lease is renewed
     */
    public WorkItem<T> take(Duration lease) throws InterruptedException {
        return poll(lease, Toolbox.FOREVER).orElseThrow();
    }

    /** The same, but waits for {@code wait} at most; empty if there was none. */
    public Optional<WorkItem<T>> poll(Duration lease, Duration wait) throws InterruptedException {
        return line.await(lease, wait).map(held -> new WorkItem<>(held, codec.decode(held.item())));
    }

    /** How many items are waiting, excluding those in progress. */
    public long size() {
        return line.tools().leases().items(line.pool());
    }
}

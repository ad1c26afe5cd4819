package dev.quorate.objects.tools;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Permits that a set number of clients may hold at a time, with the holders visible to all: a lock, a semaphore,
 * leadership, the membership of a group. First come, first served. Thread-safe; not reentrant: each lease is
 * independent.
 *
 * <pre>{@code
 * try (Lease lease = tools.lock("billing").acquire(Duration.ofSeconds(30))) {
 *     archive.write(bill, lease.fencing());
 * }
 *
 * Permits workers = tools.group("workers");
 * Lease membership = workers.acquire(Duration.ofSeconds(10)).keep();
 * workers.await(members -> !members.contains("worker-7"), Duration.ofHours(1));
 * }</pre>
 */
public final class Permits {
    private final Line line;

    Permits(Line line) {
        this.line = line;
    }

    /**
     * Waits until a permit is free, and acquires it.
     *
     * @param lease how long to hold it, unless it is renewed or given back: up to a day. The shorter, the sooner others
     *     get it if this process ends
     */
    public Lease acquire(Duration lease) throws InterruptedException {
        return line.await(lease, Toolbox.FOREVER).orElseThrow();
    }

    /** The same, but waits for {@code wait} at most; empty if none was free. */
    public Optional<Lease> tryAcquire(Duration lease, Duration wait) throws InterruptedException {
        return line.await(lease, wait);
    }

    /** The names of the current holders, in order of arrival: see {@link Toolbox#of}. */
    public List<String> holders() {
        return line.tools().leases().holders(line.pool());
    }

    /**
     * Waits until the holders satisfy {@code condition}, and returns them; empty if they did not within {@code wait}.
     */
    public Optional<List<String>> await(Predicate<List<String>> condition, Duration wait) throws InterruptedException {
        return line.tools().waiter().poll(() -> Optional.of(holders()).filter(condition), wait);
    }
}

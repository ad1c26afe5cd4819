package dev.quorate.objects.tools;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Entries;
import dev.quorate.objects.tools.ToolboxCalls.Holders;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxState.Slot;
import dev.quorate.objects.tools.ToolboxState.TicketKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Permits that a set number of clients may hold at a time, with the holders visible to all: a lock, a semaphore, leadership or
 * group membership. Clients take turns, and the threads of each wait in order of arrival. Thread-safe; not reentrant: each lease is independent.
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
    private static final Entries<Slot, TicketKey> HOLDERS =
            Entries.ofMap(ToolboxCalls.class, "holders", Slot.class, TicketKey.class);

    private final Caller caller;
    private final Use use;

    /**
     * The holder of a permit.
     *
     * @param client the holder's identity, as authenticated by the replicas
     * @param name the name that it passed to {@link Toolbox#of}. Any client can choose any name
     */
    public record Holder(ClientId client, String name, long fencing) {}

    Permits(Caller caller, Use use) {
        this.caller = caller;
        this.use = use;
    }

    /**
     * Waits until a permit is free, and acquires it.
     *
     * @param lease how long to hold it, unless it is renewed or released: up to a day. If this process ends, others get it after
     *     that time and a margin for clock skew: twice {@code maxClockSkewMillis} in PBFT, three times in MinBFT
     * @throws IllegalArgumentException if the semaphore is in use with another number of permits
     */
    public Lease acquire(Duration lease) throws InterruptedException {
        return tryAcquire(lease, Toolbox.FOREVER).orElseThrow();
    }

    /**
     * Acquires a permit, waiting up to {@code wait}, plus a quarter of a second for the last answer. Returns empty if no permit
     * was free or the cluster did not answer in time. With a wait of zero, it tries once and awaits the answer like any other
     * call.
     */
    public Optional<Lease> tryAcquire(Duration lease, Duration wait) throws InterruptedException {
        return new Line(caller, use, Optional.empty(), lease).await(wait);
    }

    /**
     * Returns the names of the current holders, in order of arrival. Clients choose their own names, so use {@link #heldBy} for
     * authenticated identities.
     */
    public List<String> holders() {
        return names(heldBy());
    }

    /** Returns the current holders, in order of arrival. More than 500 take several calls. */
    public List<Holder> heldBy() {
        List<Holders> pages = new ArrayList<>();
        return caller.inSteps(false, () -> {
            long after = pages.isEmpty() ? 0 : pages.getLast().next();
            pages.add(caller.read(calls -> calls.holders(use.id(), after)));
            return pages.getLast().next() > 0
                    ? Optional.empty()
                    : Optional.of(pages.stream()
                            .flatMap(page -> page.holders().stream())
                            .toList());
        });
    }

    private CompletableFuture<Holders> allHolders(ToolboxCalls.Later calls) {
        return holdersAfter(calls, 0, new ArrayList<>());
    }

    private CompletableFuture<Holders> holdersAfter(ToolboxCalls.Later calls, long after, List<Holder> all) {
        return calls.holders(use.id(), after).thenCompose(page -> {
            all.addAll(page.holders());
            return page.next() > 0
                    ? holdersAfter(calls, page.next(), all)
                    : CompletableFuture.completedFuture(new Holders(List.copyOf(all), 0, page.line(), page.now()));
        });
    }

    /**
     * Waits until the holders' names satisfy {@code condition}, and returns them; empty if they did not within {@code wait}.
     */
    public Optional<List<String>> await(Predicate<List<String>> condition, Duration wait) throws InterruptedException {
        return awaitHeldBy(holders -> condition.test(names(holders)), wait).map(Permits::names);
    }

    /**
     * Waits until the {@linkplain #heldBy holders} satisfy {@code condition}, and returns them; empty if they did not within
     * {@code wait}.
     */
    public Optional<List<Holder>> awaitHeldBy(Predicate<List<Holder>> condition, Duration wait)
            throws InterruptedException {
        long deadline = caller.waiter().deadline(wait);
        try (var leaseWaiter = new LeaseWaiter<>(caller, use.id(), HOLDERS, Slot.after(use.id(), 0), change -> true)) {
            while (true) {
                Holders all = caller.untilKnown(this::allHolders, deadline);
                if (condition.test(all.holders())) {
                    return Optional.of(all.holders());
                }
                leaseWaiter.await(all.line(), all.now(), 0, deadline);
                if (caller.waiter().now() >= deadline) {
                    return Optional.empty();
                }
            }
        }
    }

    private static List<String> names(List<Holder> holders) {
        return holders.stream().map(Holder::name).toList();
    }

    /** Returns the access control for these permits. */
    public Ownership ownership() {
        return new Ownership(caller, use);
    }
}

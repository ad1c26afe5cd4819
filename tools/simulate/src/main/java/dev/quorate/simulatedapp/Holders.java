package dev.quorate.simulatedapp;

import dev.quorate.core.Limit;
import dev.quorate.objects.tools.Lease;
import dev.quorate.objects.tools.Permits;
import dev.quorate.objects.tools.WorkItem;
import dev.quorate.objects.tools.WorkQueue;
import dev.quorate.objects.tools.host.Waiter.LeaseFailure;
import dev.quorate.simulator.observation.Invariant;
import dev.quorate.simulator.observation.Situation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.function.Function;

/** Holds, keeps and releases leases, and checks {@code one-holder}, {@code released-is-free} and {@code kept-lease-lasts}. */
final class Holders {
    /** Outlasts the run, so only a release ends it. */
    private static final Duration LONG = Duration.ofHours(1);

    private static final long SAMPLE_NANOS = Duration.ofMillis(50).toNanos();

    /** So many calls, with a pause after each, give a process the time to repeat its releases. */
    private static final int CALLS_TO_RELEASE = 20;

    private static final String GROUP = "members";
    private static final String LEADER = "leader";
    private static final String ABANDONED = "abandoned";
    private static final Duration SHORT = Duration.ofSeconds(1);

    private final boolean isTimeBounded;
    private final Set<Long> doneItems = new TreeSet<>();

    /** The leases that each lock or semaphore has had. */
    private final Map<String, List<Lease>> ofLocks = new TreeMap<>();

    /** @param isTimeBounded whether the agreed time stays within the skew that the margin of a lease allows for */
    Holders(boolean isTimeBounded) {
        this.isTimeBounded = isTimeBounded;
    }

    /** Joins a group for a moment. */
    void join(AppProcess process) throws Exception {
        Permits group = process.tools.group(GROUP);
        Optional<Lease> lease = tryAcquire(process, group, LONG);
        if (lease.isPresent()) {
            process.goesOnAfter(Duration.ofSeconds(2));
            release(process, group, lease.get());
        }
    }

    /** Keeps a short lease for a while: the leader's lock, for which all processes compete, or a membership. */
    void keep(AppProcess process) throws Exception {
        boolean leads = process.random.chance(0.5);
        Permits permits = leads ? process.tools.lock(LEADER) : process.tools.group(GROUP);
        Duration duration = Duration.ofSeconds(process.random.between(2, 6));
        long fencingBefore = highestFencing(LEADER);
        Optional<Lease> lease = tryAcquire(process, permits, duration);
        if (lease.isPresent()) {
            if (leads) {
                requireFreePermit(process, LEADER, 1, lease.get(), fencingBefore);
            }
            observe(process, lease.get().keep(), duration);
            release(process, permits, lease.get());
        }
    }

    /** Several threads wait without a limit for a lock or a semaphore of their process. A lost release or wake-up leaves them waiting. */
    void crowd(AppProcess process) {
        int count = process.random.pick(List.of(1, 1, 2, 3));
        String name = process.name + " with " + count;
        Permits permits = process.tools.semaphore(name, count);
        process.inParallel(Collections.nCopies(process.random.between(count + 1, 5), () -> {
            long fencingBefore = highestFencing(name);
            try (Lease lease = permits.acquire(LONG)) {
                requireFreePermit(process, name, count, lease, fencingBefore);
                process.goesOnAfter(Duration.ofMillis(300));
            }
        }));
    }

    /** Takes a lock that the process will never release. Returns false after a failed call, which might still extend the lease. */
    boolean abandon(AppProcess process) throws InterruptedException {
        requireFreePermit(process, ABANDONED, 1, process.tools.lock(ABANDONED).acquire(SHORT), Long.MIN_VALUE);
        return process.client.lastFailureNanos() == 0;
    }

    /** Waits for the lock whose holder has just died. The cluster has to end that lease after its time and the margin. */
    void inherit(AppProcess process) throws Exception {
        Permits lock = process.tools.lock(ABANDONED);
        long dead = highestFencing(ABANDONED);
        Duration skew = process.client.cluster().limits().period(Limit.MAX_CLOCK_SKEW);
        // Three skews are the largest margin. Three more allow for the agreed times of both calls.
        long deadline = process.deadline(SHORT.plus(skew.multipliedBy(6)));
        CompletableFuture<Void> acquired = process.thread(() -> {
            try (Lease lease = lock.acquire(LONG)) {
                requireFreePermit(process, ABANDONED, 1, lease, dead);
            }
        });
        if (!process.await(acquired, deadline)
                && process.insist(lock::heldBy).stream().anyMatch(holder -> holder.fencing() == dead)) {
            process.violated(Invariant.RELEASED_IS_FREE, "finds a dead holder after its lease and the margin");
        }
        acquired.join();
    }

    /** Puts an item into a queue of its process, and does one. */
    void work(AppProcess process) throws Exception {
        WorkQueue<Long> queue = process.tools.queue(process.name, Long.class);
        if (process.attempt(Executors.callable(() -> queue.put(process.random.nextLong()), true))
                .isPresent()) {
            try (WorkItem<Long> item = queue.take(LONG)) {
                if (!(doneItems.add(item.value()) && process.attempt(item::done).orElse(true)) && isTimeBounded) {
                    process.violated(Invariant.ONE_HOLDER, "gets an item twice, or loses it early: " + item.lease());
                }
            }
        }
    }

    /** Several threads meet at a barrier of their process. */
    static void meet(AppProcess process) {
        String barrier = process.name + " at " + process.now();
        process.inParallel(Collections.nCopies(3, () -> process.tools.meet(barrier, 3, LONG)));
    }

    private static Optional<Lease> tryAcquire(AppProcess process, Permits permits, Duration lease) throws Exception {
        Duration wait = Duration.ofMillis(process.random.pick(List.of(0, 100, 3000)));
        return process.attempt(() -> permits.tryAcquire(lease, wait)).flatMap(Function.identity());
    }

    private long highestFencing(String lock) {
        return ofLocks.getOrDefault(lock, List.of()).stream()
                .mapToLong(Lease::fencing)
                .reduce(Long.MIN_VALUE, Math::max);
    }

    /** Whatever the agreed time does, a lease has a higher number than all that were held before it was asked for. */
    private void requireFreePermit(AppProcess process, String lock, int permits, Lease lease, long fencingBefore) {
        process.world.judged(Invariant.ONE_HOLDER);
        List<Lease> earlier = ofLocks.computeIfAbsent(lock, any -> new ArrayList<>());
        for (Lease other : earlier) {
            if (other.fencing() == lease.fencing()
                    || (other.fencing() == fencingBefore && lease.fencing() < fencingBefore)
                    || (isTimeBounded && permits == 1 && lease.isHeld() && other.fencing() > lease.fencing())) {
                process.violated(Invariant.ONE_HOLDER, "gets the " + lease + " after another thread got the " + other);
            }
        }
        earlier.add(lease);
        List<Lease> held = earlier.stream().filter(Lease::isHeld).toList();
        if (isTimeBounded && held.size() > permits) {
            process.violated(Invariant.ONE_HOLDER, "finds more holders than " + permits + ": " + held);
        }
    }

    /** A lease must not be lost if the client could have renewed it in the second half of its time. */
    private void observe(AppProcess process, Lease lease, Duration duration) throws InterruptedException {
        process.world.judged(Invariant.KEPT_LEASE_LASTS);
        long began = process.now();
        long end = began + process.random.between(0, 3 * duration.toNanos());
        long couldRenewAt = Long.MIN_VALUE;
        while (lease.isHeld() && process.now() < end && process.goesOnAfter(Duration.ofNanos(SAMPLE_NANOS))) {
            couldRenewAt = lease.isHeld() && process.client.isServedAndIdle() ? process.now() : couldRenewAt;
        }
        if (!lease.isHeld()) {
            process.world.note(Situation.KEPT_LEASE_LOST, process, "loses the " + lease);
            if (isTimeBounded && couldRenewAt > process.now() - duration.toNanos() / 2) {
                process.violated(
                        Invariant.KEPT_LEASE_LASTS,
                        "has lost a kept lease of " + duration.toSeconds() + " s. But "
                                + (process.now() - couldRenewAt) / 1_000_000
                                + " ms ago the cluster served it, and no renewal was under way");
            }
            process.pauseUntil(process.now() + 1);
            if (!lease.isHeld() && !process.hasWarned(LeaseFailure.LOST, lease)) {
                process.violated(Invariant.KEPT_LEASE_LASTS, "has lost the " + lease + ", without a warning");
            }
        } else if (process.now() - began > duration.toNanos() && process.client.lastFailureNanos() > began) {
            process.world.situations().reached(Situation.KEPT_LEASE_SURVIVES);
        }
    }

    /** Unless the Toolbox warns, the lease has ended when {@code close} returns. */
    private static void release(AppProcess process, Permits permits, Lease lease) throws Exception {

        process.world.judged(Invariant.RELEASED_IS_FREE);
        lease.close();
        if (process.hasWarned(LeaseFailure.NOT_RELEASED, lease)) {
            process.world.situations().reached(Situation.RELEASE_DELAYED);
        } else if (process.attempt(permits::heldBy).orElse(List.of()).stream()
                .anyMatch(holder -> holder.fencing() == lease.fencing())) {
            process.violated(
                    Invariant.RELEASED_IS_FREE,
                    "has closed the " + lease + " without a warning, and the cluster still lists it");
        }
    }

    /** The process has closed all of its leases, and has given up all of its waits. */
    static void requireAllFree(AppProcess process) throws Exception {
        Permits group = process.tools.group(GROUP);
        for (int calls = 1; process.insist(group::holders).contains(process.name); calls++) {
            if (calls == CALLS_TO_RELEASE) {
                process.violated(
                        Invariant.RELEASED_IS_FREE,
                        "has released everything, and is still a holder " + calls + " calls later");
                return;
            }
            process.pauseUntil(process.deadline(Duration.ofMillis(500)));
        }
    }
}

package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import dev.quorate.objects.tools.host.Waiter;
import dev.quorate.objects.tools.host.Waiter.LeaseFailure;
import java.time.Duration;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * This client's temporary right to a lock, a permit or a queue item. Thread-safe.
 *
 * <p>A lease expires unless it is renewed. A paused process may then continue as if it held a lock that has passed to another
 * client. To guard against this, pass the {@linkplain #fencing fencing token} to the protected resource, and have it reject
 * tokens lower than the highest it has seen:
 *
 * <pre>{@code
 * try (Lease lease = tools.lock("billing").acquire(Duration.ofSeconds(30))) {
 *     archive.write(bill, lease.fencing());
 * }
 * }</pre>
 *
 * <p>Closing the client does not release a lease, because a thread may still rely on it. Close the lease first.
 */
public final class Lease implements AutoCloseable {
    /** The least time between two attempts of a renewal. */
    private static final long RETRY_NANOS = Duration.ofMillis(100).toNanos();

    private final Caller caller;
    private final ObjectId id;
    private final UUID ticket;
    private final Turn turn;
    private final Duration duration;
    /** By the clock of the {@link Waiter}. Counted from before it was asked for, so that the cluster's lasts longer. */
    private volatile long end;

    /** Whether the replicas have said that it has expired. */
    private volatile boolean hasRunOut;

    private final AtomicBoolean isReleased = new AtomicBoolean();
    private final Queue<Future<?>> timers = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isKept = new AtomicBoolean();

    /** The {@link #end} at which its loss was reported last. */
    private final AtomicLong reportedEnd = new AtomicLong(-1);

    /** What has kept the renewal that is due from arriving. */
    private volatile String obstacle;

    Lease(Caller caller, ObjectId id, UUID ticket, Turn turn, Duration duration, long asked) {
        this.caller = caller;
        this.id = id;
        this.ticket = ticket;
        this.turn = turn;
        this.duration = duration;
        this.end = asked + duration.toNanos();
    }

    /** Returns the fencing token, which is higher than that of every earlier holder. */
    public long fencing() {
        return turn.fencing();
    }

    Value item() {
        return turn.item().orElseThrow();
    }

    UUID ticket() {
        return ticket;
    }

    /**
     * Returns whether this client still holds the lease, by this machine's monotonic clock. The replicas keep it for longer, so
     * that a faulty primary cannot give it to another client meanwhile.
     */
    public boolean isHeld() {
        return !isOver() && caller.waiter().now() < end;
    }

    private boolean isOver() {
        return hasRunOut || isReleased.get();
    }

    /**
     * Renews the lease for its original duration, counted from now. Returns false if it has expired, in which case another client
     * may hold it.
     *
     * @throws InvocationException if the cluster does not answer, or this client has lost its permission; {@link #isHeld} still
     *     tells whether the lease is held
     */
    public boolean renew() {
        return !isOver() && Caller.join(this::sendRenewal);
    }

    private CompletableFuture<Boolean> sendRenewal() {
        long asked = caller.waiter().now();
        return caller.sendIdempotent(calls -> calls.renew(id, ticket, fencing(), duration, caller.margin()))
                .thenApply(isRenewed -> renewed(asked, isRenewed));
    }

    private synchronized boolean renewed(long asked, boolean isRenewed) {
        if (isRenewed) {
            end = Math.max(end, asked + duration.toNanos());
        } else {
            hasRunOut = true;
        }
        return isRenewed;
    }

    /**
     * Renews the lease in the background until it or its client is closed, as leaders and group members need. Returns this
     * lease. A failed renewal is retried for as long as the lease lasts. If none arrives in time, the lease is lost, and a
     * warning is logged. Check {@link #isHeld} before each step that only a holder may take.
     *
     * <p>Each renewal is an ordered request, and there are three per lease duration. With TPMs, they count against the write
     * budget: see docs/operate/tpm-budget.md.
     */
    public Lease keep() {
        if (isKept.compareAndSet(false, true)) {
            planRenewal();
        }
        return this;
    }

    /** Counted from the lease's end, so that a slow answer does not shorten the time for the next renewal. */
    private void planRenewal() {
        obstacle = "this process or the cluster was too slow";
        at(end - duration.toNanos() * 2 / 3, this::renewInBackground);
        at(end, this::reportIfLost);
    }

    private void at(long time, Runnable action) {
        timers.add(caller.waiter().schedule(Math.max(0, time - caller.waiter().now()), action));
        dropTimers();
    }

    /** A released lease must not keep the timer's thread, and with that an application that has been removed. */
    private void dropTimers() {
        timers.removeIf(timer -> timer.isDone() || (isReleased.get() && timer.cancel(false)));
    }

    private void renewInBackground() {
        if (!isHeld()) {
            isKept.set(false);
            reportIfLost();
            return;
        }
        long began = caller.waiter().now();
        var _ = sendRenewal().whenComplete((isRenewed, failure) -> {
            if (failure == null && isRenewed) {
                planRenewal();
            } else if (failure == null) {
                obstacle = "the cluster has ended it";
                reportIfLost();
            } else {
                obstacle = Caller.cause(failure).getMessage();
                // A refusal is retried at the usual pace: the permission may come back.
                at(began + (Caller.isPassing(failure) ? RETRY_NANOS : duration.toNanos() / 3), this::renewInBackground);
            }
        });
    }

    private void reportIfLost() {
        long ended = end;
        if (!isHeld() && !isReleased.get() && reportedEnd.getAndSet(ended) != ended) {
            caller.warn(
                    LeaseFailure.LOST,
                    fencing(),
                    "Lost the lease of the " + id + " with fencing token " + fencing() + ": " + obstacle);
        }
    }

    /**
     * Releases the lease for the next client, and waits for the cluster's answer, except in a client callback. If the call times
     * out, the client is overloaded, or the thread has been interrupted for a second, this logs a warning and returns. The release
     * is then retried in the background, until it arrives or the client is closed.
     */
    @Override
    public void close() {
        if (!isReleased.getAndSet(true) && !hasRunOut) {
            awaitRelease(release(Fate.RETURNED));
        }
        dropTimers();
    }

    private void awaitRelease(CompletableFuture<Boolean> release) {
        try {
            Caller.join(() -> release);
        } catch (InvocationException e) {
            if (Caller.isPassing(e) || e.getCause() instanceof InterruptedException) { // Releases reports the others.
                caller.warn(
                        LeaseFailure.NOT_RELEASED,
                        fencing(),
                        "The " + id + " with fencing token " + fencing()
                                + " is not released yet, and the release will be retried: " + e.getMessage());
            }
        } catch (IllegalStateException e) {
            // A client callback must not wait. The release continues, and Releases reports if it fails.
        }
    }

    /** Removes an item for good; false if the replicas no longer had the lease, so that somebody else may get the item. */
    boolean done() {
        return Caller.join(() -> {
            isReleased.set(true);
            return release(Fate.DONE);
        });
    }

    private CompletableFuture<Boolean> release(Fate fate) {
        dropTimers();
        return caller.releases().send(new Releases.Release(id, ticket, fencing(), fate));
    }

    @Override
    public String toString() {
        return id + " with fencing token " + fencing() + (isHeld() ? "" : ", no longer held");
    }
}

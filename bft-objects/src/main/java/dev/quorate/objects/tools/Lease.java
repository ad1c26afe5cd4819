package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.tools.Leases.Turn;
import java.time.Duration;
import java.util.UUID;

/**
 * Something that this client holds for a while: a lock, a permit, an item of a queue. Thread-safe.
 *
 * <p>It runs out unless it is renewed. A process that was paused may then go on as if it held the lock while another
 * one has it. So give the {@link #fencing} number to whatever the lock protects, and have that resource refuse lower
 * numbers than it has seen:
 *
 * <pre>{@code
 * try (Lease lease = tools.lock("billing").acquire(Duration.ofSeconds(30))) {
 *     archive.write(bill, lease.fencing());
 * }
 * }</pre>
 */
public final class Lease implements AutoCloseable {
    private final Toolbox tools;
    private final String pool;
    private final UUID ticket;
    private final Turn turn;
    private final Duration duration;
    /** By the clock of the {@link Waiter}. Counted from before it was asked for, so that the cluster's lasts longer. */
    private volatile long end;

    private volatile boolean isOver;

    Lease(Toolbox tools, String pool, UUID ticket, Turn turn, Duration duration, long asked) {
        this.tools = tools;
        this.pool = pool;
        this.ticket = ticket;
        this.turn = turn;
        this.duration = duration;
        this.end = asked + duration.toNanos();
    }

    /** The fencing number, which is higher than that of every earlier holder. */
    public long fencing() {
        return turn.fencing();
    }

    byte[] item() {
        return turn.item();
    }

    /** Whether this client still holds the lease, by this machine's clock. */
    public boolean isHeld() {
        return !isOver && end - tools.waiter().nanoTime() > 0;
    }

    /**
     * Renews the lease for its original duration, counted from now. Returns false if it has run out: somebody else may
     * have it.
     *
     * @throws InvocationException if the cluster does not answer; {@link #isHeld} still tells whether the lease is held
     */
    public boolean renew() {
        long asked = tools.waiter().nanoTime();
        return !isOver && renewed(asked, tools.leases().renew(pool, ticket, duration));
    }

    private boolean renewed(long asked, boolean isRenewed) {
        if (isRenewed) {
            end = asked + duration.toNanos();
        } else {
            isOver = true;
        }
        return isRenewed;
    }

    /**
     * Renews the lease in the background until it is closed or this process ends: for leaders and members of groups.
     * Returns this lease. It is lost all the same if the cluster cannot be reached for too long, so look at
     * {@link #isHeld} before each step that only a holder may do.
     */
    public Lease keep() {
        tools.waiter().later(duration.toNanos() / 3, () -> {
            if (isHeld()) {
                long asked = tools.waiter().nanoTime();
                var unused = tools.renewals()
                        .renew(pool, ticket, duration)
                        .thenAccept(isRenewed -> renewed(asked, isRenewed))
                        .whenComplete((done, failure) -> keep());
            }
        });
        return this;
    }

    /** Releases the lease for the next client. If the cluster cannot be reached, it runs out by itself. */
    @Override
    public void close() {
        if (!isOver) {
            isOver = true;
            try {
                tools.leases().release(pool, ticket, false);
            } catch (InvocationException e) {
                // It runs out.
            }
        }
    }

    /** Removes an item for good; false if the lease had run out, so that somebody else may get it. */
    boolean done() {
        isOver = true;
        return tools.leases().release(pool, ticket, true);
    }

    @Override
    public String toString() {
        return pool + " with fencing number " + fencing() + (isHeld() ? "" : ", not held any more");
    }
}

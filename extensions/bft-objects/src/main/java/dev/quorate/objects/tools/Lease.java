package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.objects.tools.ToolboxCalls.Fate;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Value;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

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
    private final Caller caller;
    private final ObjectId id;
    private final UUID ticket;
    private final Turn turn;
    private final Duration duration;
    /** By the clock of the {@link Waiter}. Counted from before it was asked for, so that the cluster's lasts longer. */
    private volatile long end;

    private volatile boolean isOver;

    Lease(Caller caller, ObjectId id, UUID ticket, Turn turn, Duration duration, long asked) {
        this.caller = caller;
        this.id = id;
        this.ticket = ticket;
        this.turn = turn;
        this.duration = duration;
        this.end = asked + duration.toNanos();
    }

    /** The fencing number, which is higher than that of every earlier holder. */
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
     * Whether this client still holds the lease, by this machine's monotonic clock. The replicas keep it for longer, so that a faulty
     * primary cannot give it to another client meanwhile.
     */
    public boolean isHeld() {
        return !isOver && caller.waiter().now() < end;
    }

    /**
     * Renews the lease for its original duration, counted from now. Returns false if it has run out: somebody else may
     * have it.
     *
     * @throws InvocationException if the cluster does not answer, or this client has lost its permission; {@link #isHeld} still
     *     tells whether the lease is held
     */
    public boolean renew() {
        return !isOver && Caller.join(sendRenewal());
    }

    private CompletableFuture<Boolean> sendRenewal() {
        long asked = caller.waiter().now();
        return caller.send(calls -> calls.renew(id, ticket, fencing(), duration, caller.margin()))
                .thenApply(isRenewed -> renewed(asked, isRenewed));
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
     *
     * <p>Each renewal is an ordered request, and there are three in each duration. With TPMs, they count against the budget of writes:
     * see docs/guides/tpm.md.
     */
    public Lease keep() {
        caller.waiter().later(duration.toNanos() / 3, () -> {
            if (isHeld()) {
                var unused = sendRenewal().whenComplete((done, failure) -> keep());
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
                caller.call(calls -> calls.release(id, ticket, fencing(), Fate.RETURNED));
            } catch (InvocationException e) {
                // It runs out.
            }
        }
    }

    /** Removes an item for good; false if the lease had run out, so that somebody else may get it. */
    boolean done() {
        isOver = true;
        return caller.call(calls -> calls.release(id, ticket, fencing(), Fate.DONE));
    }

    @Override
    public String toString() {
        return id + " with fencing number " + fencing() + (isHeld() ? "" : ", not held any more");
    }
}

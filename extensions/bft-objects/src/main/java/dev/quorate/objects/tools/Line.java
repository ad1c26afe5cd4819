package dev.quorate.objects.tools;

import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.runtime.Blocking;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.Refusal.Why;
import dev.quorate.objects.tools.ToolboxCalls.Turn;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import dev.quorate.objects.tools.ToolboxCalls.Wish;
import dev.quorate.objects.tools.ToolboxState.Ticket;
import dev.quorate.objects.tools.ToolboxState.TicketKey;
import dev.quorate.objects.tools.host.Waiter;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One request for a lease, at its client: joins the wait queue, watches its ticket, and takes the lease or leaves. For one
 * thread. Behind another of this client's {@link Waiters}, it asks without a place, and waits in the client.
 */
final class Line {
    private static final Entries<TicketKey, Ticket> TICKETS =
            Entries.ofMap(ToolboxCalls.class, "tickets", TicketKey.class, Ticket.class);

    /** How often a place in the wait queue is renewed. It lasts twice as long. */
    private static final Duration RENEWAL = Duration.ofMinutes(3);
    /** Shorter, because a party that is gone counts for as long as it has its place. */
    private static final Duration BARRIER_RENEWAL = Duration.ofSeconds(30);
    /** How long after the end of a wait the last answer may arrive. */
    static final long GRACE = Duration.ofMillis(250).toNanos();

    private static final int MAX_SWEEPS = 200;

    private final Caller caller;
    private final Waiter waiter;
    private final Use use;
    private final Optional<Typed<?>> typed;
    private final Duration lease;

    private final Waiters.Place amongWaiters;
    private UUID ticket;

    /** Null unless the replicas may have this ticket. */
    private Claim claim;
    /** Null unless it is the first of this client's waiters. */
    private LeaseWaiter<TicketKey, Ticket> leaseWaiter;

    Line(Caller caller, Use use, Optional<Typed<?>> typed, Duration lease) {
        this.caller = caller;
        this.waiter = caller.waiter();
        this.use = use;
        this.typed = typed;
        this.lease = lease;
        this.ticket = waiter.newTicket();
        this.amongWaiters = caller.waiters().new Place(new Waiters.Terms(use, caller.owner(), lease));
    }

    /** A lease, or empty if this client's turn did not come within {@code wait}. Without a wait, it still awaits one answer. */
    Optional<Lease> await(Duration wait) throws InterruptedException {
        Blocking.requireMayWait();
        long deadline = waiter.deadline(wait);
        long giveUp = Waiter.nanos(wait) == 0 ? Waiter.NEVER : deadline + GRACE;
        try {
            while (true) {
                try {
                    return await(deadline, giveUp);
                } catch (InvocationException e) {
                    if (e.reason() == Reason.RESULT_TOO_LARGE && typed.isPresent()) {
                        WorkQueue.reject(caller, use.id(), ticket, e);
                        startOver();
                    } else if (!Caller.isPassing(e) || Waiter.nanos(wait) == 0) {
                        throw e;
                    }
                    waiter.pauseUntil(Math.min(deadline, waiter.deadline(Feed.RETRY)));
                    if (waiter.now() >= deadline) {
                        return Optional.empty();
                    }
                }
            }
        } finally {
            leave();
        }
    }

    private Optional<Lease> await(long deadline, long giveUp) throws InterruptedException {
        long renewal = (isBarrier() ? BARRIER_RENEWAL : RENEWAL).toNanos();
        while (true) {
            long asked = waiter.now();
            boolean isLast = asked >= deadline;
            if (isLast && amongWaiters.passOn()) {
                return Optional.empty();
            }
            boolean wantsPlace = !isLast && (isBarrier() || amongWaiters.take(0).getNow(null) == Waiters.Wake.FIRST);
            Duration place = Duration.ofNanos(wantsPlace ? Math.min(2 * renewal, deadline - asked) : 0);
            CompletableFuture<Turn> asking = claim(new Wish(caller.owner(), lease, place, caller.margin()));
            if (!waiter.await(asking, giveUp)) {
                return Optional.empty();
            }
            Turn turn = Caller.resultOf(asking);
            amongWaiters.wakeServed(turn.line());
            if (turn.fencing() > 0) {
                settle();
                return Optional.of(new Lease(caller, use.id(), ticket, turn, lease, asked));
            } else if (wantsPlace) {
                try {
                    awaitNews(turn, Math.min(deadline, asked + renewal));
                } catch (InterruptedException e) {
                    bequeath();
                    throw e;
                }
                if (waiter.now() >= deadline && bequeath()) {
                    return Optional.empty();
                }
            } else {
                settle();
                if (isLast) {
                    return Optional.empty();
                }
                waiter.await(amongWaiters.take(0), deadline);
            }
        }
    }

    private boolean isBarrier() {
        return use.id().kind() == ObjectId.Kind.BARRIER;
    }

    /** Only after the claim's latest call has been answered. Returns false if this thread keeps it. */
    private boolean bequeath() {
        boolean hasHeir = !isBarrier() && amongWaiters.bequeath(claim);
        if (hasHeir) {
            claim = null;
        }
        return hasHeir;
    }

    /** Asks with this thread's ticket, or with one that it has inherited. */
    private CompletableFuture<Turn> claim(Wish wish) {
        amongWaiters.inherit().ifPresent(inherited -> {
            giveUp();
            claim = inherited;
            ticket = inherited.ticket();
        });
        if (claim == null) {
            claim = new Claim(caller, use.id(), ticket);
        }
        CompletableFuture<Turn> asking = ask(wish, MAX_SWEEPS);
        claim.onCall(asking);
        return asking;
    }

    private void settle() {
        boolean isOpen = claim.settle();
        claim = null;
        if (!isOpen) {
            throw new InvocationException(Reason.CLOSED, "the client has been closed");
        }
    }

    /** Returns when it is time to ask again. Only the first of this client's waiters watches the replicas. */
    private void awaitNews(Turn turn, long end) throws InterruptedException {
        CompletableFuture<Waiters.Wake> woken = amongWaiters.take(isBarrier() ? turn.place() : 0);
        if (!woken.isDone()) {
            stopWatching();
        }
        if (waiter.await(woken, end) && woken.join() == Waiters.Wake.FIRST) {
            leaseWaiter(turn).await(turn.line(), turn.now(), turn.place(), end);
        }
    }

    private void stopWatching() {
        if (leaseWaiter != null) {
            leaseWaiter.close();
            leaseWaiter = null;
        }
    }

    /** Takes a new ticket, because the rejection of the old one's item may be retried. */
    private void startOver() {
        stopWatching();
        ticket = waiter.newTicket();
        settle();
    }

    /** Leases that have expired may be what is in the way, and a refused call cannot end them. */
    private CompletableFuture<Turn> ask(Wish wish, int sweeps) {
        CompletableFuture<Turn> answer =
                typed.map(type -> type.send(checked -> ask(checked, wish))).orElseGet(() -> ask(use, wish));
        return answer.exceptionallyCompose(failure -> {
            boolean mayPass = Caller.refusal(failure, Why.QUOTA).isPresent()
                    || Caller.refusal(failure, Why.COUNT).isPresent();
            return mayPass && sweeps > 0
                    ? caller.sendIdempotent(ToolboxCalls.Later::sweep)
                            .thenCompose(hasMore -> ask(wish, hasMore ? sweeps - 1 : 0))
                    : CompletableFuture.failedFuture(failure);
        });
    }

    private CompletableFuture<Turn> ask(Use checked, Wish wish) {
        return caller.sendIdempotent(calls -> calls.ask(checked, ticket, wish));
    }

    private LeaseWaiter<TicketKey, Ticket> leaseWaiter(Turn turn) {
        if (leaseWaiter == null) {
            leaseWaiter = new LeaseWaiter<>(
                    caller,
                    use.id(),
                    TICKETS,
                    Span.key(new TicketKey(use.id(), turn.client(), ticket)),
                    change -> change.value().map(Ticket::isHeld).orElse(true));
        }
        return leaseWaiter;
    }

    /** Does not wait for the release. */
    private void leave() {
        stopWatching();
        amongWaiters.passOn();
        amongWaiters.leave();
        giveUp();
        amongWaiters.inherit().ifPresent(Claim::giveUp);
    }

    private void giveUp() {
        if (claim != null) {
            claim.giveUp();
            claim = null;
        }
    }
}

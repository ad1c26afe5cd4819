package dev.quorate.core.driver;

import dev.quorate.core.ClientId;
import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import dev.quorate.core.message.Read;
import dev.quorate.core.smr.Effect;
import dev.quorate.core.smr.Event;
import dev.quorate.core.smr.policy.admission.FairQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The fast and local reads that wait for the service's thread, if it has no {@link Readers} (docs/internals/readers.md). Clients take turns by the time that their
 * reads have taken. All times are measured, in nanoseconds. Thread-safe.
 *
 * <p>A read that keeps other work waiting runs up a <i>debt</i>, which passing time repays. Up to one slice of each read goes to a debt
 * of all readers, who let other work go first while that exceeds a slice. Its own client rests for the remainder, times the number of
 * clients that rest. So one long read delays the reads of other clients only by its own length.
 *
 * <p>Bound: the reads that the protocol has admitted.
 */
final class ReadShare {
    /** So many slices make {@code clientRetryMillis}. */
    private static final int SLICES_IN_A_RETRY = 8;
    /** While other work runs, debt is repaid this many times more slowly. */
    private static final int WORK_PER_READ = 5;

    private final Supplier<Limits> limits;
    /** Those behind other tasks. */
    private final Deque<WaitingRead> arrived = new ArrayDeque<>();

    /** The value of {@link #repaid} at which each resting client may read again. */
    private final Map<ClientId, Long> resting = new TreeMap<>();

    private final FairQueue<WaitingRead> ready = new FairQueue<>();
    private long tasksQueued;
    private long tasksBegun;
    private boolean isInTask;
    private boolean hasTurn;
    private long commonDebt;
    private long repaid;
    private long repaidAt;

    ReadShare(Supplier<Limits> limits) {
        this.limits = limits;
    }

    synchronized void add(Effect.Read read, Consumer<Event> done, long now) {
        arrived.add(new WaitingRead(read, done, tasksQueued, now));
    }

    /** The tasks that have not begun are about to be dropped, and a turn may be among them. */
    synchronized void drop() {
        arrived.clear();
        ready.clear();
        hasTurn = false;
    }

    /** Returns the number of a task that is about to be queued. */
    synchronized long onTaskQueued() {
        return ++tasksQueued;
    }

    synchronized long lastTask() {
        return tasksQueued;
    }

    synchronized void onTaskBegun(long number, long now) {
        repay(now);
        tasksBegun = number;
        isInTask = true;
    }

    synchronized void onTaskEnded(long now) {
        repay(now);
        isInTask = false;
    }

    private void repay(long now) {
        long more = Math.max(0, now - repaidAt) / (isInTask ? WORK_PER_READ : 1);
        repaidAt = now;
        repaid += more;
        commonDebt = Math.max(0, commonDebt - more);
        resting.values().removeIf(until -> until <= repaid);
    }

    /** Returns whether the caller has to queue a turn for the reads, behind all other tasks. */
    synchronized boolean claimTurn(LongSupplier clock) {
        if (hasTurn || (arrived.isEmpty() && ready.isEmpty())) {
            return false;
        }
        repay(clock.getAsLong());
        hasTurn = !arrived.isEmpty() || first() != null;
        return hasTurn;
    }

    private WaitingRead first() {
        return ready.first((client, bytes) -> resting.containsKey(client));
    }

    /** Takes the next read of this turn. Empty ends the turn. */
    synchronized Optional<WaitingRead> next(long now) {
        repay(now);
        while (!arrived.isEmpty() && arrived.peek().lastTask <= tasksBegun) {
            WaitingRead read = arrived.remove();
            ready.add(read.client(), read, 0);
        }
        WaitingRead first = isWorkWaiting() && commonDebt > slice() ? null : first();
        hasTurn = first != null;
        if (hasTurn) {
            ready.take(first.client(), first, 0);
        }
        return Optional.ofNullable(first);
    }

    private boolean isWorkWaiting() {
        return tasksQueued > tasksBegun;
    }

    /** Whether it is too late: a local read has timed out, and a fast one is better ordered. */
    boolean isStale(WaitingRead waiting, long now) {
        long patience = Read.isLocal(waiting.read.read())
                ? limits.get().period(Limit.CLIENT_TIMEOUT).toNanos()
                : slice() * SLICES_IN_A_RETRY / 2;
        return now - waiting.sinceNanos > patience;
    }

    synchronized void onRead(WaitingRead read, long began, long now) {
        long spent = now - began;
        ready.charge(read.client(), spent, 0);
        if (isWorkWaiting()) {
            repaidAt = now;
            repaid += Math.min(spent, slice()) / WORK_PER_READ; // Short reads must not prolong the rest of others.
            commonDebt = Math.min(commonDebt + Math.min(spent, slice()), 2 * slice());
            if (spent > slice()) {
                // Alone, it rests so briefly that its next read still has time to run.
                long most = limits.get().period(Limit.CLIENT_TIMEOUT).toNanos() / 2 / WORK_PER_READ;
                resting.put(read.client(), repaid + Math.min(spent - slice(), most) * (resting.size() + 1));
            }
        }
    }

    private long slice() {
        return limits.get().period(Limit.CLIENT_RETRY).toNanos() / SLICES_IN_A_RETRY;
    }
}

package dev.quorate.core.client;

import dev.quorate.core.Limit;
import dev.quorate.core.Limits;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The invocations that wait until they may become requests, in the order of the calls. All times are in nanoseconds.
 *
 * <p>Under sustained overload, each would leave a plain queue just before its deadline, and all work would be wasted. So this queue
 * sheds load, like CoDel (RFC 8289). It becomes overloaded if invocations leave it after more than half their timeout, and it has
 * not become shorter one retransmission timeout later. The backlog of a burst or an outage does become shorter, and so gets its full
 * timeout. The queue stays overloaded until it is empty. Meanwhile, invocations that have waited for longer than the retransmission
 * timeout are refused in favour of those that have not. Refusing a new invocation is cheaper, so an overloaded queue
 * also takes no more invocations than have lately started within that time.
 */
final class WaitingInvocations {
    private record Waiting(ClientEvent.Invoke invoke, long since, boolean wasSent) {}

    /** The queue's size at one time. */
    private record Backlog(int size, long at) {}

    private final NavigableMap<Long, Waiting> byInvocation = new TreeMap<>();
    private final Map<Long, Long> invocationByTicket = new TreeMap<>();

    private long longWait;
    private long shortWait;
    private boolean isOverloaded;
    /** What the queue has to fall below. Null unless the last invocation that left it had waited for long. */
    private Backlog backlog;

    /** An overloaded queue takes at least this many, so that the requests of one round trip do not empty it. */
    private int minCapacity;
    /** When the current period began. A period lasts for {@link #shortWait}, and until the next start. */
    private long periodBegan;

    private int startedInPeriod;
    private int startedInLastPeriod;

    void configure(Limits limits) {
        minCapacity = 2 * limits.get(Limit.REQUESTS_PER_SESSION);
        longWait = limits.period(Limit.CLIENT_TIMEOUT).toNanos() / 2;
        shortWait = Math.min(longWait, limits.period(Limit.CLIENT_RETRY).toNanos());
    }

    int size() {
        return byInvocation.size();
    }

    boolean isEmpty() {
        return byInvocation.isEmpty();
    }

    /** @param wasSent whether it is a repetition, which must not be refused as if it had never been sent */
    void add(long invocation, ClientEvent.Invoke invoke, long now, boolean wasSent) {
        if (isEmpty()) {
            isOverloaded = false;
            backlog = null;
            periodBegan = now;
            startedInPeriod = 0;
        }
        byInvocation.put(invocation, new Waiting(invoke, now, wasSent));
        invocationByTicket.put(invoke.ticket(), invocation);
    }

    /** Empty if no invocation with that ticket waits. */
    Optional<Long> withTicket(long ticket) {
        return Optional.ofNullable(invocationByTicket.get(ticket));
    }

    /** The invocation whose turn it is. There must be one. */
    long first() {
        return byInvocation.firstKey();
    }

    /** The {@linkplain #first first} invocation. */
    ClientEvent.Invoke peek() {
        return byInvocation.firstEntry().getValue().invoke();
    }

    /** Whether the first invocation was never sent, and has less time left than a call needs: a quarter to three quarters of its timeout. */
    boolean isFirstStale(long now, long needed) {
        Waiting first = byInvocation.firstEntry().getValue();
        return !first.wasSent()
                && 2 * longWait - (now - first.since())
                        < Math.max(longWait / 2, Math.min(needed, longWait + longWait / 2));
    }

    /** Whether the {@linkplain #first first} invocation has to be refused instead of started. */
    boolean shedsFirst(long now) {
        long waited = now - byInvocation.firstEntry().getValue().since();
        if (waited <= longWait) {
            backlog = null;
        } else if (backlog == null || now - backlog.at() >= shortWait) {
            isOverloaded |= backlog != null && size() >= backlog.size();
            backlog = new Backlog(size(), now);
        }
        return isOverloaded
                && !byInvocation.firstEntry().getValue().wasSent()
                && waited > shortWait
                && newestWaited(now) <= shortWait;
    }

    /**
     * Whether a new invocation has to be refused, because it would wait for too long. A recent one always gets to wait, because old
     * ones are shed only in its favour.
     */
    boolean shedsNew(long now) {
        return isOverloaded
                && size() >= Math.max(minCapacity, startedInLastPeriod)
                && newestWaited(now) <= shortWait / 2;
    }

    private long newestWaited(long now) {
        return now - byInvocation.lastEntry().getValue().since();
    }

    /** Removes the {@linkplain #first first} invocation, which becomes a request. */
    ClientEvent.Invoke startFirst(long now) {
        if (now - periodBegan >= shortWait) {
            periodBegan = now;
            startedInLastPeriod = startedInPeriod;
            startedInPeriod = 0;
        }
        startedInPeriod++;
        return remove(first());
    }

    /** Null if that invocation does not wait. */
    ClientEvent.Invoke remove(long invocation) {
        Waiting removed = byInvocation.remove(invocation);
        if (removed == null) {
            return null;
        }
        invocationByTicket.remove(removed.invoke().ticket());
        return removed.invoke();
    }
}

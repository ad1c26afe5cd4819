package dev.quorate.core.client;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The invocations that wait until they may become requests, in the order of the calls. All times are in nanoseconds.
 *
 * <p>Under sustained overload, each would leave a plain queue just before its deadline, and all work would be wasted. So an invocation
 * that would miss its deadline is refused, in favour of a later one that would not. A burst thus gets its full timeout.
 */
final class WaitingInvocations {
    private record Waiting(ClientEvent.Invoke invoke, long deadline, boolean wasSent) {}

    private final NavigableMap<Long, Waiting> byInvocation = new TreeMap<>();
    private final Map<Long, Long> invocationByTicket = new TreeMap<>();

    int size() {
        return byInvocation.size();
    }

    boolean isEmpty() {
        return byInvocation.isEmpty();
    }

    /** @param wasSent whether it is a repetition, which must not be refused as if it had never been sent */
    void add(long invocation, ClientEvent.Invoke invoke, long deadline, boolean wasSent) {
        byInvocation.put(invocation, new Waiting(invoke, deadline, wasSent));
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

    /** Whether the first invocation was never sent, and expires before a call that starts now would end. */
    boolean isFirstStale(long expectedEnd) {
        Waiting first = byInvocation.firstEntry().getValue();
        return !first.wasSent() && first.deadline() - expectedEnd < 0;
    }

    /** Whether the first invocation has to make way for a later one. */
    boolean shedsFirst(long expectedEnd) {
        return isFirstStale(expectedEnd) && byInvocation.lastEntry().getValue().deadline() - expectedEnd >= 0;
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

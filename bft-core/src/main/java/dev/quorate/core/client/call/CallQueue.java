package dev.quorate.core.client.call;

import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The calls that wait to start, in the order in which they were made. All times are in nanoseconds.
 *
 * <p>Under sustained overload, each would leave a plain queue just before its timeout, and all work would be wasted. So a call
 * that has no chance is refused. One that might just make it is refused only in favour of a later one, so a burst gets its full timeout.
 */
public final class CallQueue {
    private final NavigableSet<Call> calls = new TreeSet<>(Comparator.comparingLong(call -> call.number));
    /** Those that may still become fast reads. */
    private final NavigableSet<Call> reads = new TreeSet<>(calls.comparator());

    private int writes;

    public int size() {
        return calls.size();
    }

    public boolean isEmpty() {
        return calls.isEmpty();
    }

    public boolean hasWrite() {
        return writes > 0;
    }

    public void add(Call call, boolean mayReadFast) {
        writes += calls.add(call) && !call.isRead ? 1 : 0;
        if (mayReadFast) {
            reads.add(call);
        }
        call.enter(Call.State.QUEUED, effects -> remove(call));
    }

    public void remove(Call call) {
        writes -= calls.remove(call) && !call.isRead ? 1 : 0;
        reads.remove(call);
    }

    /** The call whose turn it is. There must be one. */
    public Call first() {
        return calls.first();
    }

    public boolean holdsUnsent(Call call) {
        return calls.contains(call) && !call.wasOrdered();
    }

    public boolean mayReadFast(Call call) {
        return reads.contains(call);
    }

    /** Takes the first call's chance to become a fast read, among those that have one. The call stays queued. */
    public Optional<Call> pollRead() {
        return Optional.ofNullable(reads.pollFirst());
    }

    /** Whether the first call was never sent, and times out before a call that starts now would end. */
    public boolean isFirstStale(long expectedEnd) {
        return !first().wasOrdered() && first().timesOutAt() - expectedEnd < 0;
    }

    /** Whether the first call has no chance, or has to make way for a later one. */
    public boolean shedsFirst(long earliestEnd, long expectedEnd) {
        return isFirstStale(calls.last().timesOutAt() - expectedEnd >= 0 ? expectedEnd : earliestEnd);
    }
}

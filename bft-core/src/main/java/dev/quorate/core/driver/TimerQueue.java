package dev.quorate.core.driver;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * The timers of one state machine, each identified by a {@code T}. Times are nanoseconds from an arbitrary origin, and
 * may overflow. Timers with the same deadline fire in the order in which they were started. Not thread-safe.
 */
final class TimerQueue<T> {
    private record Armed<T>(T timer, long deadlineNanos, long order) implements Comparable<Armed<T>> {
        @Override
        public int compareTo(Armed<T> other) {
            int byDeadline = Long.signum(deadlineNanos - other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(order, other.order);
        }
    }

    /** Looked up only, never iterated over. */
    private final Map<T, Armed<T>> armed = new HashMap<>();
    /** May still contain replaced and stopped timers until their deadlines. */
    private final PriorityQueue<Armed<T>> byDeadline = new PriorityQueue<>();

    private long started;

    /** Starts or restarts a timer. */
    void start(T timer, long deadlineNanos) {
        Armed<T> entry = new Armed<>(timer, deadlineNanos, started++);
        armed.put(timer, entry);
        byDeadline.add(entry);
        if (byDeadline.size() > 64 + 2 * armed.size()) {
            byDeadline.removeIf(old -> !isRunning(old)); // Timers that are started over and over would fill the queue.
        }
    }

    void stop(T timer) {
        armed.remove(timer);
    }

    /** Removes and returns a timer that is due, or returns empty if there is none. */
    Optional<T> pollDue(long nowNanos) {
        if (nanosToNext(nowNanos, 1) > 0) {
            return Optional.empty();
        }
        T due = byDeadline.remove().timer();
        armed.remove(due);
        return Optional.of(due);
    }

    /** Returns the time until the next timer is due, capped at {@code most}, or 0 if one is already due. */
    long nanosToNext(long nowNanos, long most) {
        while (!byDeadline.isEmpty() && !isRunning(byDeadline.peek())) {
            byDeadline.remove();
        }
        Armed<T> first = byDeadline.peek();
        return first == null ? most : Math.min(most, Math.max(0, first.deadlineNanos() - nowNanos));
    }

    boolean isEmpty() {
        return armed.isEmpty();
    }

    private boolean isRunning(Armed<T> entry) {
        Armed<T> newest = armed.get(entry.timer());
        return newest != null && newest.order() == entry.order();
    }
}

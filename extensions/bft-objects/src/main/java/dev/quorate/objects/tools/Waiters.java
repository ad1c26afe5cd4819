package dev.quorate.objects.tools;

import dev.quorate.core.BftClient;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.host.Waiter;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The threads of one client that wait, in all of its toolboxes. Many of them cost the replicas about what one does. Thread-safe.
 *
 * <ul>
 *   <li>Threads that watch the same keys share one watch.
 *   <li>Of the threads in one wait queue, only the first watches: the replicas serve none of the others before it.
 *   <li>Threads that get no watch ask less often the more they are.
 * </ul>
 */
final class Waiters {
    /** An instance refers to its client only while a thread waits. */
    private static final Map<BftClient, Waiters> OF_CLIENTS = Collections.synchronizedMap(new WeakHashMap<>());

    /** By how much each thread without a watch lengthens the pauses of the others. */
    private static final Duration POLL_SPACING = Duration.ofMillis(20);

    /** Short enough to take an offer. */
    private static final Duration LONGEST_PAUSE = LineTable.OFFER.minusSeconds(1);

    /** Why a thread in a wait queue stops waiting for those before it. */
    enum Wake {
        /** No thread of this client is before it. */
        FIRST,
        /** The replicas have served or ended its place. */
        SERVED
    }

    private record Topic(Entries<?, ?> entries, Span<?> span) {}

    private final AtomicInteger pollers = new AtomicInteger();
    private final AtomicLong arrivals = new AtomicLong();

    // Guarded by this.
    private final Map<Topic, SharedWatch<?, ?>> watches = new HashMap<>();
    private final Map<Topic, Integer> watchers = new HashMap<>();
    private final Map<ObjectId, NavigableSet<Place>> lines = new HashMap<>();

    static Waiters of(BftClient client) {
        return OF_CLIENTS.computeIfAbsent(client, any -> new Waiters());
    }

    /** The watch of these keys. The caller has to {@link #unwatch} them. */
    @SuppressWarnings("unchecked") // The entries determine the types.
    synchronized <K, V> SharedWatch<K, V> watch(BftClient client, Entries<K, V> entries, Span<K> span) {
        Topic topic = new Topic(entries, span);
        watchers.merge(topic, 1, Integer::sum);
        return (SharedWatch<K, V>) watches.computeIfAbsent(topic, any -> new SharedWatch<>(client, entries, span));
    }

    /** Returns whether that was the last thread to watch these keys. */
    synchronized boolean unwatch(Entries<?, ?> entries, Span<?> span) {
        Topic topic = new Topic(entries, span);
        return watchers.compute(topic, (any, count) -> count > 1 ? count - 1 : null) == null
                && watches.remove(topic) != null;
    }

    /** The pause of a thread that has no watch, before it asks the replicas. Cancel it if the thread stops waiting. */
    CompletableFuture<Void> pause(Waiter waiter) {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        long nanos = Math.max(Feed.RETRY.toNanos(), pollers.incrementAndGet() * POLL_SPACING.toNanos());
        var unused = pause.whenComplete((over, cancelled) -> pollers.decrementAndGet());
        waiter.later(Math.min(nanos, LONGEST_PAUSE.toNanos()), () -> pause.complete(null));
        return pause;
    }

    /** One thread's place among those of this client in a wait queue. */
    final class Place {
        private static final Comparator<Place> ORDER =
                Comparator.<Place>comparingLong(place -> place.number).thenComparingLong(place -> place.arrival);

        private final ObjectId id;
        private final long arrival = arrivals.incrementAndGet();

        // Guarded by the enclosing instance.
        private long number;
        private CompletableFuture<Wake> woken;

        Place(ObjectId id) {
            this.id = id;
        }

        /** The replicas have given it this number in their wait queue. */
        CompletableFuture<Wake> take(long place) {
            synchronized (Waiters.this) {
                NavigableSet<Place> line = lines.computeIfAbsent(id, any -> new TreeSet<>(ORDER));
                line.remove(this);
                number = place;
                woken = new CompletableFuture<>();
                line.add(this);
                line.first().woken.complete(Wake.FIRST);
                return woken;
            }
        }

        /** Passes on an answer of the replicas, which may have served many at once. */
        void wakeServed(LineState told) {
            synchronized (Waiters.this) {
                lines.getOrDefault(id, Collections.emptyNavigableSet()).stream()
                        .takeWhile(place -> told.hasPassed(place.number))
                        .forEach(place -> place.woken.complete(Wake.SERVED));
            }
        }

        void leave() {
            synchronized (Waiters.this) {
                NavigableSet<Place> line = lines.get(id);
                if (line != null && line.remove(this)) {
                    if (line.isEmpty()) {
                        lines.remove(id);
                    } else {
                        line.first().woken.complete(Wake.FIRST);
                    }
                }
            }
        }
    }
}

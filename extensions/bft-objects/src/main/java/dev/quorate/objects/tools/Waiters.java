package dev.quorate.objects.tools;

import dev.quorate.core.BftClient;
import dev.quorate.objects.Entries;
import dev.quorate.objects.Span;
import dev.quorate.objects.tools.ToolboxCalls.Use;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * The threads of one client that wait, in all of its toolboxes. Many of them cost the replicas about what one does. Thread-safe.
 *
 * <ul>
 *   <li>Threads that watch the same keys share one watch.
 *   <li>Of the threads in one wait queue, only the first watches: the replicas serve none of the others before it.
 *   <li>Only that thread has a place at the replicas, so a client that dies delays the others by one offer. At a barrier, which makes
 *       no offers, each thread has a place.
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
        /** The replicas have served or ended its place, or have something to spare. */
        SERVED
    }

    /** Threads with equal terms can use the same ticket, because even a late call of one does no harm to the other's lease. */
    record Terms(Use use, String holder, Duration lease) {}

    private record Topic(Entries<?, ?> entries, Span<?> span) {}

    private final AtomicInteger pollers = new AtomicInteger();

    // Guarded by this.
    private final Map<Topic, SharedWatch<?, ?>> watches = new HashMap<>();
    private final Map<Topic, Integer> watchers = new HashMap<>();
    private final Map<ObjectId, NavigableSet<Place>> lines = new HashMap<>();
    private long arrivals;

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
    CompletableFuture<Void> pause(Caller caller) {
        CompletableFuture<Void> pause = new CompletableFuture<>();
        long nanos = Math.max(Feed.RETRY.toNanos(), pollers.incrementAndGet() * POLL_SPACING.toNanos());
        Runnable unregister = caller.beforeClose(() -> pause.complete(null));
        var _ = pause.whenComplete((over, cancelled) -> {
            pollers.decrementAndGet();
            unregister.run();
        });
        caller.waiter().later(Math.min(nanos, LONGEST_PAUSE.toNanos()), () -> pause.complete(null));
        return pause;
    }

    /** One thread's place among those of this client in a wait queue. */
    final class Place {
        private static final Comparator<Place> ORDER =
                Comparator.<Place>comparingLong(place -> place.number).thenComparingLong(place -> place.arrival);

        private final ObjectId id;
        private final Terms terms;

        // Guarded by the enclosing instance.
        private long number;
        private long arrival;
        private CompletableFuture<Wake> woken;
        private Claim inherited;

        Place(Terms terms) {
            this.id = terms.use().id();
            this.terms = terms;
        }

        /** Joins the threads that wait, or stays among them. They are ordered by {@code place}, and then by arrival. */
        CompletableFuture<Wake> take(long place) {
            synchronized (Waiters.this) {
                NavigableSet<Place> line = lines.computeIfAbsent(id, any -> new TreeSet<>(ORDER));
                line.remove(this);
                number = place;
                arrival = arrival == 0 ? ++arrivals : arrival;
                woken = new CompletableFuture<>();
                line.add(this);
                line.first().woken.complete(Wake.FIRST);
                return woken;
            }
        }

        /** Passes on an answer of the replicas, which may have served many at once, or have enough for many. */
        void wakeServed(LineState told) {
            synchronized (Waiters.this) {
                Stream<Place> others = lines.getOrDefault(id, Collections.emptyNavigableSet()).stream()
                        .filter(place -> place != this);
                Stream<Place> served = switch (id.kind()) {
                    case BARRIER -> others.takeWhile(place -> told.hasPassed(place.number));
                    case QUEUE -> others.limit(told.free());
                    default -> others.limit(Math.max(0, terms.use().count() - told.held()));
                };
                served.forEach(place -> place.woken.complete(Wake.SERVED));
            }
        }

        /**
         * Leaves this client's place at the replicas to the next thread. Otherwise threads with short waits would keep sending their
         * client to the back. Returns false if that thread cannot use it.
         */
        boolean bequeath(Claim claim) {
            synchronized (Waiters.this) {
                Place heir = lines.get(id).higher(this);
                if (heir == null || !heir.terms.equals(terms)) {
                    return false;
                }
                heir.inherited = claim;
                leave();
                return true;
            }
        }

        /** Hands the next thread a claim that this one has inherited but not used. Returns whether there was such a thread. */
        boolean passOn() {
            synchronized (Waiters.this) {
                boolean hasHeir = inherited != null && bequeath(inherited);
                if (hasHeir) {
                    inherited = null;
                }
                return hasHeir;
            }
        }

        /** Takes what the thread before this one has left to it. */
        Optional<Claim> inherit() {
            synchronized (Waiters.this) {
                Optional<Claim> claim = Optional.ofNullable(inherited);
                inherited = null;
                return claim;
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

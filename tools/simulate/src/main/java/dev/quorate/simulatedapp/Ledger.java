package dev.quorate.simulatedapp;

import dev.quorate.objects.Agreed;
import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredTimers;
import dev.quorate.objects.UnfitException;
import dev.quorate.objects.WatchRule;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A replicated object that shows how often a call has run. */
public interface Ledger {
    Entries<Long, Integer> BOOKINGS = Entries.ofMap(Ledger.class, "bookings", Long.class, Integer.class);

    /** Books an order. Its result, and whether it is denied, depend on all earlier calls. */
    long book(long order) throws DeniedException;

    @ReadOnly
    int bookings(long order);

    /** Says of each index that answers queries whether it equals its function, applied to its map. */
    @ReadOnly
    SortedMap<String, Boolean> compareIndexes();

    /** Only moves the state on. */
    CompletableFuture<Long> visit();

    /** The order was not booked. */
    final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        public DeniedException(String message) {
            super(message);
        }
    }

    /** The code at the replicas that all {@link Releases} share. */
    abstract class Book implements Ledger {
        private final StoredMap<Long, Integer> bookings = new StoredMap<>(WatchRule.anyone());
        private final StoredTimers<Long> reminders = new StoredTimers<>(this::remind);
        final Agreed agreed;
        private long calls;

        Book(Agreed agreed) {
            this.agreed = agreed;
        }

        /** When the timer of an order fires. Some timers wait long enough to outlast a change of the cluster. */
        static Instant deadline(long order, Instant booked) {
            return booked.plusMillis(order % 3 == 2 ? 4_000 : 700 * (order % 4));
        }

        private void remind(long order) throws DeniedException {
            calls++;
            if (order % 7 == 0) {
                throw new DeniedException("no reminder");
            }
            countReminder(order);
        }

        /** Adds the verdict on a complete index. */
        static <V> void compare(
                StoredIndex<Integer, Long, V> index,
                StoredMap<Long, V> map,
                Function<V, Integer> function,
                Map<String, Boolean> verdicts) {
            if (index.isComplete()) {
                List<Map.Entry<Long, V>> expected = map.entries(Span.all())
                        .filter(row -> function.apply(row.getValue()) != null)
                        .sorted(Map.Entry.comparingByValue(Comparator.comparing(function)))
                        .toList();
                try {
                    verdicts.put(
                            index.toString(),
                            index.select(Span.all()).entries().toList().equals(expected));
                } catch (UnfitException e) { // The query has met an entry that matches no row.
                    verdicts.put(index.toString(), false);
                }
            }
        }

        /** Leaves out a slip without a reminder. */
        static Integer ifAny(int reminders) {
            return reminders == 0 ? null : reminders;
        }

        abstract void writeSlip(long order);

        abstract void countReminder(long order);

        @Override
        public long book(long order) throws DeniedException {
            reminders.set(order, deadline(order, agreed.time()));
            if ((calls + order) % 5 == 0) {
                throw new DeniedException("denied after " + calls + " calls");
            }
            bookings.put(order, bookings(order) + 1);
            writeSlip(order);
            return ++calls;
        }

        @Override
        public int bookings(long order) {
            return bookings.get(order).orElse(0);
        }

        @Override
        public CompletableFuture<Long> visit() {
            return CompletableFuture.completedFuture(++calls);
        }
    }
}

package dev.quorate.simulatedapp;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import java.util.concurrent.CompletableFuture;

/** A replicated object that shows how often a call has run. */
public interface Ledger {
    Entries<Long, Integer> BOOKINGS = Entries.ofMap(Ledger.class, "bookings", Long.class, Integer.class);

    /** Books an order. Its result, and whether it is denied, depend on all earlier calls. */
    long book(long order) throws DeniedException;

    @ReadOnly
    int bookings(long order);

    /** Only moves the state on. */
    CompletableFuture<Long> visit();

    /** The order was not booked. */
    final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        public DeniedException(String message) {
            super(message);
        }
    }

    /** The object at the replicas. */
    final class Book implements Ledger {
        private final StoredMap<Long, Integer> bookings = new StoredMap<>(WatchRule.anyone());
        private long calls;

        @Override
        public long book(long order) throws DeniedException {
            if ((calls + order) % 5 == 0) {
                throw new DeniedException("denied after " + calls + " calls");
            }
            bookings.put(order, bookings(order) + 1);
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

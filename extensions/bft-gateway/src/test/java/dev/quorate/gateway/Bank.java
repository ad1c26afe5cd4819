package dev.quorate.gateway;

import dev.quorate.core.CallRules;
import dev.quorate.objects.Entries;
import dev.quorate.objects.LocalClient;
import dev.quorate.objects.LocalEffectsOnly;
import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.StoredValue;
import dev.quorate.objects.WatchRule;
import java.util.concurrent.atomic.AtomicInteger;

/** The service of these tests. */
public interface Bank {
    Entries<String, Long> BALANCES = Entries.ofMap(Bank.class, "balances", String.class, Long.class);
    Entries<Long, Transfer> BOOKINGS = Entries.ofQueue(Bank.class, "bookings", Transfer.class);
    Entries<Pair, Long> TURNOVER = Entries.ofMap(Bank.class, "turnover", Pair.class, Long.class);
    Entries<Long, String> SECRET = Entries.ofValue(Bank.class, "secret", String.class);

    record Pair(String from, String to) {}

    record Transfer(String from, String to, long cents) {
        public Transfer {
            if (cents <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;
        final long missing;

        DeniedException(String message, long missing) {
            super(message);
            this.missing = missing;
        }
    }

    /** Returns the number of the booking. Only "bank" may overdraw. */
    long transfer(Transfer transfer) throws DeniedException;

    @ReadOnly
    long balance(String account);

    default String repeat(String text, int times) {
        return text.repeat(times);
    }

    default void repeat(String text) {}

    /** A correct replica if {@code lies} is null. Otherwise it books and reports each transfer wrongly, and counts them there. */
    static ObjectService service(AtomicInteger lies) {
        return ObjectService.of(Bank.class, () -> new Books(lies));
    }

    static LocalClient local() {
        return LocalClient.of(service(null), CallRules.newest());
    }

    final class Books implements Bank {
        private final StoredMap<String, Long> balances = new StoredMap<>(WatchRule.anyone());
        private final StoredQueue<Transfer> bookings = new StoredQueue<>(WatchRule.anyone());
        private final StoredMap<Pair, Long> turnover = new StoredMap<>(WatchRule.anyone());
        final StoredValue<String> secret = new StoredValue<>();
        private final transient AtomicInteger lies;
        private final transient boolean isLiar;

        Books(AtomicInteger lies) {
            this.lies = lies;
            this.isLiar = lies != null;
        }

        @Override
        public long transfer(Transfer transfer) throws DeniedException {
            if (isLiar) {
                countLie();
                return bookings.add(new Transfer("liar", "liar", 1)) + 1;
            }
            balances.merge(transfer.to(), transfer.cents(), Math::addExact);
            long left = balances.merge(transfer.from(), -transfer.cents(), Math::addExact);
            if (left < 0 && !transfer.from().equals("bank")) {
                throw new DeniedException("too little money", -left);
            }
            turnover.merge(new Pair(transfer.from(), transfer.to()), transfer.cents(), Math::addExact);
            return bookings.add(transfer);
        }

        @LocalEffectsOnly
        private void countLie() {
            lies.incrementAndGet();
        }

        @Override
        public long balance(String account) {
            return balances.getOrDefault(account, 0L);
        }
    }
}

package dev.quorate.objects.guide;

import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.evolution.ConvertedBy;
import dev.quorate.objects.evolution.KnownAs;
import java.time.Instant;
import java.util.function.Function;

/** The later version that the guide to objects shows. */
final class Second {
    private Second() {}

    record Money(long cents, String currency) {}

    static final class FromCents implements Function<Long, Money> {
        @Override
        public Money apply(Long cents) {
            return new Money(cents, "EUR");
        }
    }

    record Transfer(
            String from,
            String to,
            @KnownAs("cents") @ConvertedBy(FromCents.class) Money amount) {}

    record Booking(Transfer transfer, int client, Instant at, String note) {
        Booking(Transfer transfer, int client, Instant at) {
            this(transfer, client, at, "");
        }
    }

    interface Accounts {
        @KnownAs("transfer")
        long book(Transfer transfer);

        @ReadOnly
        long balance(String account);
    }

    static final class Ledger implements Accounts {
        private final StoredMap<String, Long> balances = new StoredMap<>(WatchRule.anyone());
        private final StoredQueue<Booking> bookings = new StoredQueue<>(WatchRule.anyone());

        @Override
        public long book(Transfer transfer) {
            balances.merge(transfer.to(), transfer.amount().cents(), Math::addExact);
            balances.merge(transfer.from(), -transfer.amount().cents(), Math::addExact);
            return bookings.add(new Booking(transfer, 0, Instant.EPOCH, "new"));
        }

        @Override
        public long balance(String account) {
            return balances.getOrDefault(account, 0L);
        }
    }

    /** Has lost the bookings. */
    static final class Forgetful implements Accounts {
        private final StoredMap<String, Long> balances = new StoredMap<>();

        @Override
        public long book(Transfer transfer) {
            return 0;
        }

        @Override
        public long balance(String account) {
            return balances.getOrDefault(account, 0L);
        }
    }
}

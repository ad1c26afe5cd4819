package dev.quorate.objects.guide;

import dev.quorate.objects.Entries;
import dev.quorate.objects.ReadOnly;
import java.time.Instant;
import java.util.List;

public interface Accounts {
    Entries<String, Long> BALANCES = Entries.ofMap(Accounts.class, "balances", String.class, Long.class);

    record Transfer(String from, String to, long cents) {
        public Transfer {
            if (cents <= 0) {
                throw new IllegalArgumentException("not positive");
            }
        }
    }

    record Booking(Transfer transfer, int client, Instant at) {}

    final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        public DeniedException(String message) {
            super(message);
        }
    }

    /** Returns the number of the booking. */
    long transfer(Transfer transfer) throws DeniedException;

    @ReadOnly
    long balance(String account);

    @ReadOnly
    List<Booking> bookings(long from);
}

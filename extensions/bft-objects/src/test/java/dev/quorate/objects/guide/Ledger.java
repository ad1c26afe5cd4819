package dev.quorate.objects.guide;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Agreed;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.StoredQueue;
import dev.quorate.objects.WatchRule;
import java.util.List;
import java.util.Map;

public final class Ledger implements Accounts {
    private static final ClientId TREASURER = new ClientId(0);
    private static final int PAGE = 100;

    private final StoredMap<String, Long> balances = new StoredMap<>(WatchRule.anyone());
    private final StoredQueue<Booking> bookings = new StoredQueue<>();
    private final Agreed agreed;

    public Ledger(Agreed agreed) {
        this.agreed = agreed;
    }

    @Override
    public long transfer(Transfer transfer) throws DeniedException {
        balances.merge(transfer.to(), transfer.cents(), Math::addExact);
        long left = balances.merge(transfer.from(), -transfer.cents(), Math::addExact);
        if (left < 0 && !agreed.client().equals(TREASURER)) {
            throw new DeniedException("only the treasurer may overdraw"); // Undoes both lines above.
        }
        return bookings.add(new Booking(transfer, agreed.client().value(), agreed.time()));
    }

    @Override
    public long balance(String account) {
        return balances.getOrDefault(account, 0L);
    }

    @Override
    public List<Booking> bookings(long from) {
        return bookings.entries(Span.from(from))
                .limit(PAGE)
                .map(Map.Entry::getValue)
                .toList();
    }
}

package dev.quorate.objects.rollout;

import dev.quorate.objects.ObjectService;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.List;

/** An escrow ledger in service version 0. */
final class Deployed {
    private Deployed() {}

    enum Currency {
        EUR,
        USD
    }

    record Terms(String payee, long cents, Currency currency, String ref) {}

    sealed interface State {}

    record Held() implements State {}

    record Deal(long id, Terms terms, State state) {}

    interface Escrows {
        /** Returns the id of the last deal. */
        long open(List<Terms> all);

        @ReadOnly
        Deal deal(long id);
    }

    static final class Ledger implements Escrows {
        private final StoredMap<Long, Deal> deals = new StoredMap<>(WatchRule.anyone());
        private long lastId;

        @Override
        public long open(List<Terms> all) {
            all.forEach(terms -> deals.put(++lastId, new Deal(lastId, terms, new Held())));
            return lastId;
        }

        @Override
        public Deal deal(long id) {
            return deals.get(id).orElseThrow();
        }
    }

    static ObjectService service() {
        return ObjectService.of(Escrows.class, Ledger::new)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }
}

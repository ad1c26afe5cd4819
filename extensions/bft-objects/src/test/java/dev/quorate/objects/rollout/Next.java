package dev.quorate.objects.rollout;

import dev.quorate.objects.ObjectService;
import dev.quorate.objects.Prefix;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.WatchRule;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import dev.quorate.objects.journal.JournalRules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Version 1 of {@link Deployed}, as docs/build/evolving.md shows it. */
final class Next {
    private Next() {}

    enum Currency {
        EUR,
        USD,
        @SinceVersion(1)
        CHF
    }

    record Terms(
            String payee,
            long cents,
            Currency currency,
            @KnownAs("ref") String reference,
            @SinceVersion(1) Optional<Long> fee) {}

    sealed interface State {}

    record Held() implements State {}

    @SinceVersion(1)
    record Disputed(String reason) implements State {}

    record Deal(long id, Terms terms, State state) {}

    record PayeeDeal(String payee, long id) {}

    interface Escrows {
        long open(List<Terms> terms);

        @ReadOnly
        Deal deal(long id);

        /** The ids of up to 1,000 deals; empty until the index is complete. */
        @ReadOnly
        @SinceVersion(1)
        Optional<List<Long>> ofPayee(String payee, long from);
    }

    static final class Ledger implements Escrows {
        private final StoredMap<Long, Deal> deals = new StoredMap<>(WatchRule.anyone());
        private long lastId;

        @SinceVersion(1)
        private final StoredIndex<PayeeDeal, Long, Deal> byPayee =
                deals.indexBy(deal -> new PayeeDeal(deal.terms().payee(), deal.id()));

        @Override
        public long open(List<Terms> terms) {
            for (Terms each : terms) {
                Deal deal = new Deal(++lastId, each, new Held());
                deals.put(deal.id(), deal);
            }
            return lastId;
        }

        @Override
        public Deal deal(long id) {
            return deals.get(id).orElseThrow();
        }

        @Override
        public Optional<List<Long>> ofPayee(String payee, long from) {
            if (!byPayee.isComplete()) {
                return Optional.empty();
            }
            return Optional.of(byPayee.select(Prefix.of(PayeeDeal.class, payee), Span.from(new PayeeDeal(payee, from)))
                    .values()
                    .limit(1000)
                    .map(Deal::id)
                    .toList());
        }
    }

    static ObjectService service() {
        return ObjectService.of(Escrows.class, Ledger::new)
                .serviceVersions(0, 1)
                .withJournal(JournalRules.since(0)
                        .keptFor(Duration.ofDays(30))
                        .bytesPerClient(1L << 30)
                        .readableBy(client -> true));
    }
}

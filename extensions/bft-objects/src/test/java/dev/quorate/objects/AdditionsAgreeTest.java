package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.ReplicatedService;
import dev.quorate.objects.evolution.Defaults;
import dev.quorate.objects.evolution.KnownAs;
import dev.quorate.objects.evolution.SinceVersion;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Ways in which an addition to a type could make replicas differ. */
class AdditionsAgreeTest {
    private static final Deal WITH_FEE = new Deal(1, Optional.of(9));

    record Deal(int id, @SinceVersion(1) Optional<Integer> fee) {}

    interface Deals {
        void open();

        Deal last();
    }

    static final class CachedDeals implements Deals {
        private final StoredMap<Integer, Deal> stored = new StoredMap<>();
        private transient Deal cached;

        @Override
        public void open() {
            cached = WITH_FEE;
            stored.put(1, cached);
        }

        @Override
        public Deal last() {
            return cached != null ? cached : stored.get(1).orElseThrow();
        }
    }

    private static <T> T client(Class<T> type, ReplicatedService service) {
        return ObjectClient.of(type, LocalClient.of(service));
    }

    @Test
    void aCacheDoesNotKeepAComponentThatWasNeverStored() throws Exception {
        AtVersion service = new AtVersion(0, ObjectService.of(Deals.class, CachedDeals::new));
        client(Deals.class, service).open();
        service.raise();

        assertThat(client(Deals.class, service).last().fee()).isEmpty();
    }

    interface Offers {
        @SinceVersion(2)
        Deal swap(Deal next);
    }

    static final class OneOffer implements Offers {
        private Deal offer = WITH_FEE;

        @Override
        public Deal swap(Deal next) {
            Deal before = offer;
            offer = next;
            return before;
        }
    }

    /** No snapshot has the object yet, so a replica that is restored in version 1 has the fee. */
    @Test
    void aNewObjectKeepsItsInitialValuesThroughEarlierVersions() throws Exception {
        ObjectService service = ObjectService.of(Offers.class, OneOffer::new).serviceVersions(0, 2);
        service.migrateToVersion(1);
        service.migrateToVersion(2);

        assertThat(client(Offers.class, service).swap(WITH_FEE)).isEqualTo(WITH_FEE);
    }

    record Ticket(int seat, @SinceVersion(1) Optional<UUID> id) {
        @LocalEffectsOnly
        Ticket {
            id = id.isPresent() ? id : Optional.of(UUID.randomUUID());
        }
    }

    interface Tickets {
        default void book(Ticket ticket) {}
    }

    static final class Office implements Tickets {}

    @Test
    void aRecordThatCouldDrawItsDefaultIsRefused() {
        assertThatThrownBy(() -> ObjectService.of(Tickets.class, Office::new))
                .hasMessageContainingAll("cannot give defaults", "@Defaults");
    }

    @SuppressWarnings("serial")
    interface Bank {
        class Denied extends Exception {}

        default void pay() throws Denied {}
    }

    @KnownAs("Bank")
    @SuppressWarnings("serial")
    interface NewBank {
        @KnownAs("Denied")
        class Declined extends Exception {}

        final class NoFunds extends Declined {}

        default void pay() throws Declined {}
    }

    static final class Branch implements Bank {}

    static final class NewBranch implements NewBank {}

    @Test
    void replicasCompareTheSubclassesThatRepliesName() {
        assertThat(ObjectService.of(NewBank.class, NewBranch::new).declarations(0))
                .isNotEqualTo(ObjectService.of(Bank.class, Branch::new).declarations(0));
    }

    record Row(int id, @SinceVersion(1) List<Boolean> seats) {
        @Defaults
        Row(int id) {
            this(id, Collections.nCopies(999, false));
        }
    }

    interface Hall {
        default int add(List<Row> rows) {
            return rows.size();
        }
    }

    static final class Theatre implements Hall {}

    @Test
    void defaultsAreLimitedOnceEveryReplicaHasThem() {
        Hall before = client(Hall.class, new AtVersion(0, ObjectService.of(Hall.class, Theatre::new)));
        Hall after =
                client(Hall.class, ObjectService.of(Hall.class, Theatre::new).serviceVersions(0, 1));
        List<Row> rows = Collections.nCopies(251, new Row(1));

        assertThat(before.add(rows)).isEqualTo(251);
        assertThat(after.add(rows.subList(0, 250))).isEqualTo(250);
        assertThatThrownBy(() -> after.add(rows)).hasMessageContaining("more than 250000 defaults");
    }

    enum Currency {
        EUR,
        @SinceVersion(1)
        CHF
    }

    interface Exchange {
        default int count() {
            return Currency.values().length;
        }

        default String parse(String text) {
            return Optional.of(text).map(Currency::valueOf).toString();
        }

        int guarded();

        @SinceVersion(1)
        default int later() {
            return count();
        }
    }

    static final class Desk implements Exchange {
        private final Agreed agreed;

        Desk(Agreed agreed) {
            this.agreed = agreed;
        }

        @Override
        public int guarded() {
            return agreed.serviceVersion() == 0 ? 1 : Currency.values().length;
        }
    }

    @Test
    void aMethodThatCanGetALaterConstantMustAskForTheVersion() {
        ObjectService service = ObjectService.of(Exchange.class, Desk::new).serviceVersions(0, 1);
        String earlier = service.description().replaceAll(".*later.*\n", "");

        assertThatThrownBy(() -> service.requireSideBySideWith(earlier, 0))
                .hasMessageContainingAll(
                        "Exchange.count calls Currency.values", "Exchange.parse calls Currency.valueOf")
                .hasMessageNotContainingAny("guarded", "later");
        service.requireSideBySideWith(service.description(), 1);
    }
}

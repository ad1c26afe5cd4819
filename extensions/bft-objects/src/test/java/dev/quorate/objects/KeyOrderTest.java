package dev.quorate.objects;

import static java.time.Month.APRIL;
import static java.time.Month.JANUARY;
import static java.time.Month.MARCH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorate.simulator.Reduction;
import dev.quorate.simulator.Simulation;
import java.time.Month;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests remark when the stored order of keys, unlike their natural one, decides which entries a call gets. */
class KeyOrderTest {
    /** The highest price comes first. */
    record Bid(long price) implements Comparable<Bid> {
        @Override
        public int compareTo(Bid other) {
            return Long.compare(other.price, price);
        }
    }

    /** Its {@code compareTo} agrees with the stored order. */
    record Ask(long price) implements Comparable<Ask> {
        @Override
        public int compareTo(Ask other) {
            return Long.compare(price, other.price);
        }
    }

    record Sale(String shop, Month month) {}

    record Due(Month month, long number) {}

    static final class Market implements Runnable {
        final StoredSet<Bid> bids = new StoredSet<>();
        final StoredSet<Ask> asks = new StoredSet<>();
        final StoredMap<Month, Long> totals = new StoredMap<>();
        final StoredSet<Sale> sales = new StoredSet<>();
        final StoredSet<Due> dues = new StoredSet<>();
        private final transient Consumer<Market> query;

        Market(Consumer<Market> query) {
            this.query = query;
        }

        @Override
        public void run() {
            for (Month month : Month.values()) {
                bids.add(new Bid(month.getValue()));
                asks.add(new Ask(month.getValue()));
                totals.put(month, 1L);
                sales.add(new Sale("a", month));
                sales.add(new Sale("b", month));
                dues.add(new Due(month, 1));
            }
            query.accept(this);
        }
    }

    private static Arguments query(String remark, Consumer<Market> query) {
        return arguments(remark, query);
    }

    private static void take(Stream<?> entries) {
        assertThat(entries.toList()).isNotNull();
    }

    static Stream<Arguments> queries() {
        return Stream.of(
                query(
                        "missed Bid[price=12]",
                        m -> take(m.bids.elements(Span.all()).limit(1))),
                query(
                        "missed Bid[price=1]",
                        m -> take(m.bids.descending(Span.all()).limit(3))),
                query("got JULY", m -> take(m.totals.keys(Span.from(JANUARY).through(MARCH)))),
                query("missed JANUARY", m -> take(m.totals.keys(Span.between(JANUARY, APRIL)))),
                query(
                        "missed Sale[shop=b, month=JANUARY]",
                        m -> take(m.sales
                                .elements(Prefix.of(Sale.class, "b"), Span.all())
                                .limit(1))),
                query(
                        "got Sale[shop=a, month=FEBRUARY]",
                        m -> take(m
                                .sales
                                .descending(
                                        Prefix.of(Sale.class, "a"),
                                        Span.<Sale>all().through(new Sale("a", JANUARY)))
                                .skip(1)
                                .findFirst()
                                .stream())),
                query(
                        "missed Sale[shop=a, month=APRIL]",
                        m -> take(m
                                .sales
                                .descending(Span.<Sale>all().through(new Sale("a", Month.MAY)))
                                .filter(sale -> sale.month() != Month.MAY)
                                .findFirst()
                                .stream())),
                query(
                        "missed Bid[price=12]",
                        m -> take(m.bids.elements(Span.after(
                                        m.bids.elements(Span.all()).findFirst().orElseThrow()))
                                .limit(1))),
                query(
                        "",
                        m -> assertThat(m.bids.elements(Span.all())
                                        .mapToLong(Bid::price)
                                        .anyMatch(price -> price == 2))
                                .isTrue()),
                query("", m -> take(m.sales.elements(Prefix.of(Sale.class, "b"), Span.all()).findAny().stream())),
                query(
                        "",
                        m -> take(m.sales
                                .elements(Span.all())
                                .takeWhile(sale -> sale.shop().equals("a")))),
                query("", m -> take(m.asks.elements(Span.all()).limit(3))),
                query(
                        "",
                        m -> take(m.bids.elements(Span.all())
                                .sorted(Comparator.naturalOrder())
                                .limit(1))),
                query("", m -> take(m.totals.values(Span.all()))),
                query(
                        "",
                        m -> take(m.totals.keys(Span.after(
                                m.totals.keys(Span.all()).limit(2).toList().get(1))))),
                query("", m -> take(m.totals.keys(Span.key(MARCH)))),
                query(
                        "",
                        m -> take(m.sales
                                .elements(Prefix.of(Sale.class, "b"), Span.all())
                                .limit(100))),
                query(
                        "",
                        m -> take(m.dues.elements(Prefix.of(Due.class, MARCH), Span.all())
                                .limit(1))),
                query(
                        "",
                        m -> take(m.dues.elements(Span.from(new Due(JANUARY, 0)))
                                .takeWhile(due -> due.month() == JANUARY))));
    }

    @ParameterizedTest
    @MethodSource("queries")
    void aLocalClientRemarksOnlyIfTheOrderDecides(String remark, Consumer<Market> query) {
        LocalClient client = LocalClient.of(ObjectService.of(Runnable.class, () -> new Market(query)));
        ObjectClient.of(Runnable.class, client).run();

        assertThat(client.remarks()).hasSize(remark.isEmpty() ? 0 : 1).allMatch(made -> made.contains(remark));
    }

    @Test
    void anUndoneWriteIsNotMissed() {
        AtomicBoolean fails = new AtomicBoolean(true);
        LocalClient client = LocalClient.of(ObjectService.of(
                Runnable.class,
                () -> new Market(m -> {
                    if (fails.getAndSet(false)) {
                        m.asks.add(new Ask(0));
                        throw new IllegalStateException("undone");
                    }
                    take(m.asks.elements(Span.all()).limit(1));
                    take(m.asks.descending(Span.all()));
                })));
        Runnable market = ObjectClient.of(Runnable.class, client);
        assertThatThrownBy(market::run).hasRootCauseMessage("undone");
        market.run();

        assertThat(client.remarks()).isEmpty();
    }

    @Test
    void aSimulationRemarksToo() {
        Simulation simulation = ObjectSimulation.of(
                        Runnable.class,
                        () -> new Market(m -> take(m.bids.elements(Span.all()).limit(1))))
                .inOneJvm()
                .mild()
                .replicas(4)
                .reduced(Reduction.NONE.withOperations(3));
        simulation.requireHolds(1);

        assertThat(simulation.remarks()).singleElement().asString().startsWith("Runnable.bids is sorted");
    }
}

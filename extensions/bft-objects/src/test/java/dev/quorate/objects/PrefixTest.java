package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.junit.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prefixes of record keys, and descending order. */
class PrefixTest {
    private static final ValueType<List<String>> NOTES = new ValueType<>() {};
    private static final Entries<Trade, List<String>> TRADES = Entries.ofMap(Book.class, "trades", Trade.class, NOTES);

    record Trade(int firm, String stock, long number) {
        Trade {
            if (stock.isEmpty() || number <= 0) {
                throw new IllegalArgumentException("no trade");
            }
        }
    }

    interface Book {
        void add(Trade trade);

        /** What each kind of stream gives. */
        List<List<Trade>> list(int firm, String stock, Span<Trade> span);

        List<Long> newest();
    }

    static final class Trades implements Book {
        private final StoredMap<Trade, List<String>> trades =
                new StoredMap<>(WatchRule.within(client -> Prefix.of(Trade.class, client.value()))
                        .onlyFor(client -> client.value() < 3));
        private final StoredSet<Trade> open = new StoredSet<>((client, span) -> client.value() == 0);
        private final StoredQueue<List<String>> log = new StoredQueue<>(WatchRule.anyone());
        private final StoredValue<List<String>> last = new StoredValue<>(WatchRule.anyone());

        @Override
        public void add(Trade trade) {
            trades.put(trade, List.of(trade.stock()));
            open.add(trade);
            log.add(List.of(trade.stock()));
            last.set(List.of(trade.stock()));
        }

        @Override
        public List<List<Trade>> list(int firm, String stock, Span<Trade> span) {
            Prefix<Trade> prefix = Prefix.of(Trade.class, firm, stock);
            return List.of(
                    trades.entries(prefix, span).map(Map.Entry::getKey).toList(),
                    open.elements(prefix, span).toList(),
                    trades.descending(prefix, span).map(Map.Entry::getKey).toList(),
                    open.descending(prefix, span).toList());
        }

        @Override
        public List<Long> newest() {
            return Stream.of(
                            trades.descending(Span.all())
                                    .map(entry -> entry.getKey().number()),
                            open.descending(Span.all()).map(Trade::number),
                            log.descending(Span.all()).map(Map.Entry::getKey))
                    .map(numbers -> numbers.findFirst().orElseThrow())
                    .toList();
        }
    }

    private static final Trade FIRST = new Trade(1, "a", 1);
    private static final Trade SECOND = new Trade(1, "a", 2);
    private static final Trade LAST = new Trade(1, "a", Long.MAX_VALUE);
    private static final List<Trade> ALL =
            List.of(new Trade(0, "a", 5), FIRST, SECOND, LAST, new Trade(1, "ab", 1), new Trade(2, "a", 9));

    private final LocalClient client = LocalClient.of(ObjectService.of(Book.class, Trades::new));
    private final Book book = ObjectClient.of(Book.class, client);

    @Test
    void aPrefixSelectsItsKeysInBothDirectionsAndASpanPagesThem() {
        ALL.forEach(book::add);
        List<Trade> up = List.of(FIRST, SECOND, LAST);
        List<Trade> down = List.of(LAST, SECOND, FIRST);

        assertThat(book.list(1, "a", Span.all())).isEqualTo(List.of(up, up, down, down));
        assertThat(book.list(1, "a", Span.after(FIRST).before(LAST))).containsOnly(List.of(SECOND));
        assertThat(book.list(0, "a", Span.from(FIRST))).containsOnly(List.of());
        assertThat(book.newest()).containsExactly(9L, 9L, 5L);
    }

    @Test
    void aClientWatchesOnlyWithinItsPrefix() throws InterruptedException {
        Watch<Trade, List<String>> own = TRADES.watch(client.as(1), Prefix.of(Trade.class, 1, "ab"));
        TRADES.watch(client.as(1), Prefix.of(Trade.class, 1));
        TRADES.watch(client.as(1), Span.key(FIRST));
        ALL.forEach(book::add);

        assertThat(own.next(Duration.ZERO).changes())
                .containsExactly(new Watch.Change<>(new Trade(1, "ab", 1), Optional.of(List.of("ab"))));
        assertThatThrownBy(() -> TRADES.watch(client.as(2), Prefix.of(Trade.class, 1)))
                .hasMessageContaining("WatchRule");
        assertThatThrownBy(() -> TRADES.watch(client.as(3), Prefix.of(Trade.class, 3)))
                .hasMessageContaining("WatchRule");
        for (Span<Trade> wider :
                List.of(Span.from(FIRST), Span.between(ALL.get(0), LAST), Span.between(FIRST, ALL.get(5)))) {
            assertThatThrownBy(() -> TRADES.watch(client.as(1), wider)).hasMessageContaining("WatchRule");
        }
    }

    @Test
    void aRuleForSpansAllowsAPrefixOnlyIfItAllowsAllKeys() throws InterruptedException {
        Entries<Trade, Boolean> open = Entries.ofSet(Book.class, "open", Trade.class);

        open.watch(client, Prefix.of(Trade.class, 1));
        assertThatThrownBy(() -> open.watch(client.as(1), Prefix.of(Trade.class, 1)))
                .isInstanceOf(InvocationException.class);
    }

    @Test
    void queuesAndValuesOfAGenericTypeCanBeWatched() throws InterruptedException {
        for (Entries<Long, List<String>> entries :
                List.of(Entries.ofQueue(Book.class, "log", NOTES), Entries.ofValue(Book.class, "last", NOTES))) {
            Watch<Long, List<String>> watch = entries.watch(client, Span.all());
            book.add(FIRST);

            assertThat(watch.next(Duration.ZERO).changes().get(0).value()).contains(List.of("a"));
        }
    }

    record Order(long warehouse, long number) {}

    record Line(Order order, int index) {}

    @Test
    void aPrefixWidensNumbersAndReachesIntoARecord() {
        Prefix<Line> first = Prefix.of(Line.class, Prefix.of(Order.class, 1));

        assertThat(first.encloses(Span.key(new Line(new Order(1, 9), 0)))).isTrue();
        assertThat(first.encloses(Span.key(new Line(new Order(2, 9), 0)))).isFalse();
        assertThatThrownBy(() -> Prefix.of(Line.class, Prefix.of(Trade.class, 1)))
                .hasMessageContaining("of the type Order");
    }

    @Test
    void aPrefixHasTheTypesOfTheFirstComponents() {
        assertThatThrownBy(() -> Prefix.of(Trade.class, 1L)).hasMessageContaining("of the type int");
        assertThatThrownBy(() -> Prefix.of(Trade.class, 1, "a", 1L)).hasMessageContaining("use Span.key");
    }

    @Test
    void aSpanEnclosesThoseWithinItsBounds() {
        Span<Trade> span = Span.between(FIRST, LAST);

        assertThat(List.of(span, Span.key(FIRST), Span.after(FIRST).through(SECOND)))
                .allMatch(span::encloses);
        assertThat(List.of(
                        Span.<Trade>all(),
                        Span.from(FIRST),
                        Span.key(LAST),
                        Span.key(ALL.get(0)),
                        Span.key(ALL.get(5))))
                .noneMatch(span::encloses);
        assertThat(Span.after(FIRST).encloses(span)).isFalse();
        assertThat(Span.from(FIRST).encloses(span)).isTrue();
    }

    @Test
    @Tag("long")
    void aProofCoversAPrefix() throws Exception {
        try (TestCluster cluster = TestCluster.of(() -> ObjectService.of(Book.class, Trades::new))
                .replicas(1)
                .clients(2)
                .open()) {
            ALL.forEach(ObjectClient.of(Book.class, cluster.client(0))::add);
            Prefix<Trade> prefix = Prefix.of(Trade.class, 1, "a");

            ProvenValues<Trade, List<String>> proven = TRADES.check(
                    TRADES.prove(cluster.client(1), prefix, Span.all()).get(), cluster.config());

            assertThat(proven.entries()).map(Map.Entry::getKey).containsExactly(FIRST, SECOND, LAST);
            assertThat(proven.covers(prefix, Span.all())).isTrue();
            assertThat(proven.covers(Prefix.of(Trade.class, 1), Span.all())).isFalse();

            ProvenValues<Trade, List<String>> rest = TRADES.check(
                    TRADES.prove(cluster.client(1), prefix, Span.after(FIRST)).get(), cluster.config());
            assertThat(rest.entries()).map(Map.Entry::getKey).containsExactly(SECOND, LAST);
            assertThat(rest.covers(prefix, Span.after(FIRST))).isTrue();
            assertThat(rest.covers(prefix, Span.all())).isFalse();
            assertThatThrownBy(() -> TRADES.prove(cluster.client(1), prefix, Span.from(SECOND))
                            .get())
                    .hasMessageContaining("with a prefix, prove");
        }
    }
}

package dev.quorate.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.core.InvocationException;
import dev.quorate.core.InvocationException.Reason;
import dev.quorate.core.StateMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** {@link TwoReplicas} compares a replica that runs on with one that is restored after every call. */
class StoredCollectionsTest {
    record Tags(List<String> names) {
        Tags {
            if (names.isEmpty()) {
                throw new IllegalArgumentException("no tags");
            }
        }
    }

    static final class DeniedException extends Exception {
        private static final long serialVersionUID = 1;

        DeniedException(String message) {
            super(message);
        }
    }

    interface Shop {
        long add(String item, long amount);

        void move(String from, String to, long amount) throws DeniedException;

        boolean remove(String item);

        @ReadOnly
        List<String> list(Span<String> span);

        @ReadOnly
        List<String> page(String after);

        @ReadOnly
        long size();

        void fill(int from, int count);

        void tag(String item, Tags tags);

        void addTag(String item, String tag);

        void spoil(String item);

        @ReadOnly
        void sneak();

        boolean visit(UUID guest);

        long order(String item);

        Optional<String> serve();

        Optional<String> motto(Optional<String> next);
    }

    static final class Store implements Shop {
        private final StoredMap<String, Long> stock = new StoredMap<>();
        private final StoredMap<String, Tags> tags = new StoredMap<>();
        private final StoredSet<UUID> guests = new StoredSet<>();
        private final StoredQueue<String> orders = new StoredQueue<>();
        private final StoredValue<String> motto = new StoredValue<>();

        @Override
        public long add(String item, long amount) {
            return stock.merge(item, amount, Math::addExact);
        }

        @Override
        public void move(String from, String to, long amount) throws DeniedException {
            add(to, amount);
            if (add(from, -amount) < 0) {
                throw new DeniedException("too few");
            }
        }

        @Override
        public boolean remove(String item) {
            return stock.remove(item);
        }

        @Override
        public List<String> list(Span<String> span) {
            return stock.keys(span).toList();
        }

        @Override
        public List<String> page(String after) {
            return list(Span.after(after));
        }

        @Override
        public long size() {
            return stock.size();
        }

        @Override
        public void fill(int from, int count) {
            for (int i = from; i < from + count; i++) {
                stock.put("item " + i, 1L);
            }
        }

        @Override
        public void tag(String item, Tags given) {
            tags.put(item, given);
        }

        @Override
        public void addTag(String item, String tag) {
            tags.get(item).orElseThrow().names().add(tag);
        }

        @Override
        public void spoil(String item) {
            Tags spoiled = new Tags(new ArrayList<>(List.of("new")));
            spoiled.names().clear();
            tags.put(item, spoiled);
        }

        @Override
        public void sneak() {
            stock.put("gift", 1L);
        }

        @Override
        public boolean visit(UUID guest) {
            return guests.add(guest);
        }

        @Override
        public long order(String item) {
            return orders.add(item);
        }

        @Override
        public Optional<String> serve() {
            return orders.poll();
        }

        @Override
        public Optional<String> motto(Optional<String> next) {
            Optional<String> before = motto.get();
            next.ifPresentOrElse(motto::set, motto::clear);
            return before;
        }
    }

    private final Shop shop = new TwoReplicas(() -> ObjectService.of(Shop.class, Store::new)).proxy(Shop.class);

    private static void isRefused(ThrowingCallable call, String reason) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.reason()).isEqualTo(Reason.REFUSED))
                .hasMessageContaining(reason);
    }

    @Test
    void aMapListsSpansInOrder() {
        List.of("b", "ab", "", "a", "c", "a\uffff").forEach(item -> shop.add(item, 1));
        assertThat(shop.remove("c")).isTrue();
        assertThat(shop.remove("c")).isFalse();

        assertThat(shop.size()).isEqualTo(5);
        assertThat(shop.list(Span.all())).containsExactly("", "a", "ab", "a\uffff", "b");
        assertThat(shop.list(Span.key("a"))).containsExactly("a");
        assertThat(shop.list(Span.after("a"))).containsExactly("ab", "a\uffff", "b");
        assertThat(shop.list(Span.between("", "ab"))).containsExactly("", "a");
        assertThat(shop.list(Span.after("").through("ab"))).containsExactly("a", "ab");
        assertThat(shop.list(Span.startingWith("a"))).containsExactly("a", "ab", "a\uffff");
        assertThat(shop.list(Span.startingWith("a\uffff"))).containsExactly("a\uffff");
        assertThat(shop.list(Span.between("b", "a"))).isEmpty();
    }

    @Test
    void aCallThatThrowsChangesNothing() {
        shop.add("tea", 5);

        assertThatThrownBy(() -> shop.move("tea", "cup", 6)).isInstanceOf(DeniedException.class);
        isRefused(() -> shop.move(null, "cup", 1), "Shop.stock: a key or a part of it is null");
        assertThatThrownBy(() -> shop.move("tea", "cup", Long.MIN_VALUE + 1))
                .isInstanceOfSatisfying(
                        InvocationException.class, e -> assertThat(e.reason()).isEqualTo(Reason.SERVICE_FAILED));

        assertThat(shop.list(Span.all())).containsExactly("tea");
        assertThat(shop.size()).isEqualTo(1);
        assertThat(shop.add("tea", 0)).isEqualTo(5);
    }

    @Test
    void whatCannotBeStoredIsRefusedInItsCall() {
        isRefused(() -> shop.tag("tea", null), "Shop.tags: a value is null");
        isRefused(() -> shop.spoil("tea"), "Shop.tags: an entry would not be read back");
        isRefused(() -> shop.add("x".repeat(2_100), 1), "Shop.stock: a key has 2101 bytes");
        isRefused(() -> shop.page(null), "a bound of a Span is null");
        isRefused(shop::sneak, "Shop.stock: a @ReadOnly method must not change it");
        assertThat(shop.add("x".repeat(2_000), 1)).isEqualTo(1);
    }

    @Test
    void aCallOverTheLimitOfWritesLeavesNothing() {
        Shop local = ObjectClient.of(Shop.class, LocalClient.of(ObjectService.of(Shop.class, Store::new)));
        local.fill(0, 1);

        // The last write of a call is the collection's size.
        isRefused(() -> local.fill(1, StateMap.MAX_WRITES), "writes in one operation");
        assertThat(local.size()).isEqualTo(1);
        local.fill(1, StateMap.MAX_WRITES - 1);
        assertThat(local.size()).isEqualTo(StateMap.MAX_WRITES);
    }

    @Test
    void aChangeToAValueThatWasReadFails() {
        shop.tag("tea", new Tags(List.of("green")));

        assertThatThrownBy(() -> shop.addTag("tea", "hot")).isInstanceOf(InvocationException.class);
    }

    @Test
    void aSetAQueueAndAValue() {
        assertThat(shop.visit(new UUID(1, 2))).isTrue();
        assertThat(shop.visit(new UUID(1, 2))).isFalse();

        assertThat(shop.order("tea")).isZero();
        assertThat(shop.order("cup")).isEqualTo(1);
        assertThat(shop.serve()).contains("tea");
        assertThat(shop.serve()).contains("cup");
        assertThat(shop.serve()).isEmpty();
        assertThat(shop.order("pot")).isEqualTo(2);

        assertThat(shop.motto(Optional.of("fresh"))).isEmpty();
        assertThat(shop.motto(Optional.empty())).contains("fresh");
        assertThat(shop.motto(Optional.empty())).isEmpty();
    }

    interface Plain {
        void run();
    }

    private static final class Unfit implements Plain {
        private final StoredMap<Double, String> byPrice = new StoredMap<>();
        private final StoredQueue<ArrayList<String>> lists = new StoredQueue<>();
        private StoredSet<String> names = new StoredSet<>();

        @Override
        public void run() {
            names = new StoredSet<>();
            names.add(byPrice + " " + lists);
        }
    }

    private static final class Eager implements Plain {
        private final StoredSet<String> names = new StoredSet<>();

        Eager() {
            run();
        }

        @Override
        public void run() {
            names.add("root");
        }
    }

    /** A service may compare spans, and the message is then its call's result. */
    @Test
    void theRefusalOfAKeyKeepsTheWordingOfEarlierReleases() {
        assertThatThrownBy(() -> Span.key(1.0).encloses(Span.key(2.0)))
                .hasMessage(
                        "Double cannot be part of a key: use texts, integers, BigDecimal, times, enums, UUID, byte[], or records of these");
    }

    @Test
    void unfitFieldsAreNamedAtTheStart() {
        assertThatThrownBy(() -> ObjectService.of(Plain.class, Unfit::new))
                .hasMessageContaining("Unfit.byPrice: Double cannot be part of a key")
                .hasMessageContaining("The integers are byte, short, int and long")
                .hasMessageContaining("Unfit.lists: ArrayList can be changed")
                .hasMessageContaining("Unfit.names: make it final");
        assertThatThrownBy(() -> ObjectService.of(Plain.class, Eager::new))
                .hasMessageContaining("not in the constructor");
    }
}

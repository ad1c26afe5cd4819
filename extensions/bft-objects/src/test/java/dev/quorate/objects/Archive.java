package dev.quorate.objects;

import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** The service of a stored sample: each kind of stored collection, and each type of key. Its stored names and types must stay. */
interface Archive {
    Entries<Key, Item> ITEMS = Entries.ofMap(Archive.class, "items", Key.class, Item.class);

    enum Shelf {
        TOP,
        BOTTOM
    }

    record Numbers(boolean flag, char letter, byte tiny, short small, int medium, long large) {}

    record Times(Instant at, Duration span, LocalDate day, LocalTime time, LocalDateTime both) {}

    record Key(String name, Shelf shelf, UUID id, Numbers numbers, Times times) {
        /** The name has characters of one, two and three bytes. */
        static Key of(int n) {
            LocalDateTime both = LocalDateTime.of(1960 + 10 * n, 2, 3, 4, 5, 6, 7);
            return new Key(
                    "a\u00e4\uffff" + n,
                    List.of(Shelf.values()).get(n % 2),
                    new UUID(-n, n),
                    new Numbers(n % 2 == 0, 'x', (byte) -n, (short) n, -n, Long.MAX_VALUE - n),
                    new Times(
                            Instant.ofEpochSecond(-n, n),
                            Duration.ofMillis(-n),
                            both.toLocalDate(),
                            both.toLocalTime(),
                            both));
        }
    }

    sealed interface Item {
        record Book(List<String> authors, Optional<Shelf> home) implements Item {}

        record Coins(Map<String, Long> counts) implements Item {}

        static Item of(int n) {
            return n % 2 == 0
                    ? new Book(List.of("ann", "bob " + n), Optional.of(Shelf.TOP))
                    : new Coins(Map.of("EUR", (long) n, "CHF", -1L));
        }
    }

    record Contents(List<Item> items, List<byte[]> seals, List<String> log, Optional<Integer> last, long calls) {}

    /** Adds to each collection, and returns the number in the queue. */
    long file(Key key, Item item, int n);

    /** Removes the oldest element of the queue. */
    Optional<String> poll();

    @ReadOnly
    Optional<Item> item(Key key);

    @ReadOnly
    Contents contents();

    final class Stored implements Archive {
        @StoredOrder
        private final StoredMap<Key, Item> items = new StoredMap<>();

        private final StoredSet<byte[]> seals = new StoredSet<>();
        private final StoredQueue<String> log = new StoredQueue<>();
        private final StoredValue<Integer> last = new StoredValue<>();
        private long calls;

        @Override
        public long file(Key key, Item item, int n) {
            calls++;
            items.put(key, item);
            seals.add(new byte[] {(byte) -n, 0});
            last.set(n);
            return log.add("filed " + n);
        }

        @Override
        public Optional<String> poll() {
            return log.poll();
        }

        @Override
        public Optional<Item> item(Key key) {
            return items.get(key);
        }

        @Override
        public Contents contents() {
            return new Contents(
                    items.values(Span.all()).toList(),
                    seals.elements(Span.all()).toList(),
                    log.entries(Span.all()).map(Map.Entry::getValue).toList(),
                    last.get(),
                    calls);
        }
    }
}

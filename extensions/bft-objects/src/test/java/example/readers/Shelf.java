package example.readers;

import dev.quorate.core.ClientId;
import dev.quorate.objects.Guarded;
import dev.quorate.objects.ReadOnly;
import dev.quorate.objects.Span;
import dev.quorate.objects.StoredIndex;
import dev.quorate.objects.StoredMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Entries and plain fields of every kind, and reads of each. */
public interface Shelf {
    void put(int key, int value);

    void remove(int key);

    void tag(String tag, int key);

    void count();

    void open();

    @ReadOnly
    Optional<Integer> get(int key);

    @ReadOnly
    List<Integer> firstFrom(int key, int limit);

    @ReadOnly
    List<Integer> lastBefore(int key, int limit);

    @ReadOnly
    List<Integer> withValue(int value);

    @ReadOnly
    long size();

    @ReadOnly
    String fields();

    /** Changes a plain field by mistake. */
    @ReadOnly
    int stray(String tag);

    /** Catches whatever the map throws. */
    @ReadOnly
    long carefulSize(boolean givesUp);

    final class Stock implements Shelf, Guarded {
        private final StoredMap<Integer, Integer> values = new StoredMap<>();
        private final StoredIndex<Integer, Integer, Integer> byValue = values.indexBy(value -> value);
        private final TreeMap<String, List<Integer>> tags = new TreeMap<>(Comparator.reverseOrder());
        private long counter;
        private String sign = "closed";

        @Override
        public boolean admits(ClientId client, String method) {
            return client.value() != 3 || !tags.containsKey("closed");
        }

        @Override
        public void put(int key, int value) {
            values.put(key, value);
        }

        @Override
        public void remove(int key) {
            values.remove(key);
        }

        @Override
        public void tag(String tag, int key) {
            tags.computeIfAbsent(tag, _ -> new ArrayList<>()).add(key);
        }

        @Override
        public void count() {
            counter++;
        }

        @Override
        public void open() {
            sign = "open";
        }

        @Override
        public Optional<Integer> get(int key) {
            return values.get(key);
        }

        @Override
        public List<Integer> firstFrom(int key, int limit) {
            return values.values(Span.from(key)).limit(limit).toList();
        }

        @Override
        public List<Integer> lastBefore(int key, int limit) {
            return values.descending(Span.<Integer>all().before(key))
                    .limit(limit)
                    .map(Map.Entry::getValue)
                    .toList();
        }

        @Override
        public List<Integer> withValue(int value) {
            return byValue.equalTo(value).entries().map(Map.Entry::getKey).toList();
        }

        @Override
        public long size() {
            return values.size();
        }

        @Override
        public long carefulSize(boolean givesUp) {
            try {
                return values.size() + counter;
            } catch (RuntimeException e) {
                if (givesUp) {
                    throw new InternalError(e);
                }
                return --counter;
            }
        }

        @Override
        public String fields() {
            return counter + " " + tags + " " + sign;
        }

        @Override
        public int stray(String tag) {
            return tags.computeIfAbsent(tag, _ -> new ArrayList<>()).size();
        }
    }
}

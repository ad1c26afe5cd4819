package dev.quorate.objects.codec;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.TreeMap;
import java.util.TreeSet;

/** Fills and checks sorted sets and maps, whose keys may be compared by faulty code. */
public final class Trees {
    private Trees() {}

    /**
     * What comparing each key with itself and with its predecessor shows.
     *
     * @param isSorted whether no comparison contradicts the order of iteration
     * @param incomparable the keys for which a comparison throws
     */
    public record Check(boolean isSorted, List<Object> incomparable) {
        public static final Check PASSED = new Check(true, List.of());
    }

    /** Whether it is sorted by code that is not the JDK's: by a comparator, or by the {@code compareTo} of a record. */
    public static boolean hasCustomOrder(Object container) {
        if (container instanceof SortedMap<?, ?> map) {
            return map.comparator() != null || (!map.isEmpty() && map.firstKey() instanceof Record);
        }
        return container instanceof SortedSet<?> set
                && (set.comparator() != null || (!set.isEmpty() && set.first() instanceof Record));
    }

    /**
     * The comparator of a container, or of the one that it shows, unless a linked copy finds the same keys. That holds for the natural
     * order and its reverse.
     */
    static Optional<Comparator<?>> lostComparator(Object container) {
        Comparator<?> own;
        if (container instanceof SortedMap || container instanceof SortedSet) {
            own = comparator(container);
        } else {
            Spliterator<?> keys = keys(container).spliterator();
            own = keys.hasCharacteristics(Spliterator.SORTED) ? keys.getComparator() : null;
        }
        return own == null || own.equals(Comparator.naturalOrder()) || own.equals(Comparator.reverseOrder())
                ? Optional.empty()
                : Optional.of(own);
    }

    /** The keys of a map, or the elements of a collection. */
    public static Collection<?> keys(Object container) {
        return container instanceof Map<?, ?> map ? map.keySet() : (Collection<?>) container;
    }

    /** Any container that is not sorted passes. */
    public static Check check(Object container) {
        if (!(container instanceof SortedMap || container instanceof SortedSet)) {
            return Check.PASSED;
        }
        Comparator<Object> order = comparator(container);
        List<Object> incomparable = new ArrayList<>();
        boolean isSorted = true;
        boolean isFirst = true;
        Object previous = null;
        for (Object key : keys(container)) {
            try {
                isSorted &= isFirst || order.compare(key, previous) > 0;
                requireComparable(order, key, key);
            } catch (RuntimeException e) {
                incomparable.add(key);
            }
            isFirst = false;
            previous = key;
        }
        return new Check(isSorted, incomparable);
    }

    /** A tree compares its first key with itself in the same way. Only an exception counts. */
    @SuppressWarnings("ReturnValueIgnored")
    private static void requireComparable(Comparator<Object> order, Object key, Object other) {
        order.compare(key, other);
    }

    @SuppressWarnings("unchecked") // It gets the container's own keys.
    private static Comparator<Object> comparator(Object sorted) {
        Comparator<?> own =
                sorted instanceof SortedMap<?, ?> map ? map.comparator() : ((SortedSet<?>) sorted).comparator();
        return (Comparator<Object>) (own == null ? Comparator.naturalOrder() : own);
    }

    /** An empty tree copies a sorted map with its own comparator without comparing, into a shape that depends on the size only. */
    static <K, V> void fill(SortedMap<K, V> empty, List<Map.Entry<K, V>> entries) {
        empty.putAll(new Presorted<>(empty.comparator(), entries));
    }

    /** Fills an empty set without comparing its elements. */
    static <E> void fill(SortedSet<E> empty, List<E> elements) {
        empty.addAll(new Listed<>(empty.comparator(), elements));
    }

    /** Good for being copied only. */
    private static final class Presorted<K, V> extends TreeMap<K, V> {
        private final transient List<Map.Entry<K, V>> entries;

        private Presorted(Comparator<? super K> comparator, List<Map.Entry<K, V>> entries) {
            super(comparator);
            this.entries = entries;
        }

        @Override
        public int size() {
            return entries.size();
        }

        @Override
        public Set<Map.Entry<K, V>> entrySet() {
            return new Listed<>(null, entries);
        }
    }

    /** Good for being copied only. */
    private static final class Listed<E> extends TreeSet<E> {
        private final transient List<E> elements;

        private Listed(Comparator<? super E> comparator, List<E> elements) {
            super(comparator);
            this.elements = elements;
        }

        @Override
        public int size() {
            return elements.size();
        }

        @Override
        public Iterator<E> iterator() {
            return elements.iterator();
        }
    }
}

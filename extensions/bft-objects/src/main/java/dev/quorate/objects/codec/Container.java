package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.SequencedMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

/**
 * What maps and collections have in common: a map is a collection of its entries.
 *
 * @param <C> the container
 * @param <E> what it contains
 */
public interface Container<C, E> {
    /** In which order a container iterates. */
    enum Order {
        /** In the natural order of its elements. */
        NATURAL,
        /** By a comparator of its own. */
        COMPARATOR,
        /** In insertion order. */
        ARRIVAL,
        /** In an order that may differ from machine to machine. */
        NONE;

        private static final Set<Class<?>> HASH_TABLES = Set.of(HashMap.class, ConcurrentHashMap.class);

        /** The order of this collection or map, which may be a view of another one. */
        public static Order of(Object container) {
            Order order = ofClass(container);
            if (order != NONE) {
                return order;
            }
            // Views pass on the characteristics of what they show. Those of an EnumMap do not report theirs.
            Collection<?> keys = Trees.keys(container);
            boolean isOrdered = keys.spliterator().hasCharacteristics(Spliterator.ORDERED)
                    || keys.getClass().getName().startsWith("java.util.EnumMap$")
                    || isValuesOfRange(keys);
            return isOrdered ? ARRIVAL : NONE;
        }

        /**
         * Like {@link #of}, but knows every sequenced collection, and guesses nothing.
         *
         * @throws UnfitException if a linked or a natural copy might behave differently
         */
        public static Order exactly(Object container) {
            Order order = of(container);
            if (order == NATURAL || container instanceof List) {
                return order;
            } else if (Trees.lostComparator(container).isPresent()) {
                throw new UnfitException(
                        "a set or map inside a value is sorted by a comparator, which would be lost:"
                                + " copy it into a List, a LinkedHashSet or a LinkedHashMap, or let its keys implement Comparable");
            } else if (order != NONE) {
                return order;
            } else if (container instanceof SequencedCollection
                    || container instanceof SequencedMap
                    || container instanceof CopyOnWriteArraySet
                    || container.getClass().getPackageName().equals("kotlin.collections.builders")) {
                return ARRIVAL;
            } else if (Trees.keys(container).size() > 1 && !isHashed(Trees.keys(container))) {
                throw new UnfitException(
                        "a collection or map inside a value does not say whether it has an order:"
                                + " copy it into a List, a LinkedHashSet or a LinkedHashMap, or into a HashSet or a HashMap if it has none");
            }
            return NONE;
        }

        /** A view of a hash table has its spliterator. A view of {@code Set.of} or {@code Map.of} shows only that it has no nulls. */
        @SuppressWarnings("ReturnValueIgnored")
        private static boolean isHashed(Collection<?> keys) {
            if (HASH_TABLES.contains(keys.spliterator().getClass().getNestHost())) {
                return true;
            }
            try {
                keys.contains(null);
                return false;
            } catch (NullPointerException e) {
                return true;
            }
        }

        /**
         * A range of a {@code TreeMap} and a {@code Map.of} inherit the same view of their values, which reports no order. Only the
         * range supports removal.
         */
        private static boolean isValuesOfRange(Collection<?> view) {
            if (view.getClass().getEnclosingClass() != AbstractMap.class) {
                return false;
            }
            try {
                view.iterator().remove(); // Before the first element, so it removes nothing.
                return false;
            } catch (IllegalStateException | UnsupportedOperationException e) {
                return e instanceof IllegalStateException;
            }
        }

        /** The order that its class promises. */
        public static Order ofClass(Object container) {
            if (container instanceof SortedMap<?, ?> map) {
                return map.comparator() == null ? NATURAL : COMPARATOR;
            } else if (container instanceof SortedSet<?> set) {
                return set.comparator() == null ? NATURAL : COMPARATOR;
            } else if (container instanceof EnumMap || container instanceof EnumSet) {
                return NATURAL;
            }
            boolean isListed = container instanceof List
                    || container instanceof Queue
                    || container instanceof LinkedHashMap
                    || container instanceof LinkedHashSet;
            return isListed ? ARRIVAL : NONE;
        }
    }

    /** A view of what it contains, in its order. */
    Collection<E> elements(C container);

    void add(C container, E element);

    void clear(C container);

    /** Replaces what it contains. A tree takes the elements in their order, without comparing them: call {@link #sort} next. */
    void fill(C container, List<E> elements);

    /** Sorts a tree again if its keys contradict its order, as after a new version has changed how they are compared. Returns whether they did. */
    default boolean sort(C container) {
        if (Trees.check(container).isSorted()) {
            return false;
        }
        List<E> elements = copy(container);
        clear(container);
        elements.forEach(element -> add(container, element));
        return true;
    }

    /** What it contains now, in its order. */
    default List<E> copy(C container) {
        return new ArrayList<>(elements(container));
    }

    /** The container of this kind for maps. */
    final class OfMap<K, V> implements Container<Map<K, V>, Map.Entry<K, V>> {
        @Override
        public Collection<Map.Entry<K, V>> elements(Map<K, V> map) {
            return map.entrySet();
        }

        @Override
        public void add(Map<K, V> map, Map.Entry<K, V> entry) {
            map.put(entry.getKey(), entry.getValue());
        }

        @Override
        public void clear(Map<K, V> map) {
            map.clear();
        }

        @Override
        public void fill(Map<K, V> map, List<Map.Entry<K, V>> entries) {
            map.clear();
            if (map instanceof SortedMap<K, V> tree) {
                Trees.fill(tree, entries);
            } else {
                entries.forEach(entry -> add(map, entry));
            }
        }

        @Override
        public List<Map.Entry<K, V>> copy(Map<K, V> map) {
            List<Map.Entry<K, V>> entries = new ArrayList<>();
            map.forEach((key, value) -> entries.add(entry(key, value)));
            return entries;
        }

        static <K, V> Map.Entry<K, V> entry(K key, V value) {
            return new AbstractMap.SimpleImmutableEntry<>(key, value);
        }
    }

    /** The container of this kind for collections. */
    final class OfCollection<E> implements Container<Collection<E>, E> {
        @Override
        public Collection<E> elements(Collection<E> collection) {
            return collection;
        }

        @Override
        public void add(Collection<E> collection, E element) {
            collection.add(element);
        }

        @Override
        public void clear(Collection<E> collection) {
            collection.clear();
        }

        @Override
        public void fill(Collection<E> collection, List<E> elements) {
            if (hasFixedSize(collection)) {
                if (collection.size() != elements.size()) {
                    throw new UnfitException("it had " + elements.size() + " elements, and has a fixed size of "
                            + collection.size() + " now: use an ArrayList");
                }
                Collections.copy((List<E>) collection, elements);
                return;
            }
            collection.clear();
            if (collection instanceof SortedSet<E> tree) {
                Trees.fill(tree, elements);
            } else if (collection instanceof List) {
                collection.addAll(elements);
            } else {
                elements.forEach(collection::add);
            }
        }

        /** Whether it is from {@code Arrays.asList}. */
        public static boolean hasFixedSize(Object collection) {
            return collection.getClass().getName().equals("java.util.Arrays$ArrayList");
        }
    }
}

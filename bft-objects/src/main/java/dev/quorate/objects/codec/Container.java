package dev.quorate.objects.codec;

import java.util.AbstractMap;
import java.util.Collection;
import java.util.Deque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;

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

        /** The order of this collection or map. */
        public static Order of(Object container) {
            if (container instanceof SortedMap<?, ?> map) {
                return map.comparator() == null ? NATURAL : COMPARATOR;
            } else if (container instanceof SortedSet<?> set) {
                return set.comparator() == null ? NATURAL : COMPARATOR;
            } else if (container instanceof EnumMap || container instanceof EnumSet) {
                return NATURAL;
            }
            boolean isListed = container instanceof List
                    || container instanceof Deque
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
    }
}

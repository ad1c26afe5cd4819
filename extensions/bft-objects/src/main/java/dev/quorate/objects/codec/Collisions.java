package dev.quorate.objects.codec;

import dev.quorate.objects.UnfitException;
import java.lang.reflect.ParameterizedType;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Refuses keys that a hash table takes quadratic time to hold. Among keys with one hash code, it finds one quickly only if their class
 * is a {@code Comparable} of exactly itself. The JDK's dates are not, and neither are the types of a sealed interface.
 */
final class Collisions {
    /** No real dates come near this. */
    private static final int MOST_WITH_ONE_HASH = 32;

    /** The hash codes of other keys may differ between machines, so only their number can decide. */
    private static final int MOST_OTHER_KEYS = 256;

    private static final ClassValue<Boolean> IS_QUICK = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Enum.class.isAssignableFrom(type)
                    || Arrays.stream(type.getGenericInterfaces())
                            .anyMatch(each -> each instanceof ParameterizedType generic
                                    && generic.getRawType() == Comparable.class
                                    && generic.getActualTypeArguments()[0] == type);
        }
    };

    private Collisions() {}

    /** @param elements of a set, or the entries of a map */
    static void requireFew(List<?> elements) {
        Map<Integer, Integer> dates = new TreeMap<>();
        Set<Object> records = new TreeSet<>();
        int others = 0;
        for (Object element : elements) {
            Object key = keyOf(element);
            if (key instanceof LocalDate || key instanceof LocalDateTime) {
                if (dates.merge(key.hashCode(), 1, Integer::sum) > MOST_WITH_ONE_HASH) {
                    throw new UnfitException("too many keys of a set or map have one hash code: send a sorted one");
                }
            } else if (elements.size() > MOST_OTHER_KEYS && !isQuick(key, records) && ++others > MOST_OTHER_KEYS) {
                throw new UnfitException(
                        "a set or map has more than " + MOST_OTHER_KEYS
                                + " keys that compare as equal, or whose class is not a Comparable of itself: send a sorted one");
            }
        }
    }

    /** Refuses only keys that do collide in this process, so a replica must not use it. */
    static void requireFewHere(List<?> elements) {
        Map<Integer, Integer> counts = new TreeMap<>();
        for (Object element : elements) {
            Object key = keyOf(element);
            boolean mayBeSlow = key instanceof Record || (key != null && !IS_QUICK.get(key.getClass()));
            if (mayBeSlow && counts.merge(key.hashCode(), 1, Integer::sum) > MOST_OTHER_KEYS) {
                throw new UnfitException("more than " + MOST_OTHER_KEYS
                        + " keys of a set or map have one hash code: store a sorted one");
            }
        }
    }

    private static Object keyOf(Object element) {
        return element instanceof Map.Entry<?, ?> entry ? entry.getKey() : element;
    }

    /** A record may compare only some of its components. Then its order does not help among those that it takes for equal. */
    private static boolean isQuick(Object key, Set<Object> earlierRecords) {
        return key == null || (IS_QUICK.get(key.getClass()) && (!(key instanceof Record) || earlierRecords.add(key)));
    }
}

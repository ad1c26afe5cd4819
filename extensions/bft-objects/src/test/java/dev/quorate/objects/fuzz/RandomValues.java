package dev.quorate.objects.fuzz;

import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/** Makes values of a declared type as a careless program does: of any class that fits, and often the same one twice. */
public final class RandomValues {
    public enum Color {
        RED,
        GREEN,
        BLUE
    }

    /** Cannot be compared with itself if its second component is null. */
    public record Name(String first, String last) implements Comparable<Name> {
        @Override
        public int compareTo(Name other) {
            return Comparator.comparing(Name::first).thenComparing(Name::last).compare(this, other);
        }
    }

    /** Its order is not transitive, because the difference overflows. */
    public record Rank(int points) implements Comparable<Rank> {
        @Override
        public int compareTo(Rank other) {
            return points - other.points;
        }
    }

    /** A key that can change in place. */
    public record Tag(List<Long> path) implements Comparable<Tag> {
        @Override
        public int compareTo(Tag other) {
            return path.toString().compareTo(other.path.toString());
        }
    }

    private static final class Money extends BigDecimal {
        private Money(int cents) {
            super(cents);
        }
    }

    /** A value that exists, with its declared type. */
    record Node(Type type, Object value) {}

    private final Random random;
    private final List<Node> existing;

    RandomValues(Random random, List<Node> existing) {
        this.random = random;
        this.existing = existing;
    }

    static Class<?> raw(Type type) {
        return (Class<?>) (type instanceof ParameterizedType generic ? generic.getRawType() : type);
    }

    static Type argument(Type type, int index) {
        return ((ParameterizedType) type).getActualTypeArguments()[index];
    }

    Object of(Type type) throws ReflectiveOperationException {
        List<Node> alike =
                existing.stream().filter(node -> node.type().equals(type)).toList();
        if (!alike.isEmpty() && random.nextInt(4) == 0) {
            return alike.get(random.nextInt(alike.size())).value();
        }
        return !raw(type).isPrimitive() && random.nextInt(30) == 0 ? null : fresh(type, raw(type));
    }

    private Object fresh(Type type, Class<?> raw) throws ReflectiveOperationException {
        int few = random.nextInt(8);
        if (raw == String.class) {
            return "aAbBcdef".substring(few, few + 1).repeat(1 + few % 2);
        } else if (raw == Long.class) {
            return few * 50L;
        } else if (raw == int.class) {
            return random.nextInt();
        } else if (raw == Double.class || raw == double.class) {
            return few == 0 ? Double.longBitsToDouble(0x7ff8_0000_0000_0001L) : few;
        } else if (raw == BigDecimal.class) {
            return random.nextBoolean() ? new Money(few) : BigDecimal.valueOf(few * 10L, 1);
        } else if (raw == Color.class) {
            return Color.values()[few % 3];
        } else if (raw == byte[].class) {
            return new byte[] {(byte) few};
        } else if (raw == Optional.class) {
            return Optional.ofNullable(of(argument(type, 0)));
        } else if (raw.isRecord()) {
            return record(raw);
        }
        return Map.class.isAssignableFrom(raw) ? map(type, raw) : collection(type, raw);
    }

    private Object record(Class<?> type) throws ReflectiveOperationException {
        List<Object> components = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            components.add(of(component.getGenericType()));
        }
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        constructor.setAccessible(true);
        return constructor.newInstance(components.toArray());
    }

    @SuppressWarnings("JdkObsolete")
    private Object collection(Type type, Class<?> raw) throws ReflectiveOperationException {
        List<Object> all = new ArrayList<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            all.add(of(argument(type, 0)));
        }
        return anyThatFits(
                raw,
                List.of(
                        () -> all,
                        () -> new LinkedList<>(all),
                        () -> new ArrayDeque<>(all),
                        () -> List.copyOf(all),
                        () -> Arrays.asList(all.toArray()),
                        () -> Collections.unmodifiableList(all),
                        () -> all.subList(0, all.size()),
                        () -> new HashSet<>(all),
                        () -> Set.copyOf(all),
                        () -> new LinkedHashSet<>(all),
                        () -> new TreeSet<>(all),
                        () -> Collections.unmodifiableSortedSet(new TreeSet<>(all)),
                        () -> random.nextInt(4) == 0 ? new TreeSet<>(all).descendingSet() : new TreeSet<>(all)));
    }

    private Object map(Type type, Class<?> raw) throws ReflectiveOperationException {
        Map<Object, Object> all = new LinkedHashMap<>();
        for (int left = random.nextInt(4); left > 0; left--) {
            all.put(of(argument(type, 0)), of(argument(type, 1)));
        }
        return anyThatFits(
                raw,
                List.of(
                        () -> all,
                        () -> new HashMap<>(all),
                        () -> Map.copyOf(all),
                        () -> Collections.unmodifiableMap(all),
                        () -> new TreeMap<>(all),
                        () -> Collections.synchronizedSortedMap(new TreeMap<>(all)),
                        () -> random.nextInt(4) == 0 ? new TreeMap<>(all).descendingMap() : new TreeMap<>(all)));
    }

    /** Null if the elements fit none of them. */
    private Object anyThatFits(Class<?> type, List<Supplier<Object>> makers) {
        for (int attempt = 0; attempt < 4 * makers.size(); attempt++) {
            try {
                Object made = makers.get(random.nextInt(makers.size())).get();
                if (type.isInstance(made)) {
                    return made;
                }
            } catch (NullPointerException | ClassCastException e) {
                // This class does not take these elements.
            }
        }
        return null;
    }
}

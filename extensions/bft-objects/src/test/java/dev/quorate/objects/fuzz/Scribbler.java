package dev.quorate.objects.fuzz;

import static dev.quorate.objects.fuzz.RandomValues.argument;

import dev.quorate.objects.Span;
import dev.quorate.objects.StoredMap;
import dev.quorate.objects.codec.Container.Order;
import dev.quorate.objects.fuzz.RandomValues.Node;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.StringJoiner;
import java.util.function.Function;

/** Changes the fields of its subclass at random, at any depth. It never depends on the order of a hash table. */
public abstract class Scribbler implements Scribbling {
    @Override
    public String scribble(long seed) throws GaveUpException {
        Random random = new Random(seed);
        StringBuilder seen = new StringBuilder();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            try {
                seen.append(change(random)).append(' ');
            } catch (ReflectiveOperationException | RuntimeException e) {
                if (random.nextInt(4) == 0) {
                    throw new IllegalStateException(e);
                }
                seen.append("failed ");
            }
        }
        if (random.nextInt(12) == 0) {
            throw new GaveUpException(seen.toString());
        }
        return seen + describe();
    }

    private List<Field> fields() {
        List<Field> fields = Arrays.stream(getClass().getDeclaredFields())
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .sorted(Comparator.comparing(Field::getName))
                .toList();
        fields.forEach(field -> field.setAccessible(true));
        return fields;
    }

    @SuppressWarnings("unchecked")
    private Object change(Random random) throws ReflectiveOperationException {
        List<Node> nodes = new ArrayList<>();
        describe(nodes);
        RandomValues values = new RandomValues(random, nodes);
        Field field = fields().get(random.nextInt(fields().size()));
        Type type = field.getGenericType();
        List<Node> inner =
                nodes.stream().filter(node -> isMutable(node.value())).toList();
        if (!inner.isEmpty() && random.nextBoolean()) {
            return change(inner.get(random.nextInt(inner.size())), values, random);
        } else if (field.get(this) instanceof StoredMap<?, ?> stored) {
            ((StoredMap<String, Object>) stored).put("key" + random.nextInt(3), values.of(argument(type, 1)));
            return stored.size();
        } else if (Modifier.isFinal(field.getModifiers())) {
            return change(new Node(type, field.get(this)), values, random);
        }
        field.set(this, values.of(type));
        return "set";
    }

    private static boolean isMutable(Object value) {
        return value instanceof Map || value instanceof Collection || value instanceof byte[];
    }

    @SuppressWarnings("unchecked")
    private static Object change(Node node, RandomValues values, Random random) throws ReflectiveOperationException {
        if (node.value() instanceof byte[] bytes) {
            return bytes[0]++;
        }
        Object first = values.of(argument(node.type(), 0));
        int action = random.nextInt(10);
        if (node.value() instanceof Map<?, ?> map) {
            Object value = values.of(argument(node.type(), 1));
            boolean had = (action < 3 ? map.remove(first) : ((Map<Object, Object>) map).put(first, value)) != null;
            return action == 3 ? map.remove(first) != null : had;
        } else if (node.value() instanceof List<?> list && !list.isEmpty() && action < 6) {
            int index = random.nextInt(list.size());
            if (action < 2) {
                ((List<Object>) list).add(index, first);
                return "inserted";
            }
            return (action < 4 ? list.remove(index) : ((List<Object>) list).set(index, first)) != null;
        }
        Collection<Object> collection = (Collection<Object>) node.value();
        return switch (action) {
            case 0, 1 -> collection instanceof Queue<?> queue ? queue.poll() != null : collection.remove(first);
            case 2 -> collection.add(first) && collection.remove(first);
            case 3 -> collection.contains(first);
            default -> collection.add(first);
        };
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // The same instance is meant.
    public String describe() {
        List<Node> nodes = new ArrayList<>();
        String text = describe(nodes);
        List<Object> mutable =
                nodes.stream().map(Node::value).filter(Scribbler::canBeShared).toList();
        long shared = mutable.stream()
                .filter(one -> mutable.stream().filter(other -> one == other).count() > 1)
                .count();
        return text + " shared: " + shared;
    }

    /** The JDK shares its empty immutable collections. */
    private static boolean canBeShared(Object value) {
        return isMutable(value) && !value.getClass().getName().contains("Immutable");
    }

    private String describe(List<Node> nodes) {
        StringJoiner text = new StringJoiner("; ");
        for (Field field : fields()) {
            Object value = get(field, this);
            if (value instanceof StoredMap<?, ?> stored) {
                stored.entries(Span.all())
                        .forEach(entry -> text.add(entry.getKey() + "="
                                + describe(argument(field.getGenericType(), 1), entry.getValue(), nodes)));
            } else {
                text.add(describe(field.getGenericType(), value, nodes));
            }
        }
        return text.toString();
    }

    private static Object get(Field field, Object object) {
        try {
            field.setAccessible(true);
            return field.get(object);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    /** Adds the value and all that is in it to {@code nodes}. */
    private static String describe(Type type, Object value, List<Node> nodes) {
        if (value == null) {
            return "null";
        }
        nodes.add(new Node(type, value));
        StringJoiner text = new StringJoiner(", ", kind(value) + "(", ")");
        switch (value) {
            case Map<?, ?> map -> {
                for (Map.Entry<?, ?> entry :
                        inOrder(map, map.entrySet(), each -> describeEntry(type, each, new ArrayList<>()))) {
                    text.add(describeEntry(type, entry, nodes));
                }
            }
            case Collection<?> collection -> {
                Type element = argument(type, 0);
                for (Object each :
                        inOrder(collection, collection, each -> describe(element, each, new ArrayList<>()))) {
                    text.add(describe(element, each, nodes));
                }
            }
            case Optional<?> optional -> text.add(describe(argument(type, 0), optional.orElse(null), nodes));
            case Record _ -> {
                for (Field component : value.getClass().getDeclaredFields()) {
                    text.add(describe(component.getGenericType(), get(component, value), nodes));
                }
            }
            case Double number -> text.add(Long.toHexString(Double.doubleToRawLongBits(number)));
            case byte[] bytes -> text.add(Arrays.toString(bytes));
            default -> text.add(value.toString());
        }
        return text.toString();
    }

    private static String describeEntry(Type type, Map.Entry<?, ?> entry, List<Node> nodes) {
        return describe(argument(type, 0), entry.getKey(), nodes) + "="
                + describe(argument(type, 1), entry.getValue(), nodes);
    }

    private static <E> List<E> inOrder(Object container, Collection<E> elements, Function<E, String> words) {
        List<E> ordered = new ArrayList<>(elements);
        if (Order.of(container) == Order.NONE) {
            ordered.sort(Comparator.comparing(words));
        }
        return ordered;
    }

    /** The JDK's inner classes differ between its versions. */
    private static String kind(Object value) {
        Class<?> type = value.getClass();
        return (type.getName().startsWith("java.") ? type.getNestHost() : type).getSimpleName();
    }
}

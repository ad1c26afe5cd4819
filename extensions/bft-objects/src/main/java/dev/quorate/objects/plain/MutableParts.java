package dev.quorate.objects.plain;

import dev.quorate.objects.codec.Access;
import dev.quorate.objects.codec.Trees;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The collections, maps and byte arrays inside a value, each with the references or bytes that it held at one moment. All else in a
 * value is immutable. So while they hold the same, the value is unchanged, and nothing has to be encoded to know it.
 */
@SuppressWarnings("ReferenceEquality") // It tracks objects by identity.
final class MutableParts {
    /** No declared type is this deep. Only unchecked casts can make such a value, which may contain itself. */
    private static final int MAX_DEPTH = 200;

    private static final ClassValue<Field[]> COMPONENTS = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredFields())
                    .filter(field -> !Modifier.isStatic(field.getModifiers()))
                    .map(Access::open)
                    .toArray(Field[]::new);
        }
    };

    private MutableParts() {}

    /** One of the parts. */
    interface Part {
        boolean isIntact();
    }

    /** The parts of a value as they are now; none if it is immutable. */
    static Part[] of(Object value) {
        List<Part> parts = new ArrayList<>();
        forEach(value, each -> {
            if (each instanceof byte[] bytes) {
                byte[] copy = bytes.clone();
                parts.add(() -> Arrays.equals(bytes, copy));
            } else if (!each.getClass().getName().startsWith("java.util.ImmutableCollections$")) {
                parts.add(each instanceof Map<?, ?> map ? of(map) : of((Collection<?>) each));
                if (Trees.hasCustomOrder(each)) {
                    parts.add(new TreeShape(each));
                }
            }
        });
        return parts.toArray(Part[]::new);
    }

    private static Part of(Collection<?> collection) {
        Object[] elements = collection.toArray();
        return () -> holds(collection, elements);
    }

    private static Part of(Map<?, ?> map) {
        Object[] keys = map.keySet().toArray();
        Object[] values = map.values().toArray();
        return () -> holds(map.keySet(), keys) && holds(map.values(), values);
    }

    private static boolean holds(Collection<?> collection, Object[] elements) {
        if (collection.size() != elements.length) {
            return false;
        }
        int i = 0;
        for (Object element : collection) {
            if (element != elements[i++]) {
                return false;
            }
        }
        return true;
    }

    /** Visits the collections, maps and byte arrays in a value or in an entry of a map. */
    static void forEach(Object value, Consumer<Object> visitor) {
        visit(value, visitor, 0);
    }

    private static void visit(Object value, Consumer<Object> visitor, int depth) {
        if (depth > MAX_DEPTH) {
            throw new IllegalArgumentException("a value contains itself");
        } else if (value == null || value instanceof String || value instanceof Number) {
            return; // The usual cases, before the slower checks for interfaces.
        } else if (value instanceof Record) {
            for (Field component : COMPONENTS.get(value.getClass())) {
                visit(Access.get(component, value), visitor, depth + 1);
            }
        } else if (value instanceof Optional<?> optional) {
            visit(optional.orElse(null), visitor, depth + 1);
        } else if (value instanceof byte[]) {
            visitor.accept(value);
        } else if (value instanceof Map.Entry<?, ?> entry) {
            visit(entry.getKey(), visitor, depth + 1);
            visit(entry.getValue(), visitor, depth + 1);
        } else if (value instanceof Map || value instanceof Collection) {
            visitor.accept(value);
            for (Object element : value instanceof Map<?, ?> map ? map.entrySet() : (Collection<?>) value) {
                visit(element, visitor, depth + 1);
            }
        }
    }

    /** Whether two values have no mutable parts, and nothing but {@code ==} tells them apart. */
    static boolean areSameConstant(Object one, Object other) {
        if (one == null || other == null || one.getClass() != other.getClass()) {
            return one == other;
        } else if (one instanceof Double number) {
            return Double.doubleToRawLongBits(number) == Double.doubleToRawLongBits((Double) other);
        } else if (one instanceof Float number) {
            return Float.floatToRawIntBits(number) == Float.floatToRawIntBits((Float) other);
        } else if (one instanceof String || one instanceof Number) {
            return one.equals(other);
        } else if (one instanceof Optional<?> optional) {
            return areSameConstant(optional.orElse(null), ((Optional<?>) other).orElse(null));
        } else if (one instanceof Record) {
            for (Field component : COMPONENTS.get(one.getClass())) {
                if (!areSameConstant(Access.get(component, one), Access.get(component, other))) {
                    return false;
                }
            }
            return true;
        }
        return !(one instanceof Map || one instanceof Collection || one instanceof byte[]) && one.equals(other);
    }

    /**
     * The inner shape of a tree, which changes even if a key is added and removed again. It decides what a faulty comparison finds:
     * {@code a - b} is one, because it overflows. A tree shows such a change only by failing its iterators.
     */
    static final class TreeShape implements Part {
        private final Collection<?> keys;
        /** Null once the shape has changed. */
        private Iterator<?> witness;

        TreeShape(Object tree) {
            this.keys = Trees.keys(tree);
            this.witness = keys.iterator();
        }

        @Override
        public boolean isIntact() {
            if (witness == null || !witness.hasNext()) {
                return witness != null && keys.isEmpty();
            }
            try {
                witness.next();
                witness = keys.iterator();
            } catch (ConcurrentModificationException e) {
                witness = null;
            }
            return witness != null;
        }
    }
}
